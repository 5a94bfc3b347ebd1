import type { FileHandle } from 'node:fs/promises';
import type { DatabaseSync, StatementSync } from 'node:sqlite';

/**
 * Closes the file of a database that is garbage-collected without being closed, because Node ends the process
 * if it collects an open `FileHandle`.
 */
const dropped = new FinalizationRegistry<FileHandle>((file) => void file.close().catch(() => {}));

/**
 * Flushes the commits of a SQLite file, with one fsync for all that are waiting (group commit). With
 * `synchronous = FULL` SQLite would flush while it holds the write lock, and an instance that hangs at that
 * moment would block all others. With `NORMAL` it does not flush a commit (sqlite.org/wal.html, section 2.3).
 */
export class WriteAheadLog {
  readonly #file: FileHandle;
  /** Reads `data_version`, which grows with the commits of all other connections. */
  readonly #version: StatementSync;
  readonly #checkpoint: StatementSync;
  /** The latest version that a caller has seen, which any flush that begins now covers. */
  #seenVersion = -1;
  #flushedVersion = -1;
  #flushing: Promise<void> | undefined;
  #hasFailed = false;

  /** `reader` must be a connection that never writes. */
  constructor(reader: DatabaseSync, file: FileHandle) {
    this.#file = file;
    dropped.register(this, file);
    this.#version = reader.prepare('PRAGMA data_version');
    this.#checkpoint = reader.prepare('PRAGMA wal_checkpoint');
  }

  /** Resolves when every commit so far, of any process, is on the disk. */
  async flush(): Promise<void> {
    const version = Number(this.#version.get()?.data_version);
    this.#seenVersion = version;
    while (this.#flushedVersion < version) {
      this.#flushing ??= this.#flushAll().finally(() => {
        this.#flushing = undefined;
      });
      await this.#flushing;
    }
  }

  async close(): Promise<void> {
    await this.#flushing?.catch(() => {});
    await this.#file.close();
  }

  async #flushAll(): Promise<void> {
    const version = this.#seenVersion;
    try {
      if (this.#hasFailed) this.#copyToTables();
      else await this.#file.datasync();
      this.#flushedVersion = version;
    } catch (error) {
      this.#hasFailed = true;
      throw error;
    }
  }

  /**
   * After a failed fsync Linux marks the pages clean and reports the error only once. The pages are still in
   * memory, so a checkpoint copies them to the main database file and flushes that file.
   */
  #copyToTables(): void {
    const { busy, log, checkpointed } = this.#checkpoint.get() as Record<string, number>;
    if (busy !== 0 || log !== checkpointed) throw new Error('A reader blocks the checkpoint of the log.');
    this.#hasFailed = false;
  }
}
