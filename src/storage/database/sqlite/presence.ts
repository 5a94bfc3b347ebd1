import { readdirSync, statSync } from 'node:fs';
import { basename, resolve } from 'node:path';
import { shellQuote } from '../../../foundation/std/index.ts';
import type { Logger } from '../../../foundation/telemetry/index.ts';

interface OpenFile {
  readonly path: string;
  readonly dev: number;
  readonly ino: number;
}

/**
 * Watches that an open database and its write-ahead log are still at their paths. Writing and flushing a
 * deleted file succeeds, but the next start would not find those commits.
 */
export class SqliteFilePresence {
  readonly #path: string;
  readonly #files: readonly OpenFile[];
  readonly #log: Logger | undefined;
  #isReported = false;

  /** Call it while the database is open. */
  constructor(file: string, log: Logger | undefined) {
    this.#path = resolve(file);
    this.#log = log;
    this.#files = [this.#path, `${this.#path}-wal`].map((path) => {
      const { dev, ino } = statSync(path);
      return { path, dev, ino };
    });
  }

  /** Returns an error if a file was deleted, moved or replaced. The log is told once for each loss. */
  check(): Error | undefined {
    const gone = this.#files.find((file) => !isAt(file, file.path));
    if (gone === undefined) {
      this.#isReported = false;
      return undefined;
    }

    const problem = `${gone.path} was deleted, moved or replaced, so the database accepts no writes.`;
    if (!this.#isReported) this.#log?.error({ error: `${problem} ${this.#rescueSteps()}` });
    this.#isReported = true;
    return new Error(problem);
  }

  /** Linux keeps a deleted file readable under /proc for as long as a process has it open. */
  #rescueSteps(): string {
    const ifMoved = 'If it was moved, move it back.';
    if (process.platform !== 'linux') return `${ifMoved} Otherwise stop the service, and restore a backup.`;

    const folder = `/proc/${process.pid}/fd`;
    const descriptors = readdirSync(folder).map((name) => `${folder}/${name}`);
    const copy = shellQuote(`rescued-${basename(this.#path)}`);
    const [database, log] = this.#files.map((file) => descriptors.find((each) => isAt(file, each)));
    return (
      `${ifMoved} Otherwise this process has the only copy, so do not stop it yet. Save the copy with: ` +
      `cp ${database} ${copy} && cp ${log} ${copy}-wal ; then stop the service, and move those two files ` +
      `to ${this.#path} and ${this.#path}-wal`
    );
  }
}

function isAt({ dev, ino }: OpenFile, path: string): boolean {
  try {
    const found = statSync(path);
    return found.ino === ino && found.dev === dev;
  } catch {
    return false;
  }
}
