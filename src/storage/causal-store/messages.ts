import { ByteReader, ByteWriter, MalformedBytes } from '../../foundation/std/index.ts';
import { highestRank, type RegisterWrite } from './core/members.ts';
import type { Dot } from './core/record.ts';
import { limits } from './limits.ts';
import { readDot, readVector, wireVersion, writeDot, writeVector } from './wire.ts';

/** The messages that replicas exchange over a link. The numbers are part of the wire format. */
export const messageKinds = { greet: 1, verdict: 2, pull: 3, records: 4, ack: 5, join: 6 } as const;

/** The only kind of stream, which carries a snapshot. */
export const snapshotStreamKind = 1;

/** The sender's identity and applied vector. It is the first message, and is repeated when either changes. */
export interface PeerGreeting {
  readonly group: number;
  readonly address: string;
  readonly node: string;
  readonly start: number;
  readonly origin: string;
  readonly applied: ReadonlyMap<string, number>;
}

/**
 * The receiver's judgement of a greeting. `open`: records are exchanged. `rejoin`: the peer must return
 * through a snapshot. `fenced`: an operator has removed it. `foreign`: it is of another group or version.
 */
export type GreetingVerdict = 'open' | 'rejoin' | 'restored' | 'fenced' | 'foreign';

export interface VerdictMessage {
  readonly judgement: GreetingVerdict;
  /** Whether the sender knows the receiver's address as a member. */
  readonly listed: boolean;
  /**
   * The sender's latest writes to the receiver's membership and to the node at its address. Undefined if the
   * sender has never heard of the address.
   */
  readonly presenceBy: RegisterWrite | undefined;
  readonly bindingBy: RegisterWrite | undefined;
  /**
   * If the peer's disk is an old copy, a record that it once reported as applied but lacked in its greeting.
   */
  readonly forgotten: Dot | undefined;
}

/**
 * Requests the records that the sender lacks. Responses carry this epoch; those of earlier epochs are
 * ignored.
 */
export interface PullRequest {
  readonly epoch: number;
  readonly accepted: ReadonlyMap<string, number>;
}

export interface RecordsMessage {
  readonly epoch: number;
  /** Whether a request waits for the acknowledgement that the records are durable. */
  readonly wantsAck: boolean;
  /** Each record's bytes. */
  readonly records: readonly Uint8Array[];
}

const judgements = ['open', 'rejoin', 'restored', 'fenced', 'foreign'] as const;
const writer = new ByteWriter();

export function encodeGreeting(greeting: PeerGreeting): Uint8Array {
  writer.varint(wireVersion);
  writer.varint(greeting.group);
  writer.text(greeting.address);
  writer.id(greeting.node);
  writer.varint(greeting.start);
  writer.id(greeting.origin);
  writeVector(writer, greeting.applied);
  return writer.take();
}

/** Returns undefined for a greeting of another format version, without reading the rest. */
export function decodeGreeting(bytes: Uint8Array): PeerGreeting | undefined {
  const reader = new ByteReader(bytes);
  if (reader.varint() !== wireVersion) return undefined;
  const greeting = {
    group: reader.varint(),
    address: reader.text(),
    node: reader.id(),
    start: reader.varint(),
    origin: reader.id(),
    applied: readVector(reader),
  };
  reader.end();
  return greeting;
}

export function encodeVerdict(verdict: VerdictMessage): Uint8Array {
  writer.u8(judgements.indexOf(verdict.judgement));
  writer.u8(verdict.listed ? 1 : 0);
  writeRegisterWrite(writer, verdict.presenceBy);
  writeRegisterWrite(writer, verdict.bindingBy);
  writer.u8(verdict.forgotten === undefined ? 0 : 1);
  if (verdict.forgotten !== undefined) writeDot(writer, verdict.forgotten);
  return writer.take();
}

export function decodeVerdict(bytes: Uint8Array): VerdictMessage {
  const reader = new ByteReader(bytes);
  const judgement = judgements[reader.u8()];
  if (judgement === undefined) throw new MalformedBytes('A verdict is unknown.');
  const verdict = {
    judgement,
    listed: reader.u8() === 1,
    presenceBy: readRegisterWrite(reader),
    bindingBy: readRegisterWrite(reader),
    forgotten: reader.u8() === 0 ? undefined : readDot(reader),
  };
  reader.end();
  return verdict;
}

export function encodePull({ epoch, accepted }: PullRequest): Uint8Array {
  writer.varint(epoch);
  writeVector(writer, accepted);
  return writer.take();
}

export function decodePull(bytes: Uint8Array): PullRequest {
  const reader = new ByteReader(bytes);
  const pull = { epoch: reader.varint(), accepted: readVector(reader) };
  reader.end();
  return pull;
}

export function encodeRecords({ epoch, wantsAck, records }: RecordsMessage): Uint8Array {
  writer.varint(epoch);
  writer.u8(wantsAck ? 1 : 0);
  for (const bytes of records) {
    writer.varint(bytes.byteLength);
    writer.bytes(bytes);
  }
  return writer.take();
}

export function decodeRecords(bytes: Uint8Array): RecordsMessage {
  const reader = new ByteReader(bytes);
  const epoch = reader.varint();
  const wantsAck = reader.u8() === 1;
  const records: Uint8Array[] = [];
  while (!reader.done) records.push(reader.view(reader.varint()));
  return { epoch, wantsAck, records };
}

/** Acknowledges that all of the origin's records up to this one are durable at the sender. */
export function encodeAck(dot: Dot): Uint8Array {
  writeDot(writer, dot);
  return writer.take();
}

export function decodeAck(bytes: Uint8Array): Dot {
  const reader = new ByteReader(bytes);
  const dot = readDot(reader);
  reader.end();
  return dot;
}

/**
 * Identifies the request that a snapshot responds to: a pull of this epoch or, for a whole snapshot, a join.
 */
export interface SnapshotHead {
  readonly epoch: number;
  /** If true, the snapshot is complete and replaces the state. Otherwise it is merged into it. */
  readonly isWhole: boolean;
}

export function encodeSnapshotHead({ epoch, isWhole }: SnapshotHead): Uint8Array {
  writer.varint(epoch);
  writer.u8(isWhole ? 1 : 0);
  return writer.take();
}

/** Throws `MalformedBytes`. */
export function decodeSnapshotHead(bytes: Uint8Array): SnapshotHead {
  const reader = new ByteReader(bytes);
  const head = { epoch: reader.varint(), isWhole: reader.u8() === 1 };
  reader.end();
  return head;
}

/** Requests admission of this node at the sender's address, and a whole snapshot under this epoch. */
export interface JoinRequest {
  readonly epoch: number;
  readonly node: string;
}

export function encodeJoin({ epoch, node }: JoinRequest): Uint8Array {
  writer.varint(epoch);
  writer.id(node);
  return writer.take();
}

export function decodeJoin(bytes: Uint8Array): JoinRequest {
  const reader = new ByteReader(bytes);
  const join = { epoch: reader.varint(), node: reader.id() };
  reader.end();
  return join;
}

export function writeRegisterWrite(to: ByteWriter, by: RegisterWrite | undefined): void {
  to.u8(by === undefined ? 0 : 1);
  if (by === undefined) return;
  to.u8(by.rank);
  to.varint(by.stamp);
  to.text(by.origin);
  to.varint(by.sequence);
}

export function readRegisterWrite(reader: ByteReader): RegisterWrite | undefined {
  if (reader.u8() === 0) return undefined;
  const by = {
    rank: reader.u8(),
    stamp: reader.varint(),
    origin: reader.text(),
    sequence: reader.varint(),
  };
  // Reject a rank or sequence beyond the limits, because an operator could never override such a write.
  if (by.rank > highestRank || by.sequence > limits.sequenceMax || !/^(?:[0-9a-f]{16})?$/.test(by.origin)) {
    throw new MalformedBytes('A register was set by an invalid node.');
  }
  return by;
}
