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
 * up-to-date log. The result is only reported: no vote or quorum depends on it.
 */
export class MembershipInquiry {
  readonly #state: RaftPersistentState;
  #best: ReportedMembers | undefined;
  #askAtMs: number | undefined;

  constructor(state: RaftPersistentState) {
    this.#state = state;
  }

  get isMember(): boolean {
    const { id, log, membership } = this.#state;
    const best = this.#best;
    const isPeerAhead = best !== undefined && compareLogPositions(best.last, log.last) > 0;
    return (isPeerAhead ? best : membership).seats.some((seat) => seat.id === id);
  }

  /** Returns the members to ask now. */
  due(nowMs: number): readonly Seat[] {
    this.#askAtMs ??= nowMs + limits.inquiryEveryMs;
    if (nowMs < this.#askAtMs) return [];

    this.#askAtMs = nowMs + limits.inquiryEveryMs;
    return this.#state.membership.seats;
  }

  answered(report: ReportedMembers): void {
    if (this.#best === undefined || compareLogPositions(report.last, this.#best.last) >= 0) {
      this.#best = report;
    }
  }

  /** Forgets the reports, because this replica hears from a leader. */
  end(): void {
    this.#best = undefined;
    this.#askAtMs = undefined;
  }
}
