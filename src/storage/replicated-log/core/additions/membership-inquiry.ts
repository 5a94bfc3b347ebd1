import { limits } from '../../limits.ts';
import { compareLogPositions, type LogPosition, type Seat } from '../raft/entry.ts';
import type { StoredState } from './stored-state.ts';
import type { RecoveryResponse } from './witnesses.ts';

interface ReportedMembers {
  readonly last: LogPosition;
  readonly seats: readonly Seat[];
}

/**
 * Finds out whether a replica without a leader is a member. Its own log cannot tell, because a leader sends
 * nothing to a replica that was removed or never added. So it asks its peers, and believes the most
 * up-to-date log. `non-voter.ts` uses the responses too.
 */
export class MembershipInquiry {
  readonly #state: StoredState;
  #best: ReportedMembers | undefined;
  /** Like `#best`, but kept while there is a leader, because a learner's own log shows its seat last. */
  #lastBest: ReportedMembers | undefined;
  /** The latest response of each peer, by its id. */
  readonly #responses = new Map<number, RecoveryResponse>();
  #askAtMs: number | undefined;

  constructor(state: StoredState) {
    this.#state = state;
  }

  get isMember(): boolean {
    return this.#seatAccordingTo(this.#best) !== undefined;
  }

  get isVoter(): boolean {
    return this.#seatAccordingTo(this.#lastBest)?.isVoter === true;
  }

  /** A peer's latest response since this replica last had a leader. */
  responseOf(id: number): RecoveryResponse | undefined {
    return this.#responses.get(id);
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
