import { ByteReader, ByteWriter, MalformedBytes } from '../../../foundation/std/index.ts';
import { type BufferLimits, limits } from '../limits.ts';
import { decodeCausalRecord, encodeCausalRecord } from '../wire.ts';
import {
  highestStampIn,
  readSnapshotTrailer,
  type SnapshotTrailer,
  snapshotTrailerOf,
  writeSnapshotTrailer,
} from './header.ts';
import type { EncodedRecord, Write } from './record.ts';
import type { State } from './state.ts';
import { type VersionVector, versionVectorIncludesRecord } from './vector.ts';

const chunkKinds = { entries: 1, end: 2, endPiece: 3 } as const;

export interface SnapshotScanOptions {
  /** Restricts the scan to the records that this version vector lacks. Without it, everything is scanned. */
  readonly beyond?: VersionVector | undefined;
  /** Records that are accepted and not yet applied, for a snapshot that takes the place of a journal. */
  readonly tail?: () => Iterable<EncodedRecord>;
  /** Whether to leave out the initial member list. */
  readonly omitsList?: boolean | undefined;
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
export class IncrementalSnapshotScan {
  readonly #state: State;
  readonly #beyond: VersionVector | undefined;
  readonly #tail: () => Iterable<EncodedRecord>;
  readonly #hasList: boolean;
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
    this.#hasList = options.omitsList !== true;
    this.#buffers = options.buffers ?? limits;
    this.#writes = state.table.writes();
    this.#unobserve = state.table.observe((key) => this.#changed.add(key));
  }

  /** The next chunk; undefined after the last. */
  next(): Uint8Array | undefined {
    if (this.#isEnded) return this.#rest.byteLength === 0 ? undefined : this.#nextPiece();
    this.#writer.u8(chunkKinds.entries);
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
    writeSnapshotTrailer(writer, snapshotTrailerOf(this.#state, this.#hasList));
    for (const { bytes } of this.#tail()) {
      writer.varint(bytes.byteLength);
      writer.bytes(bytes);
    }
    return writer.take();
  }

  #nextPiece(): Uint8Array {
    this.#writer.u8(chunkKinds.entries);
    return this.#withPiece();
  }

  /** Returns the current chunk, with the next piece of the snapshot's trailer appended. */
  #withPiece(): Uint8Array {
    const piece = this.#rest.subarray(0, limits.snapshotPieceBytes);
    this.#rest = this.#rest.subarray(piece.byteLength);
    this.#writer.varint(0);
    this.#writer.u8(this.#rest.byteLength === 0 ? chunkKinds.end : chunkKinds.endPiece);
    this.#writer.bytes(piece);
    return this.#writer.take();
  }
}

export interface StagedSnapshot {
  readonly writes: Write[];
  /** The pieces of the trailer received so far. */
  readonly pieces: Uint8Array[];
  /** The total size of the trailer's pieces. */
  endBytes: number;
  header: SnapshotTrailer | undefined;
  /** The records that the snapshot's version vector does not include, in the order they were accepted. */
  readonly tail: EncodedRecord[];
}

export function emptyStagedSnapshot(): StagedSnapshot {
  return { writes: [], pieces: [], endBytes: 0, header: undefined, tail: [] };
}

/** Limits on a snapshot received from a peer. */
export interface StagedSnapshotLimits {
  readonly group: number;
  readonly stampMax: number;
}

/** Adds a received chunk to the snapshot. Throws `MalformedBytes`, after which the snapshot is unusable. */
export function stageSnapshotChunk(
  staged: StagedSnapshot,
  chunk: Uint8Array,
  bounds?: StagedSnapshotLimits,
): void {
  const reader = new ByteReader(chunk);
  if (staged.header !== undefined) throw new MalformedBytes('A snapshot goes on behind its end.');
  if (reader.u8() !== chunkKinds.entries) throw new MalformedBytes('A chunk of a snapshot is unknown.');
  if (stageWrites(staged, reader, bounds)) stageEnd(staged, reader, bounds);
}

/** Returns true if the writes end with a marker, after which other data follows. */
function stageWrites(
  staged: StagedSnapshot,
  reader: ByteReader,
  bounds: StagedSnapshotLimits | undefined,
): boolean {
  while (!reader.done) {
    const length = reader.varint();
    if (length === 0) return true;
    const { record } = decodeCausalRecord(reader.view(length));
    if (record.kind !== 'write') throw new MalformedBytes('A snapshot holds writes only.');
    if (bounds !== undefined) {
      if (record.stamp > bounds.stampMax) throw new MalformedBytes('A stamp lies too far ahead.');
      if (record.group !== bounds.group) throw new MalformedBytes('A record is of another group.');
    }
    staged.writes.push(record);
  }
  return false;
}

function stageEnd(
  staged: StagedSnapshot,
  chunk: ByteReader,
  bounds: StagedSnapshotLimits | undefined,
): void {
  const kind = chunk.u8();
  if (kind !== chunkKinds.end && kind !== chunkKinds.endPiece) {
    throw new MalformedBytes('A chunk of a snapshot is unknown.');
  }
  const { pieces } = staged;
  const piece = chunk.rest();
  if (piece.byteLength === 0) throw new MalformedBytes('A piece of a snapshot is empty.');
  pieces.push(piece);
  staged.endBytes += piece.byteLength;
  if (staged.endBytes > limits.snapshotEndBytesMax)
    throw new MalformedBytes('The end of a snapshot is too long.');
  if (kind === chunkKinds.endPiece) return;
  const reader = new ByteReader(pieces.length === 1 ? (pieces[0] as Uint8Array) : Buffer.concat(pieces));
  pieces.length = 0;
  if (!stageWrites(staged, reader, bounds)) throw new MalformedBytes('A snapshot has no end.');
  staged.header = readSnapshotTrailer(reader);
  if (bounds !== undefined && highestStampIn(staged.header) > bounds.stampMax) {
    throw new MalformedBytes('A stamp lies too far ahead.');
  }
  while (!reader.done) staged.tail.push(decodeCausalRecord(reader.view(reader.varint())));
}
