import type { FileHandle } from 'node:fs/promises';
import type { DatabaseSync, StatementSync } from 'node:sqlite';
import { databaseAway } from './database.ts';

/**
 * Brings a SQLite file's commits to the disk. With `synchronous = FULL` SQLite does it itself, but while it
 * holds the lock for writes: an instance that hangs just then stops the writes of all others. With `NORMAL`
 * it lets go first (sqlite.org/wal.html, section 2.3).
 */
export class WriteAheadLog {
  readonly #file: FileHandle;
  /** Grows with the commits of all other connections. */
  readonly #othersCommits: StatementSync;
  /** Grows with the rows that this one changes. */
  readonly #ownChanges: StatementSync;
  readonly #checkpoint: StatementSync;
  /** Both, when the log was flushed last. */
  #flushed = { changes: 0, commits: -1 };
  #flushing: Promise<void> | undefined;
  #hasFailed = false;

  constructor(database: DatabaseSync, file: FileHandle) {
    this.#file = file;
    this.#othersCommits = database.prepare('PRAGMA data_version');
    this.#ownChanges = database.prepare('SELECT total_changes() AS count');
    this.#checkpoint = database.prepare('PRAGMA wal_checkpoint');
  }

  /** Resolves when what this connection wrote is on the disk; rejects with `unavailable` if that fails. */
  async flush(): Promise<void> {
    const changes = Number(this.#ownChanges.get()?.count);
    while (this.#flushed.changes < changes) await this.#flushOnce();
  }

  /** The same for all that it could read. */
  async flushRead(): Promise<void> {
    const { changes, commits } = this.#state();
    while (this.#flushed.changes < changes || this.#flushed.commits < commits) await this.#flushOnce();
  }

  async close(): Promise<void> {
    await this.#flushing?.catch(() => {});
    await this.#file.close();
  }

  #state(): { readonly changes: number; readonly commits: number } {
    const [changes, commits] = [this.#ownChanges.get()?.count, this.#othersCommits.get()?.data_version];
    return { changes: Number(changes), commits: Number(commits) };
  }

  #flushOnce(): Promise<void> {
    this.#flushing ??= this.#flushAll().finally(() => {
      this.#flushing = undefined;
    });
    return this.#flushing;
  }

  async #flushAll(): Promise<void> {
    const state = this.#state();
    try {
      if (this.#hasFailed) this.#copyToTables();
      else await this.#file.datasync();
      this.#flushed = state;
    } catch (error) {
      this.#hasFailed = true;
      throw databaseAway(error);
    }
  }

  /**
   * Linux gives up what it could not write, and says so only once. It still has it in memory: SQLite copies
   * it from there, and flushes the copy.
   */
  #copyToTables(): void {
    const { busy, log, checkpointed } = this.#checkpoint.get() as Record<string, number>;
    if (busy !== 0 || log !== checkpointed)
      throw new Error('The log could not be copied while others use it.');
    this.#hasFailed = false;
  }
}
