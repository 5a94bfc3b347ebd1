import { ByteReader, ByteWriter, MalformedBytes } from '../../foundation/std/index.ts';
import { type MemberVersion, memberChangeRank } from './core/data/members.ts';
import type { RecordId } from './core/data/record.ts';
import { limits } from './limits.ts';
import { readRecordId, readVersionVector, wireVersion, writeRecordId, writeVersionVector } from './wire.ts';

/** The messages that replicas exchange over a link. The numbers are part of the wire format. */
export const replicaMessageKinds = { greet: 1, verdict: 2, pull: 3, records: 4, ack: 5, join: 6 } as const;

/** The only kind of stream, which carries a snapshot. */
export const snapshotStreamKind = 1;

/** What a replica says in the link's hello. */
export interface ReplicaHello {
  /** The store's name, if it has one. */
  readonly name: string | undefined;
  /** The timestamp of the replica's start, or 0. */
  readonly startStamp: number;
}

/** The sender's identity and applied vector. It is the first message, and is repeated when either changes. */
export interface Greeting {
  readonly group: number;
  readonly address: string;
  readonly node: string;
  readonly start: number;
  readonly origin: string;
  readonly applied: ReadonlyMap<string, number>;
}

/**
 * The response to a greeting.
 * - `open`: the greeter is a member, so records may be exchanged.
 * - `rejoin`: it must first ask to be admitted.
 * - `fenced`: an operator has removed its address. It may ask if it has started or was added since.
 * - `foreign`: it belongs to another shard group or format version.
 */
export type Verdict = 'open' | 'rejoin' | 'fenced' | 'foreign';

export interface VerdictMessage {
  readonly verdict: Verdict;
  /** The latest change of the receiver's membership. Undefined if the sender has never heard of it. */
  readonly presenceBy: MemberVersion | undefined;
}

/**
 * Requests the records that the sender lacks or, with an empty vector, the whole state. Responses carry this
 * epoch; those of earlier epochs are ignored.
 */
export interface Pull {
  readonly epoch: number;
  readonly accepted: ReadonlyMap<string, number>;
}

export interface Batch {
  readonly epoch: number;
  /** Whether a request waits for the acknowledgement that the records are durable. */
  readonly wantsAck: boolean;
  /** Each record's bytes. */
  readonly records: readonly Uint8Array[];
}

/** The verdicts by their number in the wire format. Number 2 is not used. */
const verdicts = ['open', 'rejoin', undefined, 'fenced', 'foreign'] as const;

/** The value of a field that carries nothing. 0.10.0 rejects a message that leaves such a field out. */
const unusedField = 0;

const writer = new ByteWriter();

export function encodeHello({ name = '', startStamp }: ReplicaHello): Uint8Array {
  writer.text(name);
  writer.varint(startStamp);
  return writer.take();
}

/** Ignores what a later release may append. Throws `MalformedBytes`. */
export function decodeHello(bytes: Uint8Array): ReplicaHello {
  const reader = new ByteReader(bytes);
  return { name: reader.text() || undefined, startStamp: reader.varint() };
}

export function encodeGreeting(greeting: Greeting): Uint8Array {
  writer.varint(wireVersion);
  writer.varint(greeting.group);
  writer.text(greeting.address);
  writer.id(greeting.node);
  writer.varint(greeting.start);
  writer.id(greeting.origin);
  writeVersionVector(writer, greeting.applied);
  return writer.take();
}

/** Returns undefined for a greeting of another format version, without reading the rest of it. */
export function decodeGreeting(bytes: Uint8Array): Greeting | undefined {
  const reader = new ByteReader(bytes);
  if (reader.varint() !== wireVersion) return undefined;
  const greeting = {
    group: reader.varint(),
    address: reader.text(),
    node: reader.id(),
    start: reader.varint(),
    origin: reader.id(),
    applied: readVersionVector(reader),
  };
  reader.end();
  return greeting;
}

export function encodeVerdict(message: VerdictMessage): Uint8Array {
  writer.u8(verdicts.indexOf(message.verdict));
  writer.u8(unusedField);
  writeMemberVersion(writer, message.presenceBy);
  writer.u8(unusedField);
  writer.u8(unusedField);
  return writer.take();
}

export function decodeVerdict(bytes: Uint8Array): VerdictMessage {
  const reader = new ByteReader(bytes);
  const verdict = verdicts[reader.u8()];
  if (verdict === undefined) throw new MalformedBytes('A verdict is unknown.');

  // Only `presenceBy` is used. 0.10.0 also fills the flag before it, and the member version after it.
  reader.u8();
  const presenceBy = readMemberVersion(reader);
  readMemberVersion(reader);
  reader.u8();
  reader.end();
  return { verdict, presenceBy };
}

export function encodePull({ epoch, accepted }: Pull): Uint8Array {
  writer.varint(epoch);
  writeVersionVector(writer, accepted);
  return writer.take();
}

export function decodePull(bytes: Uint8Array): Pull {
  const reader = new ByteReader(bytes);
  const pull = { epoch: reader.varint(), accepted: readVersionVector(reader) };
  reader.end();
  return pull;
}

export function encodeBatch({ epoch, wantsAck, records }: Batch): Uint8Array {
  writer.varint(epoch);
  writer.u8(wantsAck ? 1 : 0);
  for (const bytes of records) {
    writer.varint(bytes.byteLength);
    writer.bytes(bytes);
  }
  return writer.take();
}

export function decodeBatch(bytes: Uint8Array): Batch {
  const reader = new ByteReader(bytes);
  const epoch = reader.varint();
  const wantsAck = reader.u8() === 1;
  const records: Uint8Array[] = [];
  while (!reader.done) records.push(reader.view(reader.varint()));
  return { epoch, wantsAck, records };
}

/** Acknowledges that all of the incarnation's records up to this one are durable at the sender. */
export function encodeAck(id: RecordId): Uint8Array {
  writeRecordId(writer, id);
  return writer.take();
}

export function decodeAck(bytes: Uint8Array): RecordId {
  const reader = new ByteReader(bytes);
  const id = readRecordId(reader);
  reader.end();
  return id;
}

/** Identifies the request that a snapshot responds to: a pull of this epoch. */
export interface SnapshotStreamHeader {
  readonly epoch: number;
  /** Whether the snapshot has the whole state, and not only what the receiver's vector lacks. */
  readonly isWhole: boolean;
}

export function encodeSnapshotStreamHeader({ epoch, isWhole }: SnapshotStreamHeader): Uint8Array {
  writer.varint(epoch);
  writer.u8(isWhole ? 1 : 0);
  return writer.take();
}

/** Throws `MalformedBytes`. */
export function decodeSnapshotStreamHeader(bytes: Uint8Array): SnapshotStreamHeader {
  const reader = new ByteReader(bytes);
  const head = { epoch: reader.varint(), isWhole: reader.u8() === 1 };
  reader.end();
  return head;
}

/** Requests the admission of a node at the sender's address. The data is pulled afterwards. */
export interface JoinRequest {
  readonly node: string;
  /** For a receiver that fences the sender: the start or the addition that has followed its removal. */
  readonly addedBy?: MemberVersion | undefined;
}

export function encodeJoinRequest({ node, addedBy }: JoinRequest): Uint8Array {
  writer.varint(unusedField);
  writer.id(node);
  if (addedBy !== undefined) writeMemberVersion(writer, addedBy);
  return writer.take();
}

export function decodeJoinRequest(bytes: Uint8Array): JoinRequest {
  const reader = new ByteReader(bytes);
  reader.varint(); // An unused field.
  const node = reader.id();
  const addedBy = reader.done ? undefined : readMemberVersion(reader);
  reader.end();
  return { node, addedBy };
}

export function writeMemberVersion(to: ByteWriter, by: MemberVersion | undefined): void {
  to.u8(by === undefined ? 0 : 1);
  if (by === undefined) return;
  to.u8(by.rank);
  to.varint(by.stamp);
  to.text(by.origin);
  to.varint(by.sequence);
}

export function readMemberVersion(reader: ByteReader): MemberVersion | undefined {
  if (reader.u8() === 0) return undefined;
  const by = {
    rank: reader.u8(),
    stamp: reader.varint(),
    origin: reader.text(),
    sequence: reader.varint(),
  };
  // Reject a rank or sequence beyond the limits, because an operator could never override such a write.
  if (
    by.rank > memberChangeRank ||
    by.sequence > limits.sequenceMax ||
    !/^(?:[0-9a-f]{16})?$/.test(by.origin)
  ) {
    throw new MalformedBytes('A register was set by an invalid node.');
  }
  return by;
}
