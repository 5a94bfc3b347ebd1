import { ByteReader, ByteWriter, MalformedBytes } from '../../../../foundation/std/index.ts';
import { readVersionVector, writeVersionVector } from '../../wire.ts';
import type { VersionVector } from '../data/vector.ts';

/** A journal entry that is not a record. Its first byte is higher than that of every record. */
export type JournalNote =
  | ({ readonly note: 'identity' } & ReplicaIdentity)
  | { readonly note: 'initial-members'; readonly addresses: readonly string[] }
  | { readonly note: 'stage-begins' }
  | { readonly note: 'stage'; readonly chunk: Uint8Array }
  | InstallNote
  /** A join of 0.8.0 or earlier, which replaced the state with the staged snapshot. */
  | { readonly note: 'replacing-join'; readonly rejoins: RejoiningReplicaIdentity }
  /** The writes that such a join had quarantined have been saved to their file. */
  | { readonly note: 'quarantine-kept'; readonly origin: string };

/** Makes the staged snapshot take effect: a partial one is added, and a whole one is merged. */
export type InstallNote = { readonly note: 'add-partial' } | ({ readonly note: 'merge' } & MergeBasis);

/** What a merge depends on besides the journal's records. Collecting a tombstone is not journalled. */
export interface MergeBasis {
  /** The local stable vector. The tombstones within it count as collected. */
  readonly stable: VersionVector;
  /** The highest timestamp of those tombstones. */
  readonly horizon: number;
  /** The id of the merge mark, in case one is needed. */
  readonly mark: string;
  /** False for a new replica, which takes the members of the store that it joins in place of its own. */
  readonly keepsInitialMembers: boolean;
}

export interface ReplicaIdentity {
  /** The id of the disk: 16 hexadecimal digits, drawn at random when it was first used. */
  readonly node: string;
  /** The number of times that the node has started. */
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
  initialMembers: 65,
  stageBegins: 66,
  stage: 67,
  addPartial: 68,
  replacingJoin: 69,
  quarantineKept: 70,
  merge: 71,
} as const;
const writer = new ByteWriter();

export function isJournalNote(bytes: Uint8Array): boolean {
  return (bytes[0] ?? 0) >= kinds.identity;
}

export function encodeJournalNote(note: JournalNote): Uint8Array {
  switch (note.note) {
    case 'identity':
      writer.u8(kinds.identity);
      writeIdentity(note);
      break;
    case 'initial-members':
      writer.u8(kinds.initialMembers);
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
    case 'add-partial':
      writer.u8(kinds.addPartial);
      break;
    case 'replacing-join':
      writer.u8(kinds.replacingJoin);
      writeIdentity(note.rejoins);
      writer.varint(note.rejoins.stamp);
      writer.text(note.rejoins.leaves ?? '');
      break;
    case 'merge':
      writer.u8(kinds.merge);
      writeVersionVector(writer, note.stable);
      writer.varint(note.horizon);
      writer.id(note.mark);
      writer.u8(note.keepsInitialMembers ? 1 : 0);
      break;
    case 'quarantine-kept':
      writer.u8(kinds.quarantineKept);
      writer.id(note.origin);
      break;
  }
  return writer.take();
}

export function decodeJournalNote(bytes: Uint8Array): JournalNote {
  const reader = new ByteReader(bytes);
  const note = readNote(reader, bytes);
  if (note.note !== 'stage') reader.end();
  return note;
}

function readNote(reader: ByteReader, bytes: Uint8Array): JournalNote {
  switch (reader.u8()) {
    case kinds.identity:
      return { note: 'identity', ...readIdentity(reader) };
    case kinds.initialMembers:
      return {
        note: 'initial-members',
        addresses: Array.from({ length: reader.count(1) }, () => reader.text()),
      };
    case kinds.stageBegins:
      return { note: 'stage-begins' };
    case kinds.stage:
      return { note: 'stage', chunk: bytes.subarray(1) };
    case kinds.addPartial:
      return { note: 'add-partial' };
    case kinds.replacingJoin:
      return { note: 'replacing-join', rejoins: readRejoining(reader) };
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
    keepsInitialMembers: reader.u8() === 1,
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
