import { fstatSync, type Stats, write as writeFile, writeSync } from 'node:fs';
// The timer functions are imported, because fake timers in a user's test replace the global ones.
import { clearTimeout, setTimeout } from 'node:timers';
import { limits } from './limits.ts';

/** The destination of log lines. `write` never blocks and never throws. */
export interface LogDestination {
  /** Writes one line, which includes its line feed. */
  write(line: string): void;
  /** Resolves when all lines so far are written, or after a timeout. */
  flush(): Promise<void>;
  /**
   * Flushes synchronously, for a process that is about to exit. Waits a bounded time for a slow destination,
   * unless it is a terminal.
   */
  flushSync(): void;
}

/** Passes each line to `write` synchronously, for tests and for programs with their own log. */
export function callbackLogDestination(write: (line: string) => void): LogDestination {
  return { write, flush: () => Promise.resolve(), flushSync: () => {} };
}

/** The destinations with lines to write. */
const open = new Set<FileLogDestination>();

/**
 * Set when the process is exiting, after which nothing runs in the background. Synchronous writes may block
 * until this time.
 */
let exitDeadlineMs: number | undefined;

function flushAll(): void {
  exitDeadlineMs = performance.now() + limits.logFlushTimeoutMs;
  for (const destination of open) destination.flushSync();
}

/** Standard output. Its lines are flushed when the process exits, also when it crashes. */
export function standardOutputLogDestination(): LogDestination {
  makeNonBlocking();
  return openLogDestination(1);
}

export function openLogDestination(fd: number): FileLogDestination {
  if (!process.listeners('exit').includes(flushAll)) process.on('exit', flushAll);
  return new FileLogDestination(fd);
}

/**
 * A pipe whose reader has stopped would block a write, and the exit of this process, forever. Accessing
 * `process.stdout` makes the pipe non-blocking, so that such a write fails instead. Files never block for
 * long, and a terminal is left alone because it is shared with the shell.
 */
function makeNonBlocking(): void {
  const stats = statsOf(1);
  if (stats?.isFIFO() || stats?.isSocket()) void process.stdout;
}

function statsOf(fd: number): Stats | undefined {
  try {
    return fstatSync(fd);
  } catch {
    // The descriptor is closed, which the first write will detect.
    return undefined;
  }
}

/**
 * Writes lines to a file descriptor in the background, one write at a time. Lines that arrive meanwhile wait
 * in a bounded buffer for the next write. pino's own destination is not used, because its synchronous flush
 * never returns when the reader of the pipe is gone, which would keep the process from exiting.
 */
export class FileLogDestination implements LogDestination {
  /** Called when there is capacity again, with the number of lines that were dropped since the last call. */
  onDropped: ((count: number) => void) | undefined;
  readonly #fd: number;
  readonly #isTerminal: boolean;
  #waiting = '';
  /** The bytes being written; those before `#sent` are done. */
  #sending: Buffer | undefined;
  #sent = 0;
  #retry: NodeJS.Timeout | undefined;
  /** The timer that delays the next write when the log is busy, so that lines are batched. */
  #pause: NodeJS.Timeout | undefined;
  #second = { startMs: 0, writes: 0 };
  #dropped = 0;
  /** The number of dropped lines that the notice now being written reports. */
  #reported = 0;
  #isReporting = false;
  #gone = false;
  readonly #flushed: (() => void)[] = [];

  constructor(fd: number) {
    this.#fd = fd;
    this.#isTerminal = statsOf(fd)?.isCharacterDevice() ?? false;
  }

  write(line: string): void {
    if (this.#gone) return;
    // The notice about dropped lines is always accepted, because it comes when the buffer is full.
    const isFull = this.#waiting.length + line.length > limits.logWaitingCharsMax;
    if (isFull && !this.#isReporting) {
      this.#dropped++;
      return;
    }
    this.#waiting += line;
    if (exitDeadlineMs !== undefined) this.flushSync();
    else if (this.#sending === undefined && this.#pause === undefined) this.#sendNext();
  }

  flush(): Promise<void> {
    if (this.#pause !== undefined) this.#resume();
    if (this.#gone || this.#sending === undefined) return Promise.resolve();
    return new Promise((resolve) => {
      const timer = setTimeout(resolve, limits.logFlushTimeoutMs);
      this.#flushed.push(() => {
        clearTimeout(timer);
        resolve();
      });
    });
  }

  flushSync(): void {
    let rest = Buffer.from(this.#waiting);
    this.#waiting = '';
    // During exit, the result of a write in flight cannot be known: it may land after the later lines, and a
    // full pipe accepts only part of it. So only bytes that are known to have been refused are written again
    // here.
    if (this.#retry !== undefined && this.#sending !== undefined) {
      clearTimeout(this.#retry);
      this.#retry = undefined;
      rest = Buffer.concat([this.#sending.subarray(this.#sent), rest]);
      this.#sending = undefined;
    }
    if (this.#gone || writeUntil(this.#fd, rest, exitDeadlineMs)) return;
    // Stops writing during exit, so that a later exit listener's line is not appended to a partial one.
    this.#gone = exitDeadlineMs !== undefined;
  }

  #sendNext(): void {
    open.add(this);
    this.#sending = Buffer.from(this.#waiting);
    this.#waiting = '';
    this.#sent = 0;
    this.#send();
  }

  readonly #send = (): void => {
    this.#retry = undefined;
    const bytes = this.#sending;
    if (bytes === undefined) return;
    writeFile(this.#fd, bytes, this.#sent, bytes.length - this.#sent, null, this.#onSent);
  };

  readonly #onSent = (error: NodeJS.ErrnoException | null, count: number): void => {
    if (error !== null && isBusy(error)) {
      this.#retry = setTimeout(this.#send, limits.logRetryMs);
      return;
    }
    if (error !== null) this.#failed(error);
    else this.#sent += count;
    if (this.#sending !== undefined && this.#sent < this.#sending.length) {
      this.#send();
      return;
    }
    this.#sending = undefined;
    // Dropped lines are reported only after a successful write. Otherwise the notice itself would be lost
    // repeatedly.
    if (error === null) {
      this.#reported = 0;
      this.#reportDropped();
    }
    if (this.#sending !== undefined) return;
    const isUrgent = this.#flushed.length > 0 || this.#waiting.length > limits.logPausedCharsMax;
    if (isUrgent || this.#isTerminal || this.#countWrite() <= limits.logPromptWritesPerS) this.#resume();
    else this.#pause = setTimeout(this.#resume, limits.logPauseMs).unref();
  };

  /** Returns the number of writes in the current second. */
  #countWrite(): number {
    const nowMs = performance.now();
    if (nowMs - this.#second.startMs >= 1_000) this.#second = { startMs: nowMs, writes: 0 };
    return ++this.#second.writes;
  }

  readonly #resume = (): void => {
    clearTimeout(this.#pause);
    this.#pause = undefined;
    if (this.#waiting !== '') this.#sendNext();
    else this.#settleFlushes();
  };

  /** The reader is gone or the disk is full. The service continues without its log. */
  #failed(error: NodeJS.ErrnoException): void {
    const lost = this.#sending?.subarray(this.#sent) ?? [];
    this.#sending = undefined;
    for (const byte of lost) if (byte === lineFeed) this.#dropped++;
    // The lost lines include the notice about earlier drops, which does not count as a line itself.
    if (this.#reported > 0) this.#dropped += this.#reported - 1;
    this.#reported = 0;
    if (error.code !== 'EPIPE' && error.code !== 'EBADF' && error.code !== 'EIO') return;
    this.#gone = true;
    this.#waiting = '';
  }

  #reportDropped(): void {
    if (this.#dropped === 0 || this.#gone) return;
    this.#reported = this.#dropped;
    this.#dropped = 0;
    this.#isReporting = true;
    this.onDropped?.(this.#reported);
    this.#isReporting = false;
  }

  #settleFlushes(): void {
    open.delete(this);
    for (const done of this.#flushed.splice(0)) done();
  }
}

const lineFeed = 10;

function isBusy(error: NodeJS.ErrnoException): boolean {
  return error.code === 'EAGAIN' || error.code === 'EBUSY';
}

/** Returns whether all bytes were written. */
function writeUntil(
  fd: number,
  bytes: Buffer,
  untilMs = performance.now() + limits.logFlushTimeoutMs,
): boolean {
  const never = new Int32Array(new SharedArrayBuffer(4));
  let sent = 0;
  while (sent < bytes.length) {
    try {
      sent += writeSync(fd, bytes, sent);
    } catch (error) {
      if (!isBusy(error as NodeJS.ErrnoException) || performance.now() > untilMs) return false;
      Atomics.wait(never, 0, 0, 5);
    }
  }
  return true;
}
