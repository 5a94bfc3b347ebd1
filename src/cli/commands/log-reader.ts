import { closeSync, fstatSync, openSync, readSync, statSync } from 'node:fs';
import { limits } from '../limits.ts';
import { LineSplitter } from '../up/driver/lines.ts';

/** A line of a log file, with its leading timestamp. */
export interface LogLine {
  readonly name: string;
  /** An ISO 8601 timestamp, so that string order equals time order. */
  readonly stamp: string;
  readonly text: string;
}

/** Reads one log from near its end, and whatever is written later, across its rotation. */
export class LogReader {
  readonly #name: string;
  readonly #file: string;
  readonly #lines: LineSplitter;
  #fd: number | undefined;
  #position = 0;
  readonly #got: LogLine[] = [];

  constructor(name: string, file: string) {
    this.#name = name;
    this.#file = file;
    this.#lines = new LineSplitter((line) => this.#got.push(parsed(name, line)));
  }

  /** Returns the last lines, including those of the rotated file if needed. `next` continues after them. */
  tail(count: number): LogLine[] {
    const recent = this.#atLeast(count);
    if (recent.length >= count) return recent.slice(recent.length - count);
    const rotated = new LogReader(this.#name, `${this.#file}.1`);
    const older = rotated.#atLeast(count - recent.length);
    rotated.#close();
    return [...older, ...recent].slice(-count);
  }

  next(): LogLine[] {
    const lines = this.#read();
    if (!this.#isRotated()) return lines;
    this.#close();
    return [...lines, ...this.#read()];
  }

  /** Reads the whole file, which rotation keeps small, only if its end has fewer lines than `count`. */
  #atLeast(count: number): LogLine[] {
    const lines = this.#lastLines(limits.logTailBytesMax);
    return lines.length >= count ? lines : this.#lastLines(Number.POSITIVE_INFINITY);
  }

  #lastLines(bytesMax: number): LogLine[] {
    const fd = this.#open();
    const start = fd === undefined ? 0 : Math.max(0, fstatSync(fd).size - bytesMax);
    this.#position = start;
    const lines = this.#read();
    this.#lines.end();
    // The first line may be incomplete if reading began in the middle of the file.
    return [...lines, ...this.#got.splice(0)].slice(start > 0 ? 1 : 0);
  }

  #read(): LogLine[] {
    const fd = this.#open();
    const chunk = Buffer.alloc(64 * 1024);
    for (;;) {
      const length = fd === undefined ? 0 : readSync(fd, chunk, 0, chunk.length, this.#position);
      if (length === 0) return this.#got.splice(0);
      this.#position += length;
      this.#lines.take(chunk.subarray(0, length));
    }
  }

  /** Returns undefined while the file is missing or unreadable. */
  #open(): number | undefined {
    try {
      this.#fd ??= openSync(this.#file, 'r');
    } catch {}
    return this.#fd;
  }

  #close(): void {
    if (this.#fd !== undefined) closeSync(this.#fd);
    this.#fd = undefined;
    this.#position = 0;
  }

  #isRotated(): boolean {
    try {
      return this.#fd !== undefined && statSync(this.#file).ino !== fstatSync(this.#fd).ino;
    } catch {
      return false;
    }
  }
}

/** Lines of several logs in the order they were written. */
export function sortLogLinesByTime(lines: readonly LogLine[]): LogLine[] {
  return lines.toSorted((left, right) =>
    left.stamp < right.stamp ? -1 : left.stamp > right.stamp ? 1 : 0,
  );
}

function parsed(name: string, line: string): LogLine {
  const stamp = /^\d{4}-\d\d-\d\dT[\d:.]+Z /.exec(line)?.[0] ?? '';
  return { name, stamp, text: line.slice(stamp.length) };
}
