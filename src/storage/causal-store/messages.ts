import { ByteReader, ByteWriter, MalformedBytes } from '../../foundation/std/index.ts';
import { highestMembershipWriteRank, type MembershipWriteVersion } from './core/members.ts';
import type { CausalRecordId } from './core/record.ts';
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
  /** The timestamp of the process's start, or 0. */
  readonly startStamp: number;
}

/** The sender's identity and applied vector. It is the first message, and is repeated when either changes. */
export interface PeerHandshakeMessage {
  readonly group: number;
  readonly address: string;
  readonly node: string;
  readonly start: number;
  readonly origin: string;
  readonly applied: ReadonlyMap<string, number>;
}

/**
 * The receiver's decision on a handshake message. `open`: records are exchanged. `rejoin`: the peer must ask
 * to be admitted. `fenced`: an operator has removed the peer. `foreign`: the peer belongs to another shard
 * group or format version. `restored`, only from 0.8.0 and earlier: the peer must become a new node.
 */
export type HandshakeVerdict = 'open' | 'rejoin' | 'restored' | 'fenced' | 'foreign';

export interface HandshakeVerdictMessage {
  readonly judgement: HandshakeVerdict;
  /** Whether the sender knows the receiver's address as a member. */
  readonly listed: boolean;
  /**
   * The versions of the latest writes that the sender knows for the receiver's address: to its membership,
   * and to the node bound to it. Undefined if the sender has never heard of the address.
   */
  readonly presenceBy: MembershipWriteVersion | undefined;
  readonly bindingBy: MembershipWriteVersion | undefined;
  /**
   * If the peer's disk is an old copy, a record that it once reported as applied but lacked at its handshake.
   */
  readonly forgotten: CausalRecordId | undefined;
}

/**
 * Requests the records that the sender lacks or, with an empty vector, the whole state. Responses carry this
 * epoch; those of earlier epochs are ignored.
 */
export interface PullRecordsRequest {
  readonly epoch: number;
  readonly accepted: ReadonlyMap<string, number>;
}

export interface ReplicationBatchMessage {
  readonly epoch: number;
  /** Whether a request waits for the acknowledgement that the records are durable. */
  readonly wantsAck: boolean;
  /** Each record's bytes. */
  readonly records: readonly Uint8Array[];
}

const judgements = ['open', 'rejoin', 'restored', 'fenced', 'foreign'] as const;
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

export function encodeHandshakeMessage(greeting: PeerHandshakeMessage): Uint8Array {
  writer.varint(wireVersion);
  writer.varint(greeting.group);
  writer.text(greeting.address);
  writer.id(greeting.node);
  writer.varint(greeting.start);
  writer.id(greeting.origin);
  writeVersionVector(writer, greeting.applied);
  return writer.take();
}

/** Returns undefined for a handshake message of another format version, without reading the rest of it. */
export function decodeHandshakeMessage(bytes: Uint8Array): PeerHandshakeMessage | undefined {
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

export function encodeHandshakeVerdict(verdict: HandshakeVerdictMessage): Uint8Array {
  writer.u8(judgements.indexOf(verdict.judgement));
  writer.u8(verdict.listed ? 1 : 0);
  writeMembershipVersion(writer, verdict.presenceBy);
  writeMembershipVersion(writer, verdict.bindingBy);
  writer.u8(verdict.forgotten === undefined ? 0 : 1);
  if (verdict.forgotten !== undefined) writeRecordId(writer, verdict.forgotten);
  return writer.take();
}

export function decodeHandshakeVerdict(bytes: Uint8Array): HandshakeVerdictMessage {
  const reader = new ByteReader(bytes);
  const judgement = judgements[reader.u8()];
  if (judgement === undefined) throw new MalformedBytes('A verdict is unknown.');
  const verdict = {
    judgement,
    listed: reader.u8() === 1,
    presenceBy: readMembershipVersion(reader),
    bindingBy: readMembershipVersion(reader),
    forgotten: reader.u8() === 0 ? undefined : readRecordId(reader),
  };
  reader.end();
  return verdict;
}

export function encodePullRecordsRequest({ epoch, accepted }: PullRecordsRequest): Uint8Array {
  writer.varint(epoch);
  writeVersionVector(writer, accepted);
  return writer.take();
}

export function decodePullRecordsRequest(bytes: Uint8Array): PullRecordsRequest {
  const reader = new ByteReader(bytes);
  const pull = { epoch: reader.varint(), accepted: readVersionVector(reader) };
  reader.end();
  return pull;
}

export function encodeReplicationBatch({ epoch, wantsAck, records }: ReplicationBatchMessage): Uint8Array {
  writer.varint(epoch);
  writer.u8(wantsAck ? 1 : 0);
  for (const bytes of records) {
    writer.varint(bytes.byteLength);
    writer.bytes(bytes);
  }
  return writer.take();
}

export function decodeReplicationBatch(bytes: Uint8Array): ReplicationBatchMessage {
  const reader = new ByteReader(bytes);
  const epoch = reader.varint();
  const wantsAck = reader.u8() === 1;
  const records: Uint8Array[] = [];
  while (!reader.done) records.push(reader.view(reader.varint()));
  return { epoch, wantsAck, records };
}

/** Acknowledges that all of the origin's records up to this one are durable at the sender. */
export function encodeAck(dot: CausalRecordId): Uint8Array {
  writeRecordId(writer, dot);
  return writer.take();
}

export function decodeAck(bytes: Uint8Array): CausalRecordId {
  const reader = new ByteReader(bytes);
  const dot = readRecordId(reader);
  reader.end();
  return dot;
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

/** Requests admission of this node at the sender's address. An epoch above 0 also requests a copy. */
export interface ReplicaJoinRequest {
  readonly epoch: number;
  readonly node: string;
  /** For a receiver that fences the sender: the start or the addition that has followed its removal. */
  readonly addedBy?: MembershipWriteVersion | undefined;
}

export function encodeReplicaJoinRequest({ epoch, node, addedBy }: ReplicaJoinRequest): Uint8Array {
  writer.varint(epoch);
  writer.id(node);
  if (addedBy !== undefined) writeMembershipVersion(writer, addedBy);
  return writer.take();
}

export function decodeReplicaJoinRequest(bytes: Uint8Array): ReplicaJoinRequest {
  const reader = new ByteReader(bytes);
  const join = { epoch: reader.varint(), node: reader.id() };
  const addedBy = reader.done ? undefined : readMembershipVersion(reader);
  reader.end();
  return { ...join, addedBy };
}

export function writeMembershipVersion(to: ByteWriter, by: MembershipWriteVersion | undefined): void {
  to.u8(by === undefined ? 0 : 1);
  if (by === undefined) return;
  to.u8(by.rank);
  to.varint(by.stamp);
  to.text(by.origin);
  to.varint(by.sequence);
}

export function readMembershipVersion(reader: ByteReader): MembershipWriteVersion | undefined {
  if (reader.u8() === 0) return undefined;
  const by = {
    rank: reader.u8(),
    stamp: reader.varint(),
    origin: reader.text(),
    sequence: reader.varint(),
  };
  // Reject a rank or sequence beyond the limits, because an operator could never override such a write.
  if (
    by.rank > highestMembershipWriteRank ||
    by.sequence > limits.sequenceMax ||
    !/^(?:[0-9a-f]{16})?$/.test(by.origin)
  ) {
    throw new MalformedBytes('A register was set by an invalid node.');
  }
  return by;
}
