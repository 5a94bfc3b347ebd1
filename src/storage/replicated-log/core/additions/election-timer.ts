import type { Prng } from '../../../../foundation/std/index.ts';
import { doublingMs } from '../../../../foundation/std/index.ts';
import { limits } from '../../limits.ts';
import type { ElectionTimer } from '../raft/hooks.ts';
import type { RaftPersistentState } from '../raft/persistent-state.ts';

/**
 * The election timeout. No safety depends on it. It differs from the paper's random one in two ways:
 *
 * - Each voter draws it from a time slot of its own, the highest id first. So votes are rarely split, and the
 *   highest id usually wins.
 * - It grows on slow disks, where storing a vote can take longer than an election may.
 */
export class RankedElectionTimer implements ElectionTimer {
  readonly #state: RaftPersistentState;
  readonly #prng: Prng;
  #atMs = Number.POSITIVE_INFINITY;
  /** The number of elections that this replica has begun since there last was a leader. */
  #elections = 0;

  constructor(state: RaftPersistentState, prng: Prng) {
    this.#state = state;
    this.#prng = prng;
  }

  get atMs(): number {
    return this.#atMs;
  }

  reset(nowMs: number): void {
    const { candidaciesAtOnce, candidacyDoublingsMax, electionMs, electionStepMs } = limits;
    const doublings = Math.min(Math.max(0, this.#elections - candidaciesAtOnce), candidacyDoublingsMax);
    this.#atMs = nowMs + doublingMs(electionMs + this.#turnMs(electionStepMs), doublings);
  }

  stop(): void {
    this.#atMs = Number.POSITIVE_INFINITY;
    this.forgetElections();
  }

  countElection(): void {
    this.#elections++;
  }

  /** Ends the doubling of the timeout, because there is a leader. */
  forgetElections(): void {
    this.#elections = 0;
  }

  /**
   * A voter needs up to two flushes, which probably take as long as the candidate's did. A chosen successor
   * waits the longest: if it gave up on slower voters, the next leader would only choose it again.
   */
  allowForFlushes(nowMs: number, flushMs: number, isHandover: boolean): void {
    const { voteFlushMsMax } = limits;
    const expectedMs = isHandover ? voteFlushMsMax : Math.min(flushMs, voteFlushMsMax);
    if (expectedMs > 0) this.reset(nowMs + 2 * expectedMs);
  }

  /** Shortens the timeout, because the leader's process appears to be gone. */
  hasten(nowMs: number): void {
    this.#atMs = Math.min(this.#atMs, nowMs + this.#turnMs(limits.lostLeaderStepMs));
  }

  /** Returns a random time within this replica's slot. */
  #turnMs(stepMs: number): number {
    const { id, membership } = this.#state;
    const rank = membership.voters.filter((voter) => voter.id > id).length;
    return stepMs * (rank + this.#prng.fraction());
  }
}
