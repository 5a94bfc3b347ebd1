import { closeSync, mkdirSync, openSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { dirname } from 'node:path';
import { DatabaseSync, type StatementSync } from 'node:sqlite';
import { after, type Clock } from 'holdfast/host';
import {
  type Database,
  databaseAway,
  type Row,
  type Statement,
  type Steps,
  type Value,
} from './database.ts';
import { limits } from './limits.ts';
import { WriteAheadLog } from './write-ahead-log.ts';

export const inMemory = ':memory:';

/** A file that all instances on this machine share; `:memory:` keeps nothing and is shared with nobody. */
export async function openSqlite(file: string, clock: Clock): Promise<Database> {
  if (file !== inMemory) {
    mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
    // It holds secrets; the files SQLite lays beside it get the same mode.
    closeSync(openSync(file, 'a', 0o600));
  }
  const database = new DatabaseSync(file);
  try {
    // Readers and the writer do not wait for each other. The last one reads, by which SQLite creates the log.
    const pragmas = 'PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL; PRAGMA data_version;';
    await whenFree(clock, () => database.exec(pragmas));
    const log =
      file === inMemory ? undefined : new WriteAheadLog(database, await open(`${file}-wal`, 'r+'));
    return new SqliteDatabase(database, clock, log);
  } catch (error) {
    database.close();
    throw error;
  }
}

class SqliteDatabase implements Database {
  readonly spelling = { id: 'INTEGER PRIMARY KEY AUTOINCREMENT', wide: 'INTEGER' };
  readonly #database: DatabaseSync;
  readonly #clock: Clock;
  readonly #log: WriteAheadLog | undefined;
  /** As many as the program has texts of statements. */
  readonly #prepared = new Map<string, StatementSync>();

  constructor(database: DatabaseSync, clock: Clock, log: WriteAheadLog | undefined) {
    this.#database = database;
    this.#clock = clock;
    this.#log = log;
  }

  async query(sql: string, ...values: readonly Value[]): Promise<readonly Row[]> {
    const rows = await this.#guarded(() => this.#run({ sql, values }));
    await this.#guarded(() => this.#log?.flush());
    return rows;
  }

  async exclusively<T>(steps: Steps<T>, first: readonly Statement[] = []): Promise<T> {
    const result = await this.#guarded(() => {
      this.#run({ sql: 'BEGIN IMMEDIATE' });
      try {
        const running = steps(first.map((each) => this.#run(each)));
        let step = running.next();
        while (step.done !== true) step = running.next(this.#run(step.value));
        this.#run({ sql: 'COMMIT' });
        return step.value;
      } catch (error) {
        if (this.#database.isTransaction) this.#database.exec('ROLLBACK');
        throw error;
      }
    });
    // It may have found what another instance has just written, and changed nothing.
    await this.settled();
    return result;
  }

  async settled(): Promise<void> {
    await this.#guarded(() => this.#log?.flushRead());
  }

  async close(): Promise<void> {
    await this.#log?.close();
    if (this.#database.isOpen) this.#database.close();
  }

  #run({ sql, values = [] }: Statement): readonly Row[] {
    let statement = this.#prepared.get(sql);
    if (statement === undefined) {
      // Values of `$1` are bound by name, which takes longer than many a statement; those of `?1` are not.
      statement = this.#database.prepare(sql.replaceAll(/\$(\d)/g, '?$1'));
      this.#prepared.set(sql, statement);
    }
    return statement.all(...values) as Row[];
  }

  async #guarded<T>(work: () => T | Promise<T>): Promise<T> {
    try {
      return await whenFree(this.#clock, work);
    } catch (error) {
      throw isAway(error) ? databaseAway(error) : error;
    }
  }
}

/**
 * Tries again while another process writes, for `busyMs` at most. SQLite can wait by itself, but nothing else
 * of this process would go on meanwhile: an instance that is paused in a write would take the others with it.
 */
async function whenFree<T>(clock: Clock, work: () => T | Promise<T>): Promise<T> {
  const endMs = clock.nowMs() + limits.busyMs;
  for (let pauseMs = 1; ; pauseMs = Math.min(2 * pauseMs, limits.busyRetryMaxMs)) {
    try {
      return await work();
    } catch (error) {
      if (resultCode(error) !== busy || clock.nowMs() >= endMs) throw error;
    }
    await after(clock, pauseMs);
  }
}

const busy = 5;

/** Busy, locked, read-only, a failing disk, a full one (sqlite.org/rescode.html). */
const isAway = (error: unknown): boolean => [busy, 6, 8, 10, 13, 14].includes(resultCode(error));

/** SQLite's primary one; 0 for any other error. */
const resultCode = (error: unknown): number =>
  ((error as { errcode?: number } | undefined)?.errcode ?? 0) & 0xff;
