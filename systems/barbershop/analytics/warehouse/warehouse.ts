import { readFileSync, renameSync, rmSync } from 'node:fs';
import { type DuckDBAppender, type DuckDBConnection, DuckDBInstance } from '@duckdb/node-api';
import type { FeedCursor } from 'holdfast/events';
import { describeError, HoldfastError } from 'holdfast/std';
import type { EtlRowBatch, ExportCursor, SourceTableName } from '../../contracts/warehouse.ts';
import { warehouseInUseError } from '../errors.ts';
import { limits } from '../limits.ts';
import { sqlStringLiteral } from '../sql-literal.ts';

/** How far a source has been loaded. */
export interface EtlCheckpoint {
  readonly cursor: FeedCursor;
  /** The tables that the backfill has yet to read, and its cursor in the first of these tables. */
  readonly backfill: { readonly tables: readonly SourceTableName[]; readonly after: ExportCursor };
  /** The version of the source's exports for which the last backfill was begun. */
  readonly exportVersion?: number | undefined;
  /** Everything that the source committed before this time is loaded. */
  readonly asOfMs?: number | undefined;
  /** Set from the deletion of a name until the file has been rewritten without it. */
  readonly needsScrub?: boolean | undefined;
}

export const readSqlScript = (name: string): string =>
  readFileSync(new URL(`../sql/${name}.sql`, import.meta.url), 'utf8');

export const queryRows = async <Row>(connection: DuckDBConnection, query: string): Promise<Row[]> =>
  (await connection.runAndReadAll(query)).getRowObjectsJS() as Row[];

const version = 1;
const scripts = {
  staging: readSqlScript('staging'),
  load: readSqlScript('load'),
  transform: readSqlScript('transform'),
  rebuild: readSqlScript('rebuild'),
};

type Work<Result> = (connection: DuckDBConnection) => Promise<Result>;

/** Runs transactions on one connection, one at a time, which also bounds their memory. */
class Lane {
  #connection: DuckDBConnection;
  #last: Promise<unknown> = Promise.resolve();

  constructor(connection: DuckDBConnection) {
    this.#connection = connection;
  }

  run<Result>(work: Work<Result>): Promise<Result> {
    const result = this.#last.then(async () => {
      const connection = this.#connection;
      await connection.run('BEGIN');
      try {
        const value = await work(connection);
        await connection.run('COMMIT');
        return value;
      } catch (error) {
        // A COMMIT that failed has rolled back already.
        await connection.run('ROLLBACK').catch(() => {});
        throw error;
      }
    });
    this.#last = result.catch(() => {});
    return result;
  }

  /** Closes the connection after the queued work. Later work waits, and then runs on the next instance. */
  async moveTo(next: Promise<DuckDBInstance>): Promise<void> {
    const closed = this.close();
    this.#last = next.then(async (instance) => {
      this.#connection = await instance.connect();
    });
    await closed;
  }

  async close(): Promise<void> {
    await this.#last;
    this.#connection.closeSync();
  }
}

/**
 * The DuckDB file. Loads, reports and exports use separate connections, so that they do not block each other.
 */
export class Warehouse {
  readonly file: string;
  readonly reports: Lane;
  readonly exports: Lane;
  readonly #loads: Lane;
  readonly #memoryMb: number;
  #instance: DuckDBInstance;

  /** Rejects with `failed_precondition` if another process has the file open, or a later version wrote it. */
  static async open(file: string, memoryMb: number = limits.memoryMb): Promise<Warehouse> {
    const instance = await openInstance(file, memoryMb);
    const lane = async (): Promise<Lane> => new Lane(await instance.connect());
    const warehouse = new Warehouse(file, memoryMb, instance, [await lane(), await lane(), await lane()]);
    const found = await warehouse.#loads.run(async (connection) => {
      if ((await queryRows(connection, 'SHOW TABLES')).length === 0)
        await connection.run(readSqlScript('schema'));
      return (await queryRows<{ version: number }>(connection, 'SELECT version FROM warehouse'))[0]
        ?.version;
    });
    if (found === version) return warehouse;
    await warehouse.close();
    const text = `${file} has version ${found}, and this program reads ${version}: upgrade analytics.`;
    throw new HoldfastError('failed_precondition', text);
  }

  private constructor(
    file: string,
    memoryMb: number,
    instance: DuckDBInstance,
    lanes: readonly [Lane, Lane, Lane],
  ) {
    this.file = file;
    this.#memoryMb = memoryMb;
    this.#instance = instance;
    [this.#loads, this.reports, this.exports] = lanes;
  }

  checkpoints(): Promise<ReadonlyMap<string, EtlCheckpoint>> {
    return this.#loads.run(readCheckpoints);
  }

  /**
   * Commits a batch, its effect on the reports and its checkpoint in one transaction. `first` is an SQL
   * statement to run at the start of that transaction.
   */
  load(
    batch: EtlRowBatch,
    saved?: { source: string; checkpoint: EtlCheckpoint },
    first?: string,
  ): Promise<void> {
    return this.#loads.run(async (connection) => {
      if (first !== undefined) await connection.run(first);
      if (Object.values(batch).some((rows) => rows.length > 0)) {
        await stage(connection, batch);
        await connection.run(scripts.load);
        await connection.run(scripts.transform);
      }
      if (saved === undefined) return;
      await connection.run(
        `MERGE INTO checkpoint USING (SELECT $1 AS source, $2 AS state) AS saved USING (source)
          WHEN MATCHED THEN UPDATE WHEN NOT MATCHED THEN INSERT`,
        [saved.source, JSON.stringify(saved.checkpoint)],
      );
    });
  }

  async needsRebuild(): Promise<boolean> {
    return (
      (await this.#loads.run((each) => queryRows(each, 'FROM warehouse WHERE needs_rebuild'))).length > 0
    );
  }

  /** Recomputes the report tables from the facts. Readers see the old ones until it commits. */
  rebuild(progress: (share: number) => void = () => {}): Promise<void> {
    return this.#loads.run(async (connection) => {
      await connection.run(`TRUNCATE daily_activity; TRUNCATE daily_customer; TRUNCATE response;
        TRUNCATE chat_progress; UPDATE warehouse SET needs_rebuild = false`);
      const parts = await queryRows<{ first: number; last: number }>(
        connection,
        `SELECT min(chat_id) AS first, max(chat_id) AS last FROM (
          SELECT chat_id, ntile((SELECT 1 + count(*) // ${limits.rebuildRowsMax} FROM fact_message))
            OVER (ORDER BY chat_id) AS part FROM dim_chat
        ) GROUP BY part ORDER BY part`,
      );
      // Appointments are recomputed with the first chunk of the rebuild, which therefore runs even if there
      // are no chats.
      for (const [index, { first, last }] of (parts.length > 0
        ? parts
        : [{ first: 0, last: 0 }]
      ).entries()) {
        progress(index / Math.max(1, parts.length));
        await connection.run(`SET VARIABLE first_chat = ${first}; SET VARIABLE last_chat = ${last};
          SET VARIABLE is_first_part = ${index === 0}`);
        await connection.run(scripts.rebuild);
        await connection.run(scripts.transform);
      }
    });
  }

  /** Replaces the file with a copy of its rows, because DuckDB only marks a deleted row. */
  async scrub(): Promise<void> {
    const copy = `${this.file}.copy`;
    const next = Promise.withResolvers<DuckDBInstance>();
    await Promise.all([this.#loads, this.reports, this.exports].map((lane) => lane.moveTo(next.promise)));

    try {
      await copyDatabase(this.#instance, copy).finally(() => this.#instance.closeSync());
      renameSync(copy, this.file);
    } finally {
      next.resolve(openInstance(this.file, this.#memoryMb));
      this.#instance = await next.promise;
    }
  }

  async close(): Promise<void> {
    await Promise.all([this.#loads, this.reports, this.exports].map((lane) => lane.close()));
    this.#instance.closeSync();
  }
}

function openInstance(file: string, memoryMb: number): Promise<DuckDBInstance> {
  return DuckDBInstance.create(file, {
    memory_limit: `${memoryMb}MiB`,
    threads: String(limits.threads),
    autoinstall_known_extensions: 'false',
  }).catch((cause: unknown) => {
    throw warehouseInUseError(file, describeError(cause));
  });
}

/** The checkpoint empties the write-ahead log, which must not be replayed on the copy. */
async function copyDatabase(instance: DuckDBInstance, file: string): Promise<void> {
  for (const leftover of [file, `${file}.wal`]) rmSync(leftover, { force: true });
  const connection = await instance.connect();
  try {
    const [current] = await queryRows<{ name: string }>(connection, 'SELECT current_database() AS name');
    await connection.run(`CHECKPOINT; ATTACH ${sqlStringLiteral(file)} AS scrubbed;
      COPY FROM DATABASE "${current?.name}" TO scrubbed; CHECKPOINT scrubbed; DETACH scrubbed`);
  } finally {
    connection.closeSync();
  }
}

async function readCheckpoints(connection: DuckDBConnection): Promise<Map<string, EtlCheckpoint>> {
  const rows = await queryRows<{ source: string; state: string }>(connection, 'FROM checkpoint');
  return new Map(rows.map(({ source, state }) => [source, JSON.parse(state)]));
}

async function stage(connection: DuckDBConnection, batch: EtlRowBatch): Promise<void> {
  await connection.run(scripts.staging);
  for (const [table, rows] of Object.entries(batch)) {
    const appender = await connection.createAppender(`staged_${table}`, 'main', 'temp');
    for (const [n, row] of rows.entries()) {
      appender.appendInteger(n);
      for (const value of row) append(appender, value);
      appender.endRow();
    }
    appender.closeSync();
  }
}

/** The appender converts each value to the type of its column. */
function append(appender: DuckDBAppender, value: number | string | boolean | null): void {
  if (typeof value === 'number') appender.appendDouble(value);
  else if (typeof value === 'string') appender.appendVarchar(value);
  else if (value === null) appender.appendNull();
  else appender.appendBoolean(value);
}
