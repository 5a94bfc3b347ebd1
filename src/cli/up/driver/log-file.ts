import { closeSync, fstatSync, ftruncateSync, openSync, renameSync, statSync, writeSync } from 'node:fs';
import { limits } from '../../limits.ts';

/**
 * The log file of one process. Each line starts with its time, so that `holdfast logs` can merge files. At
 * the size limit the file is rotated to `<file>.1`, so there are at most two. Writes are synchronous, so that
 * killing `up` loses no line. While writes fail (a full disk), lines are dropped; the file is retried once a
 * second and then records how many are missing. No line is ever written in part.
 */
export class LogFile {
  readonly #file: string;
  readonly #failed: (error: unknown) => void;
  #fd: number | undefined;
  #size = 0;
  /** Lines lost since the last one that was written. */
  #lost = 0;
  /** When the file was last retried, or checked to still exist. */
  #checkedMs = Number.NEGATIVE_INFINITY;

  /** `failed` is called once each time that lines begin to be lost. */
  constructor(file: string, failed: (error: unknown) => void) {
    this.#file = file;
    this.#failed = failed;
  }

  append(wallMs: number, lines: readonly string[]): void {
    if (lines.length === 0) return;
    // The absolute difference is used, because the wall clock may be set back.
    const due = Math.abs(wallMs - this.#checkedMs) >= limits.logCheckMs;
    if (due) this.#checkedMs = wallMs;
    if (this.#lost > 0 && !due) {
      this.#lost += lines.length;
      return;
    }
    const stamp = new Date(wallMs).toISOString();
    const missing = `... ${this.#lost} lines are missing here: this file could not be written.`;
    const texts = this.#lost > 0 ? [missing, ...lines] : lines;
    try {
      if (due) this.#checkFile();
      this.#write(Buffer.from(`${texts.map((text) => `${stamp} ${text}`).join('\n')}\n`));
      this.#lost = 0;
    } catch (error) {
      if (this.#lost === 0) this.#failed(error);
      this.#lost += lines.length;
      this.#checkedMs = wallMs;
      this.#undo();
    }
  }

  close(): void {
    if (this.#fd !== undefined) closeSync(this.#fd);
    this.#fd = undefined;
  }

  #write(bytes: Buffer): void {
    let fd = this.#fd ?? this.#open();
    if (this.#size > 0 && this.#size + bytes.length > limits.logFileBytesMax) {
      this.close();
      renameSync(this.#file, `${this.#file}.1`);
      fd = this.#open();
    }
    // On a nearly full disk, a write may be partial and the next one fail.
    for (let written = 0; written < bytes.length;) written += writeSync(fd, bytes, written);
    this.#size += bytes.length;
  }

  #open(): number {
    const fd = openSync(this.#file, 'a', 0o600);
    this.#fd = fd;
    this.#size = fstatSync(fd).size;
    return fd;
  }

  /**
   * Detects that the file was removed, replaced or truncated. Writes to the open descriptor would be lost.
   */
  #checkFile(): void {
    if (this.#fd === undefined) return;
    const there = statSync(this.#file, { throwIfNoEntry: false });
    if (there?.ino === fstatSync(this.#fd).ino) this.#size = there.size;
    else this.close();
  }

  /** Truncates a partial write, and closes the file so that the next write reopens it. */
  #undo(): void {
    try {
      if (this.#fd !== undefined && fstatSync(this.#fd).size > this.#size) {
        ftruncateSync(this.#fd, this.#size);
      }
    } catch {
      // If truncation fails too, the partial line has to stay.
    }
    this.close();
  }
}
