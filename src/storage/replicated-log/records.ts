import { ByteReader, ByteWriter, MalformedBytes } from '../../foundation/std/index.ts';
import type { RecoveryTarget } from './core/events.ts';
import type { LogEntry, LogPosition, Seat } from './core/raft/entry.ts';
import type { TermAndVote } from './core/raft/persistent-state.ts';
import { readLogVersion } from './version.ts';
import { readLogId, readMembership, readRaftEntries, wireVersion, writeMembership } from './wire.ts';

/**
 * The contents of a replica's journal: records, and snapshots that begin with a header. A record of entries
 * replaces all entries from its first index on.
 */
export type RaftJournalRecord =
  /** The id of the replica that owns the journal. */
  | { readonly kind: 'owner'; readonly id: number }
  | { readonly kind: 'ballot'; readonly ballot: TermAndVote }
  | { readonly kind: 'entries'; readonly first: number; readonly entries: readonly LogEntry[] }
  /** The replica has learnt that the entry with this id is committed. */
  | { readonly kind: 'bound'; readonly logId: number }
  | { readonly kind: 'marks'; readonly marks: ReadonlyMap<number, number> };

export interface RaftSnapshotHeader {
  readonly id: number;
  readonly ballot: TermAndVote;
  /** The number of votes and entries made durable so far; see `PeerDurableWriteCounts`. */
  readonly mark: number;
  readonly marks: ReadonlyMap<number, number>;
  /** The position of the last entry that the snapshot's state includes. */
  readonly base: LogPosition;
  /** The membership at `base`. */
  readonly seats: readonly Seat[];
  /** The id to which the replica is bound. */
  readonly logId?: number | undefined;
}

/**
 * `version`: the log's version, unless it is the first. `state`: the state machine's own bytes. `requests`:
 * remembered responses. `entries`: the entries after the snapshot.
 */
export type SnapshotChunk =
  | { readonly kind: 'head'; readonly head: RaftSnapshotHeader }
  | { readonly kind: 'version'; readonly version: number }
  | { readonly kind: 'state'; readonly bytes: Uint8Array }
  | { readonly kind: 'requests'; readonly bytes: Uint8Array }
  | { readonly kind: 'entries'; readonly entries: readonly LogEntry[] };

const kinds = { owner: 1, ballot: 2, entries: 3, marks: 4, bound: 5 } as const;
const chunkKinds = { head: 1, state: 2, requests: 3, entries: 4, version: 5 } as const;

/** The version of a snapshot header that ends with the log's id. One without an id keeps `wireVersion`. */
const boundHeadVersion = 2;

const writer = new ByteWriter(64 * 1024);

export function encodeRaftJournalRecord(record: RaftJournalRecord): Uint8Array {
  writer.u8(kinds[record.kind]);
  switch (record.kind) {
    case 'owner':
      writer.varint(wireVersion);
      writer.varint(record.id);
      break;
    case 'ballot':
      writeBallot(record.ballot);
      break;
    case 'entries':
      writer.varint(record.first);
      for (const { encoded } of record.entries) writer.bytes(encoded);
      break;
    case 'bound':
      writer.varint(record.logId);
      break;
    case 'marks':
      writeMarks(record.marks);
      break;
  }
  return writer.take();
}

/** Throws `MalformedBytes`. */
export function decodeRaftJournalRecord(bytes: Uint8Array): RaftJournalRecord {
  const reader = new ByteReader(bytes);
  const record = readRecord(reader);
  reader.end();
  return record;
}

function readRecord(reader: ByteReader): RaftJournalRecord {
  const kind = reader.u8();
  switch (kind) {
    case kinds.owner:
      checkVersion(reader.varint());
      return { kind: 'owner', id: reader.varint() };
    case kinds.ballot:
      return { kind: 'ballot', ballot: readBallot(reader) };
    case kinds.entries:
      return { kind: 'entries', first: reader.varint(), entries: readRaftEntries(reader) };
    case kinds.bound:
      return { kind: 'bound', logId: readLogId(reader) };
    case kinds.marks:
      return { kind: 'marks', marks: readMarks(reader) };
    default:
      throw new MalformedBytes(`There is no kind ${kind} of record.`);
  }
}

export function encodeRaftSnapshotChunk(chunk: SnapshotChunk): Uint8Array {
  writer.u8(chunkKinds[chunk.kind]);
  switch (chunk.kind) {
    case 'head':
      writeHead(chunk.head);
      break;
    case 'version':
      writer.varint(chunk.version);
      break;
    case 'state':
    case 'requests':
      writer.bytes(chunk.bytes);
      break;
    case 'entries':
      for (const { encoded } of chunk.entries) writer.bytes(encoded);
      break;
  }
  return writer.take();
}

/** Throws `MalformedBytes`. */
export function decodeRaftSnapshotChunk(bytes: Uint8Array): SnapshotChunk {
  const reader = new ByteReader(bytes);
  const kind = reader.u8();
  switch (kind) {
    case chunkKinds.head: {
      const head = readHead(reader);
      reader.end();
      return { kind: 'head', head };
    }
    case chunkKinds.version: {
      const version = readLogVersion(reader);
      reader.end();
      return { kind: 'version', version };
    }
    case chunkKinds.state:
      return { kind: 'state', bytes: reader.rest() };
    case chunkKinds.requests:
      return { kind: 'requests', bytes: reader.rest() };
    case chunkKinds.entries:
      return { kind: 'entries', entries: readRaftEntries(reader) };
    default:
      throw new MalformedBytes(`There is no kind ${kind} of chunk.`);
  }
}

export function isEntriesChunk(encoded: Uint8Array): boolean {
  return encoded[0] === chunkKinds.entries;
}

export function encodeRecoveryTarget({ last, seats }: RecoveryTarget): Uint8Array {
  writer.varint(wireVersion);
  writer.varint(last.term);
  writer.varint(last.index);
  writeMembership(writer, seats);
  return writer.take();
}

/** Returns undefined for the format of a later release. */
export function decodeRecoveryTarget(bytes: Uint8Array): RecoveryTarget | undefined {
  const reader = new ByteReader(bytes);
  if (reader.varint() !== wireVersion) return undefined;
  return { last: { term: reader.varint(), index: reader.varint() }, seats: readMembership(reader) };
}

function writeHead({ id, ballot, mark, marks, base, seats, logId }: RaftSnapshotHeader): void {
  writer.varint(logId === undefined ? wireVersion : boundHeadVersion);
  writer.varint(id);
  writeBallot(ballot);
  writer.varint(mark);
  writeMarks(marks);
  writer.varint(base.term);
  writer.varint(base.index);
  writeMembership(writer, seats);
  if (logId !== undefined) writer.varint(logId);
}

function readHead(reader: ByteReader): RaftSnapshotHeader {
  const version = reader.varint();
  const isBound = version === boundHeadVersion;
  if (!isBound) checkVersion(version);

  return {
    id: reader.varint(),
    ballot: readBallot(reader),
    mark: reader.varint(),
    marks: readMarks(reader),
    base: { term: reader.varint(), index: reader.varint() },
    seats: readMembership(reader),
    ...(isBound && { logId: readLogId(reader) }),
  };
}

function checkVersion(version: number): void {
  if (version !== wireVersion) throw new MalformedBytes(`It is of version ${version}, not ${wireVersion}.`);
}

/** Encodes the vote as 0 for none yet, 1 for an abstention, or else the id plus 2. */
function writeBallot({ term, vote }: TermAndVote): void {
  writer.varint(term);
  writer.varint(vote === undefined ? 0 : vote === 'nobody' ? 1 : vote + 2);
}

function readBallot(reader: ByteReader): TermAndVote {
  const term = reader.varint();
  const vote = reader.varint();
  return { term, vote: vote === 0 ? undefined : vote === 1 ? 'nobody' : vote - 2 };
}

function writeMarks(marks: ReadonlyMap<number, number>): void {
  writer.varint(marks.size);
  for (const [id, mark] of marks) {
    writer.varint(id);
    writer.varint(mark);
  }
}

function readMarks(reader: ByteReader): Map<number, number> {
  const count = reader.count(2);
  return new Map(Array.from({ length: count }, () => [reader.varint(), reader.varint()]));
}
