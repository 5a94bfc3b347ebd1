import type { Prng } from '../../../foundation/std/index.ts';
import { limits } from '../limits.ts';
import type { RaftMessage } from '../messages.ts';
import { compareLogPositions, type LogPosition, type Member } from './entry.ts';
import type { RaftPersistentState } from './persistent-state.ts';

export type RequestVote = Extract<RaftMessage, { kind: 'request-vote' }>;

/**
 * Leader election (Raft, 5.2, 5.4.1). A replica casts at most one vote in a term, and only for a log that is
 * at least as up to date, so a term has at most one leader, which has every committed entry. A candidate
 * first runs a pre-vote (thesis, 9.6), so that a partitioned replica cannot depose a healthy leader. A higher
 * id campaigns sooner, which makes it preferred but not required.
 */
export class RaftElection {
  readonly #state: RaftPersistentState;
  readonly #prng: Prng;
  readonly #votes = new Set<number>();
  /** The voters that have been asked to confirm their votes. Only their responses count then. */
  #confirming: readonly Member[] | undefined;
  #atMs = Number.POSITIVE_INFINITY;
  /** The number of elections that this replica has started since there last was a leader. */
  #candidacies = 0;

  constructor(state: RaftPersistentState, prng: Prng) {
    this.#state = state;
    this.#prng = prng;
  }

  /** The time at which the election timeout expires. */
  get atMs(): number {
    return this.#atMs;
  }

  /** Restarts the election timeout after hearing from a leader or granting a vote. */
  postpone(nowMs: number): void {
    const { candidaciesAtOnce, candidacyDoublingsMax, electionMs, electionStepMs } = limits;
    const doublings = Math.min(Math.max(0, this.#candidacies - candidaciesAtOnce), candidacyDoublingsMax);
    this.#atMs = nowMs + (electionMs + this.#turnMs(electionStepMs)) * 2 ** doublings;
  }

  /** Resets the count of failed elections, because there is a leader. */
  settle(): void {
    this.#candidacies = 0;
  }

  /** Shortens the election timeout because the leader's process appears to be gone. */
  hasten(nowMs: number): void {
    this.#atMs = Math.min(this.#atMs, nowMs + this.#turnMs(limits.lostLeaderStepMs));
  }

  stop(): void {
    this.#atMs = Number.POSITIVE_INFINITY;
  }

  /** Starts a candidacy and returns the vote request. The candidate's own vote counts from the start. */
  stand(isPreVote: boolean, isHandover: boolean): RequestVote {
    if (!isPreVote) this.#candidacies++;
    this.#votes.clear();
    this.#votes.add(this.#state.id);
    this.#confirming = undefined;
    return this.request(isPreVote, isHandover);
  }

  request(isPreVote: boolean, isHandover: boolean): RequestVote {
    const { term, log } = this.#state;
    return {
      kind: 'request-vote',
      term: isPreVote ? term + 1 : term,
      last: log.last,
      isPreVote,
      isHandover,
    };
  }

  count(from: number): void {
    if (this.#confirming?.some(({ id }) => id === from) !== false) this.#votes.add(from);
  }

  /**
   * A voter that loses its disk may not consult a non-voter, and could vote again in its term. So a non-voter
   * asks its majority a second time. A voter that loses its disk after that learns the term from the others.
   */
  get needsConfirmation(): boolean {
    return this.#confirming === undefined && !this.#state.membership.isVoter(this.#state.id);
  }

  /** Discards the votes, and returns the voters that must cast them again. */
  beginConfirmation(): readonly Member[] {
    this.#confirming = this.#state.membership.voters.filter(({ id }) => this.#votes.has(id));
    this.#votes.clear();
    return this.#confirming;
  }

  get isWon(): boolean {
    return this.#state.membership.isMajority(({ id }) => this.#votes.has(id));
  }

  /** Whether a candidate's log has every committed entry, as far as this replica knows. */
  isUpToDate(last: LogPosition, floor: LogPosition | undefined): boolean {
    if (floor !== undefined && compareLogPositions(last, floor) < 0) return false;
    return compareLogPositions(last, this.#state.log.last) >= 0;
  }

  /** Whether this replica has not voted in the current term, or has voted for this candidate. */
  isFreeFor(candidate: number): boolean {
    const { vote } = this.#state.ballot;
    return vote === undefined || vote === candidate;
  }

  /**
   * Returns this replica's election delay. Each voter has its own time slot, by the rank of its id, so that
   * two voters rarely start an election at once.
   */
  #turnMs(stepMs: number): number {
    const { id, membership } = this.#state;
    const rank = membership.voters.filter((voter) => voter.id > id).length;
    return stepMs * (rank + this.#prng.fraction());
  }
}
