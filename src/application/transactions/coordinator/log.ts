import { hash } from 'node:crypto';
import type { Host } from '../../../foundation/host/index.ts';
import { HoldfastError } from '../../../foundation/std/index.ts';
import {
  type AnyTables,
  bookkeeping,
  type Database,
  PlatformStatement,
  type Queryable,
  sql,
} from '../../../storage/database/index.ts';
import type { ServiceContext } from '../../service/index.ts';
import {
  draftNextTransactionVersion,
  type TransactionRecord,
  type TransactionState,
} from '../core/record.ts';
import { limits } from '../limits.ts';
import { childSagaMigrations, coordinatorMigrations, transactionTablePrefix } from '../schema.ts';
import { isTransactionId } from '../wire.ts';
import {
  idInListSql,
  type NewTransactionRow,
  type TransactionLogQueryExecutor,
  TransactionRecordTable,
} from './table.ts';

/**
 * Changes a mutable copy (draft) of a transaction record, or throws to leave the record as it is. It may be
 * applied again to a newer version.
 */
export type TransactionRecordMutator = (draft: TransactionRecord, nowMs: number) => void;

export const randomHexId = ({ random }: Pick<Host, 'random'>): string =>
  Buffer.from(random.bytes(16)).toString('hex');

export const transactionNotFoundError = (id: string): HoldfastError =>
  new HoldfastError('not_found', `There is no transaction ${String(id).slice(0, 64)}.`);

export const takeStepLockSql = 'SELECT pg_advisory_xact_lock_shared(?)';
const takeStepLock = new PlatformStatement('postgresql', takeStepLockSql, 'deferred');

/** The transactions of one service. All its instances share the log, and write by compare-and-set. */
export class TransactionLog {
  /**
   * Identifies this log. If the service's database is replaced, the new log must not report the transactions
   * of the old one as aborted.
   */
  readonly id: string;
  readonly isSqlite: boolean;
  /** The transactions without a parent. */
  readonly roots: TransactionRecordTable;
  /**
   * The tables of child sagas and of their shared records exist only if a saga of the service has children.
   */
  readonly children: TransactionRecordTable;
  readonly familiesTable: string;
  /** The tables of records that exist. */
  readonly tables: readonly TransactionRecordTable[];
  readonly #database: Database<AnyTables>;
  readonly #plain: TransactionLogQueryExecutor;
  readonly #host: Host;

  static async open(context: ServiceContext, hasChildren: boolean): Promise<TransactionLog> {
    const { database, host, name } = context;
    const prefix = transactionTablePrefix(name);
    await database.migrate(`${name}/coordinator`, coordinatorMigrations(prefix));
    if (hasChildren) await database.migrate(`${name}/coordinator/children`, childSagaMigrations(prefix));

    const identity = sql<{ id: string }>`INSERT INTO ${sql.table(`${prefix}_log_identity`)} (one, id)
      VALUES (1, ${randomHexId(host)}) ON CONFLICT (one) DO UPDATE SET one = 1 RETURNING id`;
    const { rows } = await identity.execute(bookkeeping(database));
    return new TransactionLog(context, rows[0]?.id as string, hasChildren);
  }

  private constructor({ database, host, name }: ServiceContext, id: string, hasChildren: boolean) {
    const prefix = transactionTablePrefix(name);
    this.id = id;
    this.isSqlite = database.status().system === 'sqlite';
    this.roots = new TransactionRecordTable(database, host.clock, `${prefix}_log`);
    this.children = new TransactionRecordTable(database, host.clock, `${prefix}__child_log`);
    this.familiesTable = `${prefix}_families`;
    this.tables = hasChildren ? [this.roots, this.children] : [this.roots];
    this.#database = database;
    this.#plain = bookkeeping(database);
    this.#host = host;
  }

  get hasChildren(): boolean {
    return this.tables.includes(this.children);
  }

  tableOf({ parent }: TransactionRecord): TransactionRecordTable {
    return parent === undefined ? this.roots : this.children;
  }

  /** Stores a new record and returns it, or returns the earlier one with the same key. */
  async create(row: NewTransactionRow, tx?: Queryable): Promise<TransactionRecord> {
    const { roots } = this;
    const { key, record } = row;

    for (;;) {
      const isNew = tx
        ? (await roots.insert(bookkeeping(tx), [row])).size > 0
        : await roots.inserts.add(row);
      const stored = isNew ? record : await this.findByKey(key, tx);
      if (stored !== undefined) return stored;
    }
  }

  /** Applies `change` to the newest version, starting from `known`, and returns what it has stored. */
  async change(
    known: TransactionRecord,
    change: TransactionRecordMutator,
    tx?: Queryable,
  ): Promise<TransactionRecord> {
    const table = this.tableOf(known);
    let record: TransactionRecord | undefined = known;

    while (record !== undefined) {
      const draft = this.#changed(record, change);
      const isStored = await (tx ? table.updateWithin(bookkeeping(tx), draft) : table.updates.add(draft));
      if (isStored) return draft;
      [record] = await table.select(bookkeeping(tx ?? this.#database, 'lease'), 'id = ?', [known.id]);
    }
    throw transactionNotFoundError(known.id);
  }

  /**
   * Like `change`, but on PostgreSQL the write travels with the commit, which saves a round trip. If `known`
   * is not the newest version, the commit fails with a version conflict.
   */
  async changeAtCommit(
    known: TransactionRecord,
    change: TransactionRecordMutator,
    tx: Queryable,
  ): Promise<TransactionRecord> {
    if (this.isSqlite) return this.change(known, change, tx);

    const draft = this.#changed(known, change);
    await this.tableOf(known).updateOrFail(tx, draft);
    return draft;
  }

  /** Returns the transaction's record. Rejects with `not_found` if the id is unknown. */
  async get(id: string, tx?: Queryable): Promise<TransactionRecord> {
    const [record] = await this.find([id].filter(isTransactionId), tx);
    if (record === undefined) throw transactionNotFoundError(id);
    return record;
  }

  async find(ids: readonly string[], tx?: Queryable): Promise<TransactionRecord[]> {
    return ids.length === 0 ? [] : this.#select(this.tables, idInListSql(ids), ids, tx);
  }

  /** Returns some of the transactions whose ids begin with these hexadecimal digits. */
  async findByIdPrefix(prefix: string): Promise<TransactionRecord[]> {
    if (isTransactionId(prefix)) return this.find([prefix]);
    return this.#select(this.tables, 'id LIKE ? LIMIT ?', [`${prefix}%`, limits.listLengthMax]);
  }

  async findByKey(key: string | null, tx?: Queryable): Promise<TransactionRecord | undefined> {
    const [record] = await this.#select([this.roots], 'key = ?', [key], tx);
    return record;
  }

  async due(untilMs: number, count: number): Promise<TransactionRecord[]> {
    const values = [Math.floor(untilMs), count];
    const records = await this.#select(this.tables, 'due <= ? ORDER BY due LIMIT ?', values);
    return records.sort((a, b) => Number(a.dueMs) - Number(b.dueMs)).slice(0, count);
  }

  /** Stuck transactions come first, and then the newest. A child is listed only while it is stuck. */
  async list(state: TransactionState | undefined, count: number): Promise<TransactionRecord[]> {
    const newest = 'ORDER BY created DESC LIMIT ?';
    if (state !== undefined && state !== 'stuck') {
      return this.#select([this.roots], `state = ? ${newest}`, [state, count]);
    }

    const stuck = await this.#select(this.tables, `state = 'stuck' ${newest}`, [count]);
    if (state === 'stuck') return stuck.slice(0, count);

    const stuckIds = new Set(stuck.map(({ id }) => id));
    const others = await this.#select([this.roots], `state <> 'stuck' ${newest}`, [count]);
    return [...stuck, ...others.filter(({ id }) => !stuckIds.has(id))].slice(0, count);
  }

  /**
   * Keeps other coordinators from taking over during a local step, which cannot renew its lease because the
   * renewal would conflict with the step's own database transaction. On PostgreSQL that transaction holds an
   * advisory lock instead. On SQLite its write lock is enough.
   */
  async holdDuring(tx: Queryable, id: string): Promise<void> {
    if (!this.isSqlite) await takeStepLock.run(tx, [lockOf(id)]);
  }

  /** Whether the database transaction of a local step is still open. */
  async isHeld(id: string): Promise<boolean> {
    if (this.isSqlite) return false;

    const tryLockSql = 'SELECT pg_try_advisory_xact_lock(?) AS free';
    const [lock] = await this.query<{ free: boolean }>(tryLockSql, [lockOf(id)]);
    return lock?.free === false;
  }

  async countStuck(): Promise<number> {
    const counts = this.tables.map(({ name }) => `(SELECT COUNT(*) FROM ${name} WHERE state = 'stuck')`);
    const [row] = await this.query<{ count: number }>(`SELECT ${counts.join(' + ')} AS count`, []);
    return row?.count ?? 0;
  }

  /** Removes some transactions that finished before `beforeMs`. Returns whether there may be more. */
  async removeFinished(beforeMs: number): Promise<boolean> {
    const oldest = `SELECT id FROM ${this.roots.name} WHERE finished < ? ORDER BY finished, id LIMIT ?`;
    const cutoff = Math.floor(beforeMs);
    const count = limits.removalsMax;

    // Checks with a read first, so that an idle coordinator makes no database writes.
    if ((await this.query(oldest, [cutoff, 1])).length === 0) return false;

    // A root saga is deleted last, because its children are found through it.
    for (const table of this.hasChildren ? [this.children.name, this.familiesTable] : []) {
      const some = `SELECT id FROM ${table} WHERE key IN (${oldest}) LIMIT ?`;
      const text = `DELETE FROM ${table} WHERE id IN (${some}) RETURNING 1`;
      if ((await this.query(text, [cutoff, count, count])).length > 0) return true;
    }

    const isChildless = `AND NOT EXISTS (SELECT 1 FROM ${this.children.name} WHERE key = root.id)`;
    const text = `DELETE FROM ${this.roots.name} AS root WHERE id IN (${oldest})`;
    await this.query(this.hasChildren ? `${text} ${isChildless}` : text, [cutoff, count]);
    return true;
  }

  #changed(record: TransactionRecord, change: TransactionRecordMutator): TransactionRecord {
    const draft = draftNextTransactionVersion(record, Math.floor(this.#host.clock.wallMs()));
    change(draft, draft.updatedMs);
    return draft;
  }

  async #select(
    tables: readonly TransactionRecordTable[],
    condition: string,
    values: readonly unknown[],
    tx?: Queryable,
  ): Promise<TransactionRecord[]> {
    const executor = tx === undefined ? this.#plain : bookkeeping(tx);
    const records: TransactionRecord[] = [];
    for (const table of tables) records.push(...(await table.select(executor, condition, values)));

    // Another instance's decision may be visible before it is durable.
    if (tx === undefined && records.length > 0) await this.#database.settled();
    return records;
  }

  query<Row>(text: string, values: readonly unknown[]): Promise<Row[]> {
    return this.roots.query(this.#plain, text, values);
  }
}

const lockOf = (id: string): string => BigInt(`0x${id.slice(0, 15)}`).toString();

/** The idempotency key of a request to a transaction's route. Each user has keys of their own. */
export const routeKeyOf = (user: string | undefined, header: string | string[]): string =>
  JSON.stringify([user, header]);

/** The stored form of an idempotency key. */
export const hashTransactionKey = (name: string, key: string): string =>
  hash('sha256', `${name}\n${key}`, 'base64url');
