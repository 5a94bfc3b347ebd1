import { ByteReader, ByteWriter, MalformedBytes } from '../../foundation/std/index.ts';
import { type MemberVersion, memberChangeRank } from './core/data/members.ts';
import type { RecordId } from './core/data/record.ts';
import { limits } from './limits.ts';
import { readRecordId, readVersionVector, wireVersion, writeRecordId, writeVersionVector } from './wire.ts';

/** The messages that replicas exchange over a link. The numbers are part of the wire format. */
export const replicaMessageKinds = { greet: 1, verdict: 2, pull: 3, records: 4, ack: 5, join: 6 } as const;

/** The only kind of stream, which carries a snapshot. */
export const snapshotStreamKind = 1;

/** What a replica says in the link's hello. 0.9.0 and earlier send an empty one, and read none. */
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
 * - `restored`, only from 0.8.0 and earlier: it must become a new node.
 */
export type Verdict = 'open' | 'rejoin' | 'restored' | 'fenced' | 'foreign';

export interface VerdictMessage {
  readonly verdict: Verdict;
  /** Whether the sender knows the receiver's address as a member. */
  readonly listed: boolean;
  /**
   * The versions of the latest writes that the sender knows for the receiver's address: to its membership,
   * and to the node bound to it. Undefined if the sender has never heard of the address.
   */
  readonly presenceBy: MemberVersion | undefined;
  readonly bindingBy: MemberVersion | undefined;
  /**
   * If the peer's disk is an old copy, a record that it once reported as applied but lacked in its greeting.
   */
  readonly forgotten: RecordId | undefined;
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

const verdicts = ['open', 'rejoin', 'restored', 'fenced', 'foreign'] as const;
const writer = new ByteWriter();

export function encodeHello({ name = '', startStamp }: ReplicaHello): Uint8Array {
  writer.text(name);
  writer.varint(startStamp);
  return writer.take();
}

/** Ignores what a later release may append. Throws `MalformedBytes`. */
export function decodeHello(bytes: Uint8Array): ReplicaHello {
  if (bytes.byteLength === 0) return { name: undefined, startStamp: 0 };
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
  writer.u8(message.listed ? 1 : 0);
  writeMemberVersion(writer, message.presenceBy);
  writeMemberVersion(writer, message.bindingBy);
  writer.u8(message.forgotten === undefined ? 0 : 1);
  if (message.forgotten !== undefined) writeRecordId(writer, message.forgotten);
  return writer.take();
}

export function decodeVerdict(bytes: Uint8Array): VerdictMessage {
  const reader = new ByteReader(bytes);
  const verdict = verdicts[reader.u8()];
  if (verdict === undefined) throw new MalformedBytes('A verdict is unknown.');
  const message = {
    verdict,
    listed: reader.u8() === 1,
    presenceBy: readMemberVersion(reader),
    bindingBy: readMemberVersion(reader),
    forgotten: reader.u8() === 0 ? undefined : readRecordId(reader),
  };
  reader.end();
  return message;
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

/** Acknowledges that all of the origin's records up to this one are durable at the sender. */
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

/** Identifies the request that a snapshot responds to: a pull or a join of this epoch. */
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

/** The epoch of a join request that asks only for admission. The data is pulled afterwards. */
export const joinWithoutSnapshot = 0;

/** Requests the admission of a node at the sender's address. */
export interface JoinRequest {
  /** In 0.8.0 and earlier, the epoch in which the sender expects a snapshot. */
  readonly epoch: number;
  readonly node: string;
  /** For a receiver that fences the sender: the start or the addition that has followed its removal. */
  readonly addedBy?: MemberVersion | undefined;
}

export function encodeJoinRequest({ epoch, node, addedBy }: JoinRequest): Uint8Array {
  writer.varint(epoch);
  writer.id(node);
  if (addedBy !== undefined) writeMemberVersion(writer, addedBy);
  return writer.take();
}

export function decodeJoinRequest(bytes: Uint8Array): JoinRequest {
  const reader = new ByteReader(bytes);
  const join = { epoch: reader.varint(), node: reader.id() };
  const addedBy = reader.done ? undefined : readMemberVersion(reader);
  reader.end();
  return { ...join, addedBy };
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
