import { hash } from 'node:crypto';
import { CompiledQuery, type Kysely } from 'kysely';
import type { Host } from '../../../foundation/host/index.ts';
import { HoldfastError } from '../../../foundation/std/index.ts';
import { type AnyTables, bookkeeping, type Database, sql } from '../../../storage/database/index.ts';
import { Batcher } from '../../background/index.ts';
import { draftOf, stateOf, type TransactionRecord, type TransactionState } from '../core/record.ts';
import { limits } from '../limits.ts';
import { coordinatorMigrations, tablePrefix } from '../schema.ts';
import { isTransactionId } from '../wire.ts';

/** The database, or an open transaction on it. */
export type Executor = Kysely<AnyTables>;

/** Changes a draft, or throws to leave the record as it is. It may be applied again to a newer version. */
export type Change = (draft: TransactionRecord, nowMs: number) => void;

interface NewRow {
  readonly id: string;
  readonly key: string | null;
  readonly record: TransactionRecord;
}

export const newId = ({ random }: Pick<Host, 'random'>): string =>
  Buffer.from(random.bytes(16)).toString('hex');

export const notFound = (id: string): HoldfastError =>
  new HoldfastError('not_found', `There is no transaction ${String(id).slice(0, 64)}.`);

/** The transactions of one service. All its instances share the log, and write by compare-and-set. */
export class TransactionLog {
  /**
   * Distinguishes this log from another of the same service, which must not presume that a transaction
   * aborted.
   */
  readonly id: string;
  readonly #database: Database<AnyTables>;
  readonly #plain: Executor;
  /** Every write of a record may begin or renew a lease. */
  readonly #urgent: Executor;
  readonly #host: Host;
  readonly #table: string;
  readonly isSqlite: boolean;
  readonly #inserts: Batcher<NewRow>;
  readonly #updates: Batcher<TransactionRecord>;

  static async open(database: Database<AnyTables>, host: Host, service: string): Promise<TransactionLog> {
    const prefix = tablePrefix(service);
    await database.migrate(`${service}/coordinator`, coordinatorMigrations(prefix));
    const identity = sql<{ id: string }>`INSERT INTO ${sql.table(`${prefix}_log_identity`)} (one, id)
      VALUES (1, ${newId(host)}) ON CONFLICT (one) DO UPDATE SET one = 1 RETURNING id`;
    const { rows } = await identity.execute(bookkeeping(database));
    return new TransactionLog(database, host, `${prefix}_log`, rows[0]?.id as string);
  }

  private constructor(database: Database<AnyTables>, host: Host, table: string, id: string) {
    this.id = id;
    this.#database = database;
    this.#plain = bookkeeping(database);
    this.#urgent = bookkeeping(database, 'lease');
    this.#host = host;
    this.#table = table;
    this.isSqlite = database.status().system === 'sqlite';
    this.#inserts = new Batcher(host.clock, (rows) => this.#insert(this.#urgent, rows));
    this.#updates = new Batcher(host.clock, (records) => this.#update(this.#urgent, records));
  }

  /** Stores a new record and returns it, or returns the earlier one with the same key. */
  async create(record: TransactionRecord, key: string | null, tx?: Executor): Promise<TransactionRecord> {
    const row = { id: record.id, key, record };
    for (;;) {
      if (
        tx === undefined
          ? await this.#inserts.add(row)
          : (await this.#insert(bookkeeping(tx), [row])).size > 0
      ) {
        return record;
      }
      const earlier = await this.findByKey(key, tx);
      if (earlier !== undefined) return earlier;
    }
  }

  /** Applies `change` to the newest version, starting from `known`, and returns what it has stored. */
  async change(known: TransactionRecord, change: Change, tx?: Executor): Promise<TransactionRecord> {
    for (let record = known; ; record = await this.#reread(known.id, tx)) {
      const draft = draftOf(record);
      draft.version += 1;
      draft.updatedMs = Math.floor(this.#host.clock.wallMs());
      change(draft, draft.updatedMs);
      if (
        tx === undefined
          ? await this.#updates.add(draft)
          : (await this.#update(bookkeeping(tx), [draft])).size > 0
      ) {
        return draft;
      }
    }
  }

  async #reread(id: string, tx: Executor | undefined): Promise<TransactionRecord> {
    const [record] = await this.#select('id = ?', [id], tx, this.#urgent);
    if (record === undefined) throw notFound(id);
    return record;
  }

  /** Rejects with `not_found`. */
  async get(id: string, tx?: Executor): Promise<TransactionRecord> {
    const [record] = await this.find([id].filter(isTransactionId), tx);
    if (record === undefined) throw notFound(id);
    return record;
  }

  async find(ids: readonly string[], tx?: Executor): Promise<TransactionRecord[]> {
    return ids.length === 0 ? [] : this.#select(`id IN (${ids.map(() => '?').join(',')})`, ids, tx);
  }

  async findByKey(key: string | null, tx?: Executor): Promise<TransactionRecord | undefined> {
    return (await this.#select('key = ?', [key], tx))[0];
  }

  due(untilMs: number, count: number): Promise<TransactionRecord[]> {
    return this.#select('due <= ? ORDER BY due LIMIT ?', [Math.floor(untilMs), count]);
  }

  /** Stuck transactions come first, and then the newest. */
  async list(state: TransactionState | undefined, count: number): Promise<TransactionRecord[]> {
    const newest = (condition: string, ...values: unknown[]): Promise<TransactionRecord[]> =>
      this.#select(`${condition} ORDER BY created DESC LIMIT ?`, [...values, count]);
    if (state !== undefined && state !== 'stuck') return newest('state = ?', state);
    const stuck = await newest("state = 'stuck'");
    if (state === 'stuck') return stuck;
    const others = (await newest("state <> 'stuck'")).filter(
      ({ id }) => !stuck.some((each) => each.id === id),
    );
    return [...stuck, ...others].slice(0, count);
  }

  /**
   * A local step cannot renew its lease, because that write would conflict with its own. On PostgreSQL its
   * transaction holds an advisory lock instead. On SQLite its write lock keeps other coordinators out.
   */
  async holdDuring(tx: Executor, id: string): Promise<void> {
    if (!this.isSqlite)
      await this.#query(bookkeeping(tx), 'SELECT pg_advisory_xact_lock_shared(?)', [lockOf(id)]);
  }

  /** Whether the database transaction of a local step is still open. */
  async isHeld(id: string): Promise<boolean> {
    if (this.isSqlite) return false;
    const text = 'SELECT 1 WHERE NOT pg_try_advisory_xact_lock(?)';
    return (await this.#query(this.#plain, text, [lockOf(id)])).length > 0;
  }

  async countStuck(): Promise<number> {
    const text = `SELECT COUNT(*) AS count FROM ${this.#table} WHERE state = 'stuck'`;
    return (await this.#query<{ count: number }>(this.#plain, text, []))[0]?.count ?? 0;
  }

  /** Removes some transactions that finished before `beforeMs`. Returns whether there may be more. */
  async removeFinished(beforeMs: number): Promise<boolean> {
    const old = `SELECT id FROM ${this.#table} WHERE finished < ? LIMIT ?`;
    const cutoff = Math.floor(beforeMs);
    // An idle coordinator does not write.
    if ((await this.#query(this.#plain, old, [cutoff, 1])).length === 0) return false;
    const text = `DELETE FROM ${this.#table} WHERE id IN (${old})`;
    await this.#query(this.#plain, text, [cutoff, limits.removalsMax]);
    return true;
  }

  async #select(
    condition: string,
    values: readonly unknown[],
    tx?: Executor,
    outside: Executor = this.#plain,
  ): Promise<TransactionRecord[]> {
    const text = `SELECT data FROM ${this.#table} WHERE ${condition}`;
    const rows = await this.#query<{ data: string }>(
      tx === undefined ? outside : bookkeeping(tx),
      text,
      values,
    );
    // Another instance's decision may be visible before it is durable.
    if (tx === undefined && rows.length > 0) await this.#database.settled();
    return rows.map(({ data }) => JSON.parse(data));
  }

  #insert(executor: Executor, rows: readonly NewRow[]): Promise<Set<string>> {
    const text = `INSERT INTO ${this.#table} (key, created, id, version, state, due, finished, data)
      VALUES ${rows.map(() => '(?,?,?,?,?,?,?,?)').join(',')} ON CONFLICT DO NOTHING RETURNING id`;
    const values = rows.flatMap(({ key, record }) => [key, record.createdMs, ...columnsOf(record)]);
    return this.#written(executor, text, values);
  }

  #update(executor: Executor, records: readonly TransactionRecord[]): Promise<Set<string>> {
    const number = this.isSqlite ? '?' : '?::bigint';
    const row = `(?,${number},?,${number},${number},?)`;
    const text = `WITH new (i, v, s, d, f, j) AS (VALUES ${records.map(() => row).join(',')})
      UPDATE ${this.#table} SET version = v, state = s, due = d, finished = f, data = j
      FROM new WHERE id = i AND version = v - 1 RETURNING id`;
    return this.#written(executor, text, records.flatMap(columnsOf));
  }

  async #written(executor: Executor, text: string, values: readonly unknown[]): Promise<Set<string>> {
    return new Set((await this.#query<{ id: string }>(executor, text, values)).map(({ id }) => id));
  }

  /** Plain SQL, because building a statement of hundreds of values costs more than running it. */
  async #query<Row>(executor: Executor, text: string, values: readonly unknown[]): Promise<Row[]> {
    let count = 0;
    const numbered = this.isSqlite ? text : text.replaceAll('?', () => `$${++count}`);
    return (await executor.executeQuery<Row>(CompiledQuery.raw(numbered, values as unknown[]))).rows;
  }
}

const lockOf = (id: string): string => BigInt(`0x${id.slice(0, 15)}`).toString();

function columnsOf(record: TransactionRecord): unknown[] {
  const { id, version, dueMs, finishedMs = null } = record;
  return [id, version, stateOf(record), dueMs, finishedMs, JSON.stringify(record)];
}

/** The stored form of an idempotency key. */
export const hashKey = (name: string, key: string): string =>
  hash('sha256', `${name}\n${key}`, 'base64url');
