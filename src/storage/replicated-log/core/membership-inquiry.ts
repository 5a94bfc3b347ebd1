import { limits } from '../limits.ts';
import { compareLogPositions, type LogPosition, type Seat } from './entry.ts';
import type { RaftPersistentState } from './persistent-state.ts';
import { isFromIntactVoter, type RecoveryResponse } from './witnesses.ts';

interface ReportedMembers {
  readonly last: LogPosition;
  readonly seats: readonly Seat[];
}

/**
 * Finds out whether a replica without a leader is a member. Its own log cannot tell, because a leader sends
 * nothing to a replica that was removed or never added. So it asks its peers, and believes the most
 * up-to-date log. The responses also show whether the voters need this replica's entries.
 */
export class MembershipInquiry {
  readonly #state: RaftPersistentState;
  #best: ReportedMembers | undefined;
  /** Like `#best`, but kept while there is a leader, because a learner's own log shows its seat last. */
  #lastBest: ReportedMembers | undefined;
  /** The latest response of each peer, by its id. */
  readonly #responses = new Map<number, RecoveryResponse>();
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

  /**
   * Whether the voters wait for this replica's entries: all are behind it, and no majority is intact. An
   * intact majority elects one of its own, and then a voter that loses its disk asks only other voters.
   */
  get isAwaitedByVoters(): boolean {
    const { log, membership } = this.#state;
    if (membership.isMajority(({ id }) => isFromIntactVoter(this.#responses.get(id)))) return false;

    return membership.voters.every(({ id }) => {
      const last = this.#responses.get(id)?.last;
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

  answered(report: RecoveryResponse): void {
    this.#responses.set(report.id, report);
    if (this.#best === undefined || compareLogPositions(report.last, this.#best.last) >= 0) {
      this.#best = report;
      this.#lastBest = report;
    }
  }

  /** Forgets the reports, because this replica hears from a leader. */
  end(): void {
    this.#best = undefined;
    this.#askAtMs = undefined;
    if (this.#responses.size > 0) this.#responses.clear();
  }

  /** This replica's seat in the report, or in its own log if that is as up to date. */
  #seatAccordingTo(report: ReportedMembers | undefined): Seat | undefined {
    const { id, log, membership } = this.#state;
    const isPeerAhead = report !== undefined && compareLogPositions(report.last, log.last) > 0;
    return (isPeerAhead ? report : membership).seats.find((seat) => seat.id === id);
  }
}
