import { backup, DatabaseSync } from 'node:sqlite';
import { setTimeout } from 'node:timers/promises';
import { describeError, HoldfastError } from '../../foundation/std/index.ts';
import { limits } from '../limits.ts';

/**
 * Reads several SQLite files as they all were at one moment, without holding up their writers.
 *
 * It reads each file's `data_version`, and then opens a read transaction on each. If no version has changed
 * in between, every transaction shows its file as it was between those two passes. Write locks would do the
 * same, but could deadlock with a service that calls another inside a transaction.
 */
export class SqliteMoment {
  readonly #databases = new Map<string, DatabaseSync>();

  /**
   * Rejects with `aborted` if the files are never still for long enough. `pinOthers` runs between the two
   * passes, so its last run is at the same moment.
   */
  async pin(files: readonly string[], pinOthers?: () => Promise<void>): Promise<void> {
    const readers = files.map((file) => this.#open(file));
    const databases = [...this.#databases.values()];

    for (let attempt = 0; attempt < limits.sqliteMomentAttemptsMax; attempt++) {
      const before = readers.map((readVersion) => readVersion());
      if (pinOthers !== undefined) await pinOthers();
      for (const database of databases) database.exec('BEGIN');
      if (readers.every((readVersion, index) => readVersion() === before[index])) return;

      for (const database of databases) database.exec('ROLLBACK');
      await setTimeout(1);
    }
    throw new HoldfastError('aborted', 'The databases never stopped changing. Try again under less load.');
  }

  async copy(file: string, destination: string): Promise<void> {
    await backup(this.#databases.get(file) as DatabaseSync, destination, { rate: limits.sqliteCopyPages });
  }

  close(): void {
    for (const database of this.#databases.values()) database.close();
  }

  /** Returns a function that reads the file's version. */
  #open(file: string): () => unknown {
    try {
      const database = new DatabaseSync(file, { readOnly: true, timeout: limits.controlTimeoutMs });
      this.#databases.set(file, database);
      const statement = database.prepare('PRAGMA data_version');
      return () => statement.get()?.data_version;
    } catch (error) {
      throw new HoldfastError('unavailable', `${file} cannot be read: ${describeError(error)}`);
    }
  }
}
