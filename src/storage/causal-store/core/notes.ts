import { ByteReader, ByteWriter, MalformedBytes } from '../../../foundation/std/index.ts';
import { readVersionVector, writeVersionVector } from '../wire.ts';
import type { MergeBasis } from './merge.ts';

/**
 * Journal entries other than records: this replica's identity, its initial member list, and snapshots being
 * received. Their type tags, in the first byte, are higher than those of all record kinds.
 */
export type JournalMetadataEntry =
  | ({ readonly note: 'identity' } & ReplicaIdentity)
  | { readonly note: 'list'; readonly addresses: readonly string[] }
  | { readonly note: 'stage-begins' }
  | { readonly note: 'stage'; readonly chunk: Uint8Array }
  /**
   * Adds the staged snapshot, which has only what this replica lacked. With `rejoins`, it is a join of 0.8.0
   * or earlier, which replaced the state.
   */
  | { readonly note: 'publish'; readonly rejoins: RejoiningReplicaIdentity | undefined }
  /** Merges the staged snapshot, which is a peer's whole state. */
  | ({ readonly note: 'merge' } & MergeBasis)
  /** The writes quarantined when this incarnation began have been saved to their file. */
  | { readonly note: 'quarantine-kept'; readonly origin: string };

export interface ReplicaIdentity {
  /** The id of the disk: 16 hexadecimal digits, drawn at random when it was first used. */
  readonly node: string;
  readonly start: number;
  /** The id of the incarnation, which is new at every start. */
  readonly origin: string;
  readonly address: string;
}

export interface RejoiningReplicaIdentity extends ReplicaIdentity {
  /** The hybrid logical timestamp of the incarnation's first record. */
  readonly stamp: number;
  /** The disk's address before it moved, if no replica is there any more. */
  readonly leaves: string | undefined;
}

const kinds = {
  identity: 64,
  list: 65,
  stageBegins: 66,
  stage: 67,
  publish: 68,
  republish: 69,
  quarantineKept: 70,
  merge: 71,
} as const;
const writer = new ByteWriter();

export function isJournalMetadataEntry(bytes: Uint8Array): boolean {
  return (bytes[0] ?? 0) >= kinds.identity;
}

export function encodeJournalMetadataEntry(note: JournalMetadataEntry): Uint8Array {
  switch (note.note) {
    case 'identity':
      writer.u8(kinds.identity);
      writeIdentity(note);
      break;
    case 'list':
      writer.u8(kinds.list);
      writer.varint(note.addresses.length);
      for (const address of note.addresses) writer.text(address);
      break;
    case 'stage-begins':
      writer.u8(kinds.stageBegins);
      break;
    case 'stage':
      writer.u8(kinds.stage);
      writer.bytes(note.chunk);
      break;
    case 'publish':
      writer.u8(note.rejoins === undefined ? kinds.publish : kinds.republish);
      if (note.rejoins === undefined) break;
      writeIdentity(note.rejoins);
      writer.varint(note.rejoins.stamp);
      writer.text(note.rejoins.leaves ?? '');
      break;
    case 'merge':
      writer.u8(kinds.merge);
      writeVersionVector(writer, note.stable);
      writer.varint(note.horizon);
      writer.id(note.mark);
      writer.u8(note.keepsList ? 1 : 0);
      break;
    case 'quarantine-kept':
      writer.u8(kinds.quarantineKept);
      writer.id(note.origin);
      break;
  }
  return writer.take();
}

export function decodeJournalMetadataEntry(bytes: Uint8Array): JournalMetadataEntry {
  const reader = new ByteReader(bytes);
  const note = readNote(reader, bytes);
  if (note.note !== 'stage') reader.end();
  return note;
}

function readNote(reader: ByteReader, bytes: Uint8Array): JournalMetadataEntry {
  switch (reader.u8()) {
    case kinds.identity:
      return { note: 'identity', ...readIdentity(reader) };
    case kinds.list:
      return { note: 'list', addresses: Array.from({ length: reader.count(1) }, () => reader.text()) };
    case kinds.stageBegins:
      return { note: 'stage-begins' };
    case kinds.stage:
      return { note: 'stage', chunk: bytes.subarray(1) };
    case kinds.publish:
      return { note: 'publish', rejoins: undefined };
    case kinds.republish:
      return { note: 'publish', rejoins: readRejoining(reader) };
    case kinds.merge:
      return { note: 'merge', ...readMergeBasis(reader) };
    case kinds.quarantineKept:
      return { note: 'quarantine-kept', origin: reader.id() };
    default:
      throw new MalformedBytes('A note in the journal is unknown.');
  }
}

function readMergeBasis(reader: ByteReader): MergeBasis {
  return {
    stable: readVersionVector(reader),
    horizon: reader.varint(),
    mark: reader.id(),
    keepsList: reader.u8() === 1,
  };
}

function readRejoining(reader: ByteReader): RejoiningReplicaIdentity {
  const identity = readIdentity(reader);
  const stamp = reader.varint();
  return { ...identity, stamp, leaves: reader.text() || undefined };
}

function writeIdentity({ node, start, origin, address }: ReplicaIdentity): void {
  writer.id(node);
  writer.varint(start);
  writer.id(origin);
  writer.text(address);
}

function readIdentity(reader: ByteReader): ReplicaIdentity {
  return {
    node: reader.id(),
    start: reader.varint(),
    origin: reader.id(),
    address: reader.text(),
  };
}
