import { limits } from '../limits.ts';
import { compareLogPositions, type LogPosition, type Seat } from './entry.ts';
import type { RaftPersistentState } from './persistent-state.ts';

interface ReportedMembers {
  readonly last: LogPosition;
  readonly seats: readonly Seat[];
}

/**
 * Finds out whether a replica without a leader is a member. Its own log cannot tell, because a leader sends
 * nothing to a replica that was removed or never added. So it asks its peers, and believes the most
 * up-to-date log. The responses also show whether this replica has entries that every voter lacks. No vote
 * or quorum depends on them.
 */
export class MembershipInquiry {
  readonly #state: RaftPersistentState;
  #best: ReportedMembers | undefined;
  /** Like `#best`, but kept while there is a leader, because a learner's own log shows its seat last. */
  #lastBest: ReportedMembers | undefined;
  /** The end of each peer's log, by its id. */
  readonly #lastPositions = new Map<number, LogPosition>();
  #askAtMs: number | undefined;

  constructor(state: RaftPersistentState) {
    this.#state = state;
  }

  get isMember(): boolean {
    return this.#seatAccordingTo(this.#best) !== undefined;
  }

  get isVoter(): boolean {
    return this.#seatAccordingTo(this.#lastBest)?.isVoter === true;
  }

  /** Whether every voter has reported a log that is behind this replica's. */
  get isAheadOfVoters(): boolean {
    const { log, membership } = this.#state;
    return membership.voters.every(({ id }) => {
      const last = this.#lastPositions.get(id);
      return last !== undefined && compareLogPositions(last, log.last) < 0;
    });
  }

  /** Returns the members to ask now. */
  due(nowMs: number): readonly Seat[] {
    this.#askAtMs ??= nowMs + limits.inquiryEveryMs;
    if (nowMs < this.#askAtMs) return [];

    this.#askAtMs = nowMs + limits.inquiryEveryMs;
    return this.#state.membership.seats;
  }

  answered(id: number, report: ReportedMembers): void {
    this.#lastPositions.set(id, report.last);
    if (this.#best === undefined || compareLogPositions(report.last, this.#best.last) >= 0) {
      this.#best = report;
      this.#lastBest = report;
    }
  }

  /** Forgets the reports, because this replica hears from a leader. */
  end(): void {
    this.#best = undefined;
    this.#askAtMs = undefined;
    if (this.#lastPositions.size > 0) this.#lastPositions.clear();
  }

  /** This replica's seat in the report, or in its own log if that is as up to date. */
  #seatAccordingTo(report: ReportedMembers | undefined): Seat | undefined {
    const { id, log, membership } = this.#state;
    const isPeerAhead = report !== undefined && compareLogPositions(report.last, log.last) > 0;
    return (isPeerAhead ? report : membership).seats.find((seat) => seat.id === id);
  }
}
