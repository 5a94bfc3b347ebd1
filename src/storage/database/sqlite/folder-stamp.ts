import { statSync } from 'node:fs';
import type { Clock } from '../../../foundation/host/index.ts';
import { limits } from '../limits.ts';

/**
 * Tells by one `stat` that the files of a folder are still those that a check has found. Deleting, moving or
 * replacing a file sets its folder's change time. A `stat` of the write-ahead log itself would make Linux
 * update that file's inode with the next write, which adds a fifth to the CPU of a small commit.
 */
export class FolderStamp {
  readonly #folder: string;
  readonly #clock: Clock;
  #stamp: string | undefined;
  #firstSeenMs = 0;
  #isConfirmed = false;

  constructor(folder: string, clock: Clock) {
    this.#folder = folder;
    this.#clock = clock;
  }

  /** Returns the problem that `check` finds. Skips it if it has found none since the folder last changed. */
  checkIfChanged<Problem>(check: () => Problem | undefined): Problem | undefined {
    const stamp = stampOf(this.#folder);
    if (stamp === undefined || stamp !== this.#stamp) {
      this.#stamp = stamp;
      this.#firstSeenMs = this.#clock.nowMs();
      this.#isConfirmed = false;
    }
    if (this.#isConfirmed) return undefined;

    // Until the file system's clock has moved on, a further change could get the same time.
    const isPast = this.#clock.nowMs() - this.#firstSeenMs > limits.fileTimeResolutionMs;
    const problem = check();
    this.#isConfirmed = isPast && problem === undefined;
    return problem;
  }
}

function stampOf(folder: string): string | undefined {
  try {
    const { dev, ino, ctimeMs } = statSync(folder);
    return `${dev} ${ino} ${ctimeMs}`;
  } catch {
    return undefined;
  }
}
