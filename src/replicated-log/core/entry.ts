import { limits } from '../limits.ts';

/** A replica that takes part in the log. */
export interface Member {
  /** Unique, never given to another; among those that keep up the highest is preferred as leader. */
  readonly id: number;
  /** Where its links are dialled, `host:port`. */
  readonly address: string;
}

export function isMemberId(id: number): boolean {
  return Number.isInteger(id) && id >= 1 && id <= limits.memberIdMax;
}

/**
 * A member's role at some index of the log. Learners get all entries but count in no quorum (thesis, 4.2.1).
 */
export interface Seat extends Member {
  readonly isVoter: boolean;
}

/**
 * One place of the log. command: for the state machine; members: the seats from here on (thesis, 4.1: in
 * force as soon as it is in a log, committed or not); empty: a new leader's first, which commits what its
 * predecessors have left (Raft, 5.4.2).
 */
export type Entry = {
  readonly term: number;
  /** How it stands in the journal and in messages; a command is the end of it. */
  readonly encoded: Uint8Array;
} & (
  | { readonly kind: 'command'; readonly request: string; readonly commandBytes: number }
  | { readonly kind: 'members'; readonly seats: readonly Seat[] }
  | { readonly kind: 'empty' }
);

/** The last entry of a log: who has the later one can lead (Raft, 5.4.1). */
export interface Position {
  readonly term: number;
  readonly index: number;
}

/** Above 0: the first is the more up-to-date; 0: equally so. */
export function comparePositions(one: Position, other: Position): number {
  return one.term - other.term || one.index - other.index;
}
