import type { DiskFailure, DiskFile, DiskOutcome, Done } from '../../../foundation/host/index.ts';
import { assert } from '../../../foundation/std/index.ts';
import type { DiskOperationKind, DiskOperationSimulator } from './actions.ts';
import type { FileInode } from './inode.ts';

/** An open file. As on the real host, it closes after its last pending operation. */
export class SimulatedDiskFile implements DiskFile {
  readonly #path: string;
  readonly #node: FileInode;
  readonly #writeThrough: boolean;
  readonly #actions: DiskOperationSimulator;
  #inFlight = 0;
  #closed = false;
  #closing: (() => void) | undefined;

  constructor(path: string, node: FileInode, writeThrough: boolean, actions: DiskOperationSimulator) {
    this.#path = path;
    this.#node = node;
    this.#writeThrough = writeThrough;
    this.#actions = actions;
    this.#node.handles.set(this, actions);
  }

  size(done: Done<number>): void {
    this.#act('size', 'read', () => ({ ok: true, value: this.#node.cached.length }), done);
  }

  read(position: number, length: number, done: Done<Uint8Array>): void {
    assertOffset(position);
    assertOffset(length);
    const read = (): DiskOutcome<Uint8Array> => ({
      ok: true,
      value: this.#node.cached.read(position, length),
    });
    this.#act(`read ${position}+${length}`, 'read', read, done);
  }

  write(position: number, bytes: Uint8Array, done: Done<void>): void {
    assertOffset(position);
    let order = 0;

    const write = (): DiskOutcome<void> => {
      if (!this.#hasRoom(position, bytes.byteLength)) {
        // The write uses whatever space remains.
        this.#writePart(position, this.#actions.freeBlocks > 0 ? bytes : this.#somePart(bytes));
        return { ok: false, failure: { kind: 'full', message: 'The disk is full.' } };
      }
      if (bytes.byteLength > 0) order = this.#node.write(position, bytes);
      return { ok: true, value: undefined };
    };

    // A write-through write is durable only once it completes. Until then a power cut can tear it like any
    // other write.
    const completed: Done<void> = (outcome) => {
      if (this.#writeThrough && outcome.ok) this.#node.settle(order);
      done(outcome);
    };

    const what = `write ${position}+${bytes.byteLength}`;
    this.#act(what, 'room', write, completed, () => {
      const written = this.#writePart(position, this.#somePart(bytes));
      // As after a failed sync, the data may be readable although it will never be persisted.
      if (this.#writeThrough) this.#node.tear(written, this.#actions.prng);
    });
  }

  truncate(length: number, done: Done<void>): void {
    assertOffset(length);
    const truncate = (): DiskOutcome<void> => {
      this.#node.truncate(length);
      return { ok: true, value: undefined };
    };
    this.#act(`truncate ${length}`, 'change', truncate, done);
  }

  sync(done: Done<void>): void {
    const mark = this.#node.mark;
    const sync = (): DiskOutcome<void> => {
      this.#node.sync(mark);
      return { ok: true, value: undefined };
    };
    this.#act('sync', 'sync', sync, done, () => this.#node.failSync(mark, this.#actions.prng));
  }

  close(done: Done<void>): void {
    if (this.#closed) {
      this.#actions.report(done, { ok: false, failure: closedFailure });
      return;
    }

    this.#closed = true;
    this.#closing = () => {
      this.#node.handles.delete(this);
      this.#actions.report(done, { ok: true, value: undefined });
    };
    if (this.#inFlight === 0) this.#closing();
  }

  #act<T>(
    what: string,
    nature: DiskOperationKind,
    effect: () => DiskOutcome<T>,
    done: Done<T>,
    spoil?: () => void,
  ): void {
    if (this.#closed) {
      this.#actions.report(done, { ok: false, failure: closedFailure });
      return;
    }

    this.#inFlight++;
    const settle: Done<T> = (outcome) => {
      this.#inFlight--;
      if (this.#inFlight === 0) this.#closing?.();
      done(outcome);
    };
    this.#actions.act(`${this.#path} ${what}`, nature, effect, settle, spoil);
  }

  /** With no free blocks, existing data can still be overwritten, unless the file system is copy-on-write. */
  #hasRoom(position: number, length: number): boolean {
    const { freeBlocks, copiesOnWrite } = this.#actions;
    if (length === 0 || freeBlocks === Number.POSITIVE_INFINITY) return true;
    if (freeBlocks === 0 && copiesOnWrite) return false;
    return this.#node.cached.roomAt(position, length, freeBlocks) === length;
  }

  #somePart(bytes: Uint8Array): Uint8Array {
    return bytes.subarray(0, this.#actions.prng.below(bytes.byteLength + 1));
  }

  /** Writes as much as fits. Returns the change's sequence number, or 0 if nothing was written. */
  #writePart(position: number, bytes: Uint8Array): number {
    const part = bytes.subarray(
      0,
      this.#node.cached.roomAt(position, bytes.byteLength, this.#actions.freeBlocks),
    );
    return part.byteLength === 0 ? 0 : this.#node.write(position, part);
  }
}

const closedFailure: DiskFailure = { kind: 'closed', message: 'The file is closed.' };

function assertOffset(offset: number): void {
  assert(Number.isSafeInteger(offset) && offset >= 0, 'an offset in a file is a whole number from 0');
}
