import { ByteReader, MalformedBytes } from '../../../../foundation/std/index.ts';
import { limits } from '../../limits.ts';
import { decodeCausalRecord } from '../../wire.ts';
import type { EncodedRecord, Write } from '../data/record.ts';
import { snapshotChunkKinds } from './scan.ts';
import { highestStampIn, readSnapshotTrailer, type SnapshotTrailer } from './trailer.ts';

/** A snapshot whose chunks are being decoded. It is complete once it has its trailer. */
export interface StagedSnapshot {
  readonly writes: Write[];
  /** The pieces of the trailer received so far. */
  readonly pieces: Uint8Array[];
  /** The total size of the trailer's pieces. */
  endBytes: number;
  trailer: SnapshotTrailer | undefined;
  /** The records that the snapshot's version vector does not include, in the order they were accepted. */
  readonly tail: EncodedRecord[];
}

export function emptyStagedSnapshot(): StagedSnapshot {
  return { writes: [], pieces: [], endBytes: 0, trailer: undefined, tail: [] };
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
  if (staged.trailer !== undefined) throw new MalformedBytes('A snapshot goes on behind its end.');
  if (reader.u8() !== snapshotChunkKinds.entries)
    throw new MalformedBytes('A chunk of a snapshot is unknown.');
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
  if (kind !== snapshotChunkKinds.end && kind !== snapshotChunkKinds.endPiece) {
    throw new MalformedBytes('A chunk of a snapshot is unknown.');
  }
  const { pieces } = staged;
  const piece = chunk.rest();
  if (piece.byteLength === 0) throw new MalformedBytes('A piece of a snapshot is empty.');
  pieces.push(piece);
  staged.endBytes += piece.byteLength;
  if (staged.endBytes > limits.snapshotEndBytesMax)
    throw new MalformedBytes('The end of a snapshot is too long.');
  if (kind === snapshotChunkKinds.endPiece) return;
  const reader = new ByteReader(pieces.length === 1 ? (pieces[0] as Uint8Array) : Buffer.concat(pieces));
  pieces.length = 0;
  if (!stageWrites(staged, reader, bounds)) throw new MalformedBytes('A snapshot has no end.');
  staged.trailer = readSnapshotTrailer(reader);
  if (bounds !== undefined && highestStampIn(staged.trailer) > bounds.stampMax) {
    throw new MalformedBytes('A stamp lies too far ahead.');
  }
  while (!reader.done) staged.tail.push(decodeCausalRecord(reader.view(reader.varint())));
}
