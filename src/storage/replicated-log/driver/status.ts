// What a replica tells its application and its observer about itself.

import type { LinkEvent } from '../../../network/link/index.ts';
import type { Report } from '../core/events.ts';
import type { Member, Seat } from '../core/raft/entry.ts';

/** The events that the log reports to its observer. */
export type LogEvent =
  | Report
  /** Reported once a second, if something has changed. */
  | { readonly type: 'progress'; readonly status: LogStatus; readonly lags: readonly FollowerLag[] }
  /** The status has had this `problem` for some seconds. Repeated once a minute. */
  | { readonly type: 'stalled'; readonly problem: string }
  | { readonly type: 'link'; readonly event: LinkEvent }
  | { readonly type: 'snapshot-failed'; readonly message: string }
  /** The state machine has found that a snapshot would not keep its state. */
  | { readonly type: 'snapshot-refused'; readonly problem: string }
  | { readonly type: 'doubt-note-failed'; readonly message: string };

/** The number of the leader's entries that a follower is not known to have. Only the leader reports it. */
export interface FollowerLag {
  readonly id: number;
  readonly entries: number;
}

export interface LogStatus {
  readonly id: number;
  readonly role: 'follower' | 'candidate' | 'leader';
  /** True for a leader whose state machine has everything that was ever committed. */
  readonly isLeading: boolean;
  readonly term: number;
  readonly leader: Member | undefined;
  /** False if `leader` has fallen silent. A replica that cannot campaign still names its last one. */
  readonly hasLeader?: boolean;
  /** The last entry that is committed and has taken effect. */
  readonly applied: number;
  /** The index of the last entry in this replica's log. */
  readonly last: number;
  readonly members: readonly Seat[];
  /** False if this replica knows that it was removed, or never added. */
  readonly isMember?: boolean;
  /**
   * False while this replica is not a voter, an empty or damaged disk lacks its copy of the log, or a flush
   * is overdue. `problem` says which.
   */
  readonly isReady?: boolean;
  /** False while this replica can store no vote or entry: its disk is full or hangs, or it is recovering. */
  readonly canWrite?: boolean;
  /** The id of the log, once this replica is bound to it. */
  readonly logId?: string;
  /** Why this replica has no leader, takes no part or makes no snapshot, and what to do. */
  readonly problem?: string;
}
