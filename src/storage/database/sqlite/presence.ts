import { statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import type { Clock } from '../../../foundation/host/index.ts';
import type { Logger } from '../../../foundation/telemetry/index.ts';
import { DatabaseFileGone } from '../errors.ts';
import { limits } from '../limits.ts';
import { FolderStamp } from './folder-stamp.ts';
import { describeRescue, isAt, type OpenFile } from './rescue.ts';

/**
 * Watches that an open database and its write-ahead log are still at their paths. Writing and flushing a
 * deleted file succeeds, but the next start would not find those commits.
 */
export class SqliteFilePresence {
  /** The open databases of this process, which share one rescue. */
  static readonly #watched = new Set<SqliteFilePresence>();
  static #isRescueDue = false;

  readonly #files: readonly OpenFile[];
  readonly #folder: FolderStamp;
  readonly #clock: Clock;
  readonly #log: Logger | undefined;
  /** The number of its files that the last rescue covers. */
  #reportedCount = 0;

  /** Call it while the database is open. */
  constructor(file: string, clock: Clock, log: Logger | undefined) {
    this.#clock = clock;
    this.#log = log;
    this.#folder = new FolderStamp(dirname(resolve(file)), clock);
    this.#files = [resolve(file), resolve(`${file}-wal`)].map((path) => {
      const { dev, ino } = statSync(path);
      return { path, dev, ino };
    });
    SqliteFilePresence.#watched.add(this);
  }

  /** Returns an error if a file was deleted, moved or replaced. The log is told once for each loss. */
  check(): DatabaseFileGone | undefined {
    const gone = this.#goneFiles();
    if (gone.length > this.#reportedCount) this.#logRescueSoon();
    else this.#reportedCount = gone.length;
    return gone[0] && new DatabaseFileGone(gone[0].path);
  }

  /** Like `check`, at the cost of one `stat` while no file of the folder comes or goes. */
  checkForWrite(): DatabaseFileGone | undefined {
    return this.#folder.checkIfChanged(() => this.check());
  }

  close(): void {
    SqliteFilePresence.#watched.delete(this);
  }

  #goneFiles(): OpenFile[] {
    return this.#files.filter((file) => !isAt(file, file.path));
  }

  #logRescueSoon(): void {
    if (SqliteFilePresence.#isRescueDue || this.#log === undefined) return;

    SqliteFilePresence.#isRescueDue = true;
    this.#clock.setTimer(limits.rescueDelayMs, () => {
      SqliteFilePresence.#isRescueDue = false;

      // Several services may have one file open.
      const goneByPath = new Map<string, OpenFile>();
      for (const database of SqliteFilePresence.#watched) {
        const gone = database.#goneFiles();
        database.#reportedCount = gone.length;
        for (const file of gone) goneByPath.set(file.path, file);
      }
      if (goneByPath.size > 0) this.#log?.error(describeRescue([...goneByPath.values()]));
    });
  }
}
