import { close, fdatasync, fstat, fstatSync, ftruncate, read, write } from 'node:fs';
import { assert } from '../../std/index.ts';
import type { DiskFailure, DiskFile, DiskOutcome, Done } from '../disk.ts';
import { diskFailure } from './failure.ts';

/**
 * Whether an operation needs disk space. Operations that need space fail while a disk-full fault is active.
 */
export type DiskSpaceRequirement = 'room' | 'nothing';

/** Starts an operation, delays it or fails it at once, according to the injected faults. */
export type DiskFaultGate = <T>(need: DiskSpaceRequirement, done: Done<T>, start: () => void) => void;

/** Some platforms silently truncate larger transfers in one system call. */
const transferBytesMax = 1024 * 1024 * 1024;

/**
 * An open file. It closes only after its last pending operation, because the OS may reuse the descriptor at
 * once.
 */
export class NodeDiskFile implements DiskFile {
  readonly #descriptor: number;
  readonly #gate: DiskFaultGate;
  /** Whether each write is followed by a sync, which emulates write-through where the OS lacks it. */
  readonly #syncsWrites: boolean;
  /** Whether a finished write promises that its bytes are durable. */
  readonly #isWriteThrough: boolean;
  #inFlight = 0;
  #closing: (() => void) | undefined;
  #closed = false;

  constructor(
    descriptor: number,
    gate: DiskFaultGate,
    options: { readonly syncsWrites: boolean; readonly writeThrough: boolean },
  ) {
    this.#descriptor = descriptor;
    this.#gate = gate;
    this.#syncsWrites = options.syncsWrites;
    this.#isWriteThrough = options.writeThrough;
  }

  size(done: Done<number>): void {
    this.#act('nothing', done, (settle) =>
      fstat(this.#descriptor, (error, stats) => {
        settle(error === null ? { ok: true, value: stats.size } : failed(error));
      }),
    );
  }

  read(position: number, length: number, done: Done<Uint8Array>): void {
    assertOffset(position);
    assertOffset(length);
    this.#act('nothing', done, (settle) => {
      const bytes = new Uint8Array(length);
      const next = (filled: number): void => {
        if (filled === length) {
          settle({ ok: true, value: bytes });
          return;
        }
        const wanted = Math.min(length - filled, transferBytesMax);
        read(this.#descriptor, bytes, filled, wanted, position + filled, (error, count) => {
          if (error !== null) settle(failed(error));
          // A copy, so that a short read does not keep the whole array alive.
          else if (count === 0) settle({ ok: true, value: bytes.slice(0, filled) });
          else next(filled + count);
        });
      };
      if (length === 0) setImmediate(next, 0);
      else next(0);
    });
  }

  write(position: number, bytes: Uint8Array, done: Done<void>): void {
    assertOffset(position);
    this.#act('room', done, (settle) => {
      const next = (written: number): void => {
        if (written === bytes.byteLength) {
          if (this.#syncsWrites) fdatasync(this.#descriptor, (error) => settle(this.#written(error)));
          else settle(this.#written(null));
          return;
        }
        const wanted = Math.min(bytes.byteLength - written, transferBytesMax);
        write(this.#descriptor, bytes, written, wanted, position + written, (error, count) => {
          if (error !== null) settle(failed(error));
          else if (count === 0)
            settle({ ok: false, failure: { kind: 'io', message: 'Nothing was written.' } });
          else next(written + count);
        });
      };
      if (bytes.byteLength === 0) setImmediate(next, 0);
      else next(0);
    });
  }

  truncate(length: number, done: Done<void>): void {
    assertOffset(length);
    this.#act('nothing', done, (settle) =>
      ftruncate(this.#descriptor, length, (error) => settle(ended(error))),
    );
  }

  sync(done: Done<void>): void {
    this.#act('nothing', done, (settle) => fdatasync(this.#descriptor, (error) => settle(ended(error))));
  }

  close(done: Done<void>): void {
    if (this.#closed) {
      refuseClosed(done);
      return;
    }
    this.#closed = true;
    this.#closing = () => close(this.#descriptor, (error) => done(ended(error ?? null)));
    if (this.#inFlight === 0) this.#closing();
  }

  #written(error: Error | null): DiskOutcome<void> {
    if (error !== null || !this.#isWriteThrough) return ended(error);
    try {
      return fstatSync(this.#descriptor).nlink === 0 ? { ok: false, failure: deletedFailure } : ended(null);
    } catch (failure) {
      return failed(failure as Error);
    }
  }

  #act<T>(need: DiskSpaceRequirement, done: Done<T>, start: (settle: Done<T>) => void): void {
    if (this.#closed) {
      refuseClosed(done);
      return;
    }
    this.#inFlight++;
    const settle: Done<T> = (outcome) => {
      this.#inFlight--;
      if (this.#inFlight === 0) this.#closing?.();
      done(outcome);
    };
    this.#gate(need, settle, () => start(settle));
  }
}

const deletedFailure: DiskFailure = { kind: 'deleted', message: 'Its file was deleted.' };
const closedFailure: DiskFailure = { kind: 'closed', message: 'The file is closed.' };

function refuseClosed<T>(done: Done<T>): void {
  setImmediate(() => done({ ok: false, failure: closedFailure }));
}

function failed(error: Error): { readonly ok: false; readonly failure: DiskFailure } {
  return { ok: false, failure: diskFailure(error) };
}

function ended(error: Error | null): DiskOutcome<void> {
  return error === null ? { ok: true, value: undefined } : failed(error);
}

function assertOffset(offset: number): void {
  assert(Number.isSafeInteger(offset) && offset >= 0, 'an offset in a file is a whole number from 0');
}
