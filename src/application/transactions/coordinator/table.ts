import { CompiledQuery, type Kysely } from 'kysely';
import type { Clock } from '../../../foundation/host/index.ts';
import { HoldfastError } from '../../../foundation/std/index.ts';
import {
  type AnyTables,
  bookkeeping,
  type Database,
  type DatabaseStatus,
  PlatformStatement,
  type Queryable,
  withPlaceholdersOf,
} from '../../../storage/database/index.ts';
import { RowBatcher } from '../../background/index.ts';
import { awaitedSignalOf, type TransactionRecord, transactionStateOf } from '../core/record.ts';

/** The platform's access to the database, or to an open transaction on it. */
export type TransactionLogQueryExecutor = Kysely<AnyTables>;

export interface NewTransactionRow {
  readonly id: string;
  readonly key: string | null;
  /** Empty if the saga has no group, or gets it later from its stored input. */
  readonly group: string;
  readonly record: TransactionRecord;
}

const insertedColumns = 'key, created, name, grp, id, version, state, due, finished, data, signal, listed';
const isNextVersion = 'stored.version = excluded.version - 1';
const notNullViolation = '23502';

/** A table of transaction records, which are written by compare-and-set on their version. */
export class TransactionRecordTable {
  readonly name: string;
  /** Batchers for writes outside a database transaction. The writes of one batch share a commit. */
  readonly inserts: RowBatcher<NewTransactionRow>;
  readonly updates: RowBatcher<TransactionRecord>;
  readonly #system: DatabaseStatus['system'];
  readonly #updateOrFail: PlatformStatement;

  constructor(database: Database<AnyTables>, clock: Clock, name: string) {
    this.name = name;
    this.#system = database.status().system;

    const upsert = this.#upsertSql(`CASE WHEN ${isNextVersion} THEN excluded.version END`);
    this.#updateOrFail = new PlatformStatement(
      this.#system,
      `${upsert} RETURNING 1 / (created + 1)`,
      'deferred',
    );

    // Record writes get the priority of lease writes, because each may begin or renew a lease.
    const urgent = bookkeeping(database, 'lease');
    this.inserts = new RowBatcher(clock, (rows) => this.insert(urgent, rows));
    this.updates = new RowBatcher(clock, (records) => this.update(urgent, records));
  }

  async select(
    executor: TransactionLogQueryExecutor,
    condition: string,
    values: readonly unknown[],
  ): Promise<TransactionRecord[]> {
    const text = `SELECT data FROM ${this.name} WHERE ${condition}`;
    const rows = await this.query<{ data: string }>(executor, text, values);
    return rows.map(({ data }) => JSON.parse(data));
  }

  /** Inserts the rows whose id and idempotency key are both new, and returns their ids. */
  insert(executor: TransactionLogQueryExecutor, rows: readonly NewTransactionRow[]): Promise<Set<string>> {
    const text = `INSERT INTO ${this.name} (${insertedColumns})
      VALUES ${rows.map(() => '(?,?,?,?,?,?,?,?,?,?,?,?)').join(',')} ON CONFLICT DO NOTHING RETURNING id`;
    const values = rows.flatMap(({ key, group, record }) => [
      key,
      record.createdMs,
      record.name,
      group,
      ...columnsOf(record),
      record.version,
    ]);
    return this.#writtenIds(executor, text, values);
  }

  /**
   * Updates each record whose stored version is exactly one lower, and returns the ids of the updated
   * records.
   */
  update(
    executor: TransactionLogQueryExecutor,
    records: readonly TransactionRecord[],
  ): Promise<Set<string>> {
    const number = this.#system === 'sqlite' ? '?' : '?::bigint';
    const row = `(?,${number},?,${number},${number},?,?)`;
    const text = `WITH new (i, v, s, d, f, j, g) AS (VALUES ${records.map(() => row).join(',')})
      UPDATE ${this.name} SET version = v, state = s, due = d, finished = f, data = j, signal = g, listed = v
      FROM new WHERE id = i AND version = v - 1 RETURNING id`;
    return this.#writtenIds(executor, text, records.flatMap(columnsOf));
  }

  /**
   * Like `update`, for a serializable transaction. An UPDATE would lock the index page that it reads, and so
   * conflict with unrelated sagas. An upsert takes no such lock.
   */
  async updateWithin(tx: TransactionLogQueryExecutor, record: TransactionRecord): Promise<boolean> {
    const text = `${this.#upsertSql('excluded.version')} WHERE ${isNextVersion} RETURNING created`;
    const [row] = await this.query<{ created: number }>(tx, text, [...columnsOf(record), record.version]);

    const wasInserted = row?.created === -1;
    if (wasInserted)
      throw new HoldfastError('not_found', `The database has lost the transaction ${record.id}.`);
    return row !== undefined;
  }

  /**
   * Like `updateWithin`, but the statement itself fails if it cannot store the record, so it can be deferred.
   * On a version mismatch it writes NULL, an error that `isVersionConflict` recognizes. If the row is
   * missing, it divides by zero.
   */
  async updateOrFail(tx: Queryable, record: TransactionRecord): Promise<void> {
    await this.#updateOrFail.run(tx, [...columnsOf(record), record.version]);
  }

  isVersionConflict(error: unknown): boolean {
    const { code, table } = Object(error);
    return code === notNullViolation && table === this.name.toLowerCase();
  }

  /** Plain SQL, because building a statement of hundreds of values costs more than running it. */
  async query<Row>(
    executor: TransactionLogQueryExecutor,
    text: string,
    values: readonly unknown[],
  ): Promise<Row[]> {
    const statement = CompiledQuery.raw(withPlaceholdersOf(this.#system, text), values as unknown[]);
    const { rows } = await executor.executeQuery<Row>(statement);
    return rows;
  }

  /**
   * Builds the upsert statement. If it inserts a row instead of updating one, that row has -1 in `created`.
   */
  #upsertSql(version: string): string {
    return `INSERT INTO ${this.name} AS stored (${insertedColumns}) VALUES (NULL, -1, '', '', ?,?,?,?,?,?,?,?)
      ON CONFLICT (id) DO UPDATE SET version = ${version}, state = excluded.state, due = excluded.due,
        finished = excluded.finished, data = excluded.data,
        signal = excluded.signal, listed = excluded.listed`;
  }

  async #writtenIds(
    executor: TransactionLogQueryExecutor,
    text: string,
    values: readonly unknown[],
  ): Promise<Set<string>> {
    const rows = await this.query<{ id: string }>(executor, text, values);
    return new Set(rows.map(({ id }) => id));
  }
}

/** The condition for the rows with these ids. */
export const idInListSql = (ids: readonly string[]): string => `id IN (${ids.map(() => '?').join(',')})`;

function columnsOf(record: TransactionRecord): unknown[] {
  const { id, version, dueMs, finishedMs = null } = record;
  return [
    id,
    version,
    transactionStateOf(record),
    dueMs,
    finishedMs,
    JSON.stringify(record),
    awaitedSignalOf(record) ?? null,
  ];
}
