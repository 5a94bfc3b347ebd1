import { limits } from '../../limits.ts';

/** A replica that takes part in the log. */
export interface Member {
  /** A unique id that is never reused. The highest up-to-date id is the preferred leader. */
  readonly id: number;
  /** The member's address for links, `host:port`. */
  readonly address: string;
}

export function isMemberId(id: number): boolean {
  return Number.isInteger(id) && id >= 1 && id <= limits.memberIdMax;
}

/**
 * A member in a configuration: a voter, or a learner. A learner gets all entries, but counts in no majority
 * (thesis, 4.2.1).
 */
export interface Seat extends Member {
  readonly isVoter: boolean;
}

/**
 * One log entry, of one of three kinds:
 *
 * - `command` is for the state machine.
 * - `members` is a configuration (section 6). Its `logId` and `version` mean nothing to Raft: see
 *   `additions/founding.ts`.
 * - `empty` is the no-op with which a leader begins its term (section 8).
 */
export type LogEntry = {
  readonly term: number;
  /** The entry's form in the journal and in messages. A command's bytes are at its end. */
  readonly encoded: Uint8Array;
} & (
  | { readonly kind: 'command'; readonly request: string; readonly commandBytes: number }
  | {
      readonly kind: 'members';
      readonly seats: readonly Seat[];
      readonly logId?: number;
      readonly version?: number;
    }
  | { readonly kind: 'empty' }
);

/**
 * The position of a log's last entry. Elections compare positions: a candidate must be at least as up to date
 * as its voters (Raft, 5.4.1).
 */
export interface LogPosition {
  readonly term: number;
  readonly index: number;
}

/** Positive if the first position is more up to date, and 0 if they are equal. */
export function compareLogPositions(one: LogPosition, other: LogPosition): number {
  return one.term - other.term || one.index - other.index;
}
