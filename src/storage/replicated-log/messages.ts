import { ByteReader, ByteWriter, MalformedBytes } from '../../foundation/std/index.ts';
import type { AnnouncedIdentity } from './core/additions/identity.ts';
import type { LogEntry, LogPosition, Seat } from './core/raft/entry.ts';
import { readMembership, readRaftEntries, writeMembership } from './wire.ts';

/**
 * Messages between replicas. An RPC of the Raft paper is two messages here, a request and a response. Their
 * header has the sender's id, which is the paper's `candidateId` and `leaderId`.
 */
export type RaftMessage =
  /**
   * RequestVote. `isPreVote` marks a pre-vote (thesis, 9.6), and `isHandover` an election that the leader
   * requested (thesis, 3.10).
   */
  | {
      readonly kind: 'request-vote';
      readonly term: number;
      /** `lastLogIndex` and `lastLogTerm`. */
      readonly last: LogPosition;
      readonly isPreVote: boolean;
      readonly isHandover: boolean;
    }
  | {
      readonly kind: 'vote';
      readonly term: number;
      readonly isPreVote: boolean;
      readonly isGranted: boolean;
    }
  /** AppendEntries. Its response is `appended` or `rejected`. */
  | {
      readonly kind: 'append';
      readonly term: number;
      /** `prevLogIndex` and `prevLogTerm`: the position of the entry that precedes `entries`. */
      readonly previous: LogPosition;
      /** `leaderCommit`. */
      readonly commit: number;
      readonly entries: readonly LogEntry[];
    }
  /** The follower's entries up to `match` are durable, and equal to the leader's. */
  | { readonly kind: 'appended'; readonly term: number; readonly match: number }
  /** The follower lacks the preceding entry. `hint` is its last entry that may match. */
  | { readonly kind: 'rejected'; readonly term: number; readonly index: number; readonly hint: LogPosition }
  | {
      readonly kind: 'heartbeat';
      readonly term: number;
      readonly commit: number;
      /** A counter that the response echoes, which confirms reads (thesis, 6.4). */
      readonly round: number;
    }
  /** The response to a heartbeat, and to any request of a leader whose term is over. */
  | { readonly kind: 'heard'; readonly term: number; readonly round: number }
  /** Tells the target of a leadership transfer to begin an election (thesis, 3.10). */
  | { readonly kind: 'timeout-now'; readonly term: number }
  /**
   * Asks the receiver how many votes and entries the sender had made durable, as far as the receiver
   * remembers; see `core/additions/recovery.ts`.
   */
  | { readonly kind: 'recall' }
  | {
      readonly kind: 'recalled';
      readonly term: number;
      readonly last: LogPosition;
      /** Whether the sender's disk has never held anything. */
      readonly isBlank: boolean;
      /** The number of the requester's durable votes and entries that the responder remembers. */
      readonly mark: number;
      readonly seats: readonly Seat[];
    };

type MessageOf<Kind extends RaftMessage['kind']> = Extract<RaftMessage, { kind: Kind }>;

export type RequestVote = MessageOf<'request-vote'>;
export type RequestVoteResponse = MessageOf<'vote'>;
export type AppendEntries = MessageOf<'append'>;
export type Heartbeat = MessageOf<'heartbeat'>;
export type FollowerResponse = MessageOf<'appended' | 'rejected' | 'heard'>;
/** A request or response of Raft itself, and not of a recovery. */
export type RpcMessage = Exclude<RaftMessage, MessageOf<'recall' | 'recalled'>>;

export const raftMessageKinds = {
  'request-vote': 1,
  vote: 2,
  append: 3,
  appended: 4,
  rejected: 5,
  heartbeat: 6,
  heard: 7,
  'timeout-now': 8,
  recall: 9,
  recalled: 10,
} as const;

/**
 * An identity is announced as a heartbeat response of term 0. Its round is 1 for a log without an id, and
 * otherwise twice the id, plus 1 if the sender is bound to it. In the place of a mark, its header has the
 * latest log version that the sender knows. 0.10.0 sends 0 there, and ignores what it receives.
 */
export function announcementRoundOf({ logId, isBound }: AnnouncedIdentity): number {
  return logId === undefined ? 1 : 2 * logId + Number(isBound);
}

/** Returns the identity that a message announces, if it is such an announcement. */
export function identityAnnouncedBy(message: RaftMessage): AnnouncedIdentity | undefined {
  if (message.kind !== 'heard' || message.term !== 0 || message.round === 0) return undefined;
  if (message.round === 1) return { logId: undefined, isBound: false };
  return { logId: Math.floor(message.round / 2), isBound: message.round % 2 === 1 };
}

/** The kind of stream that carries a snapshot. */
export const snapshotStreamKind = 1;

const names = new Map<number, RaftMessage['kind']>(
  Object.entries(raftMessageKinds).map(([name, number]) => [number, name as RaftMessage['kind']]),
);

const writer = new ByteWriter(64 * 1024);

/** The header that precedes each message and describes its sender. */
export interface RaftSenderHeader {
  readonly id: number;
  /**
   * The total number of votes and entries that the sender has made durable. Receivers remember it, so that
   * the sender can detect a loss of data.
   */
  readonly mark: number;
}

export function encodeRaftMessage(message: RaftMessage, { id, mark }: RaftSenderHeader): Uint8Array {
  writer.varint(id);
  writer.varint(mark);
  if (message.kind !== 'recall') writer.varint(message.term);
  switch (message.kind) {
    case 'request-vote':
      writePosition(message.last);
      writer.u8((message.isPreVote ? 1 : 0) + (message.isHandover ? 2 : 0));
      break;
    case 'vote':
      writer.u8((message.isPreVote ? 1 : 0) + (message.isGranted ? 2 : 0));
      break;
    case 'append':
      writePosition(message.previous);
      writer.varint(message.commit);
      for (const { encoded } of message.entries) writer.bytes(encoded);
      break;
    case 'appended':
      writer.varint(message.match);
      break;
    case 'rejected':
      writer.varint(message.index);
      writePosition(message.hint);
      break;
    case 'heartbeat':
      writer.varint(message.commit);
      writer.varint(message.round);
      break;
    case 'heard':
      writer.varint(message.round);
      break;
    case 'timeout-now':
    case 'recall':
      break;
    case 'recalled':
      writePosition(message.last);
      writer.u8(message.isBlank ? 1 : 0);
      writer.varint(message.mark);
      writeMembership(writer, message.seats);
      break;
  }
  return writer.take();
}

/** Throws `MalformedBytes`. Decoded entries share memory with the payload. */
export function decodeRaftMessage(
  kind: number,
  payload: Uint8Array,
): { readonly sender: RaftSenderHeader; readonly message: RaftMessage } {
  const reader = new ByteReader(payload);
  const sender = { id: reader.varint(), mark: reader.varint() };
  const message = readMessage(names.get(kind), reader);
  reader.end();
  return { sender, message };
}

function readMessage(kind: RaftMessage['kind'] | undefined, reader: ByteReader): RaftMessage {
  if (kind === undefined) throw new MalformedBytes('There is no such message.');
  if (kind === 'recall') return { kind };
  const term = reader.varint();
  switch (kind) {
    case 'request-vote': {
      const last = readPosition(reader);
      const flags = reader.u8();
      return { kind, term, last, isPreVote: (flags & 1) > 0, isHandover: (flags & 2) > 0 };
    }
    case 'vote': {
      const flags = reader.u8();
      return { kind, term, isPreVote: (flags & 1) > 0, isGranted: (flags & 2) > 0 };
    }
    case 'append': {
      const previous = readPosition(reader);
      return { kind, term, previous, commit: reader.varint(), entries: readRaftEntries(reader) };
    }
    case 'appended':
      return { kind, term, match: reader.varint() };
    case 'rejected':
      return { kind, term, index: reader.varint(), hint: readPosition(reader) };
    case 'heartbeat':
      return { kind, term, commit: reader.varint(), round: reader.varint() };
    case 'heard':
      return { kind, term, round: reader.varint() };
    case 'timeout-now':
      return { kind, term };
    case 'recalled': {
      const last = readPosition(reader);
      const isBlank = reader.u8() === 1;
      return { kind, term, last, isBlank, mark: reader.varint(), seats: readMembership(reader) };
    }
  }
}

function writePosition({ term, index }: LogPosition): void {
  writer.varint(term);
  writer.varint(index);
}

function readPosition(reader: ByteReader): LogPosition {
  return { term: reader.varint(), index: reader.varint() };
}
