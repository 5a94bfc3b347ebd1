import { ByteWriter } from '../../../../foundation/std/index.ts';
import { type BufferLimits, limits } from '../../limits.ts';
import { encodeCausalRecord } from '../../wire.ts';
import type { EncodedRecord, Write } from '../data/record.ts';
import type { State } from '../data/state.ts';
import { type VersionVector, versionVectorIncludesRecord } from '../data/vector.ts';
import type { SnapshotSource } from '../events.ts';
import { snapshotTrailerOf, writeSnapshotTrailer } from './trailer.ts';

export const snapshotChunkKinds = { entries: 1, end: 2, endPiece: 3 } as const;

export interface SnapshotScanOptions {
  /** Restricts the scan to the records that this version vector lacks. Without it, everything is scanned. */
  readonly beyond?: VersionVector | undefined;
  /** Records that are accepted and not yet applied, for a snapshot that takes the place of a journal. */
  readonly tail?: () => Iterable<EncodedRecord>;
  /** Whether to leave out the initial members. */
  readonly omitsInitialMembers?: boolean | undefined;
  readonly buffers?: BufferLimits | undefined;
}

const nothing = new Uint8Array(0);

/**
 * A buffer for short-lived data. Sharing the writer of long-lived records would keep this data in memory with
 * them.
 */
const scratch = new ByteWriter(4096);

/**
 * A snapshot of a state that keeps changing. Keys are read a few at a time, and those that change behind the
 * cursor are read again. The trailer is built in one step, from the remaining changes and the vector of that
 * moment, so the snapshot equals the state at its end. A long trailer takes several chunks.
 */
export class SnapshotScan implements SnapshotSource {
  readonly #state: State;
  readonly #beyond: VersionVector | undefined;
  readonly #tail: () => Iterable<EncodedRecord>;
  readonly #hasInitialMembers: boolean;
  readonly #buffers: BufferLimits;
  readonly #writes: Iterator<Write>;
  readonly #unobserve: () => void;
  readonly #writer = new ByteWriter(limits.snapshotChunkBytes + 4096);
  #changed = new Set<string>();
  #isScanned = false;
  #isEnded = false;
  /** The part of the trailer that has not been returned yet. */
  #rest: Uint8Array = nothing;

  constructor(state: State, options: SnapshotScanOptions = {}) {
    this.#state = state;
    this.#beyond = options.beyond;
    this.#tail = options.tail ?? (() => []);
    this.#hasInitialMembers = options.omitsInitialMembers !== true;
    this.#buffers = options.buffers ?? limits;
    this.#writes = state.table.writes();
    this.#unobserve = state.table.observe((key) => this.#changed.add(key));
  }

  /** The next chunk; undefined after the last. */
  next(): Uint8Array | undefined {
    if (this.#isEnded) return this.#rest.byteLength === 0 ? undefined : this.#nextPiece();
    this.#writer.u8(snapshotChunkKinds.entries);
    this.#isScanned ||= this.#scan();
    if (!this.#isScanned) return this.#writer.take();
    if (this.#isRestLong()) {
      this.#again();
      return this.#writer.take();
    }
    this.#rest = this.#end();
    this.#isEnded = true;
    this.#unobserve();
    return this.#withPiece();
  }

  /** Aborts the scan. */
  close(): void {
    this.#isEnded = true;
    this.#rest = nothing;
    this.#unobserve();
  }

  /** True when every key has been read. */
  #scan(): boolean {
    for (let count = 0; count < this.#buffers.scanEntriesPerTurn; count++) {
      if (this.#writer.length >= limits.snapshotChunkBytes) return false;
      const { done, value } = this.#writes.next();
      if (done === true) return true;
      this.#put(value);
    }
    return false;
  }

  /** Whether too much has changed to send it in one final step, which blocks other work. */
  #isRestLong(): boolean {
    if (this.#changed.size > this.#buffers.scanRestMax) return true;
    let characters = 0;
    for (const key of this.#changed) characters += this.#state.table.get(key)?.value?.length ?? 0;
    return characters > limits.scanRestCharactersMax;
  }

  #again(): void {
    for (const key of this.#changed) {
      if (this.#writer.length >= limits.snapshotPieceBytes) return;
      this.#changed.delete(key);
      this.#put(this.#state.table.get(key));
    }
  }

  #put(write: Write | undefined, to = this.#writer): void {
    if (
      write === undefined ||
      (this.#beyond !== undefined && versionVectorIncludesRecord(this.#beyond, write))
    )
      return;
    const isStable = versionVectorIncludesRecord(this.#state.claims.stable, write);
    const bytes = encodeCausalRecord(isStable ? { ...write, dependencies: [] } : write, scratch);
    to.varint(bytes.byteLength);
    to.bytes(bytes);
  }

  #end(): Uint8Array {
    const writer = new ByteWriter();
    for (const key of this.#changed) this.#put(this.#state.table.get(key), writer);
    writer.varint(0);
    writeSnapshotTrailer(writer, snapshotTrailerOf(this.#state, this.#hasInitialMembers));
    for (const { bytes } of this.#tail()) {
      writer.varint(bytes.byteLength);
      writer.bytes(bytes);
    }
    return writer.take();
  }

  #nextPiece(): Uint8Array {
    this.#writer.u8(snapshotChunkKinds.entries);
    return this.#withPiece();
  }

  /** Returns the current chunk, with the next piece of the snapshot's trailer appended. */
  #withPiece(): Uint8Array {
    const piece = this.#rest.subarray(0, limits.snapshotPieceBytes);
    this.#rest = this.#rest.subarray(piece.byteLength);
    this.#writer.varint(0);
    this.#writer.u8(this.#rest.byteLength === 0 ? snapshotChunkKinds.end : snapshotChunkKinds.endPiece);
    this.#writer.bytes(piece);
    return this.#writer.take();
  }
}
