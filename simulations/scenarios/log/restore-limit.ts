import type { Replica } from '../../../src/storage/replicated-log/index.ts';
import { StatedLimitReached } from '../../stated-limit.ts';

type PersistentState = Replica['state'];

/**
 * Recognizes the log's limit on replaced disks: a replica stops waiting for its peers while it lacks a vote
 * or an entry that it had before its disk was replaced. It watches one replica, across its incarnations.
 */
export class RestoreLimit {
  /** The last state before each replacement. */
  readonly #lost: PersistentState[] = [];
  #latest: PersistentState | undefined;
  #replacements = 0;

  /** Called after every event, with the replica if it is running. */
  check(replica: Replica | undefined, replacements: number): void {
    if (replacements > this.#replacements && this.#latest !== undefined) this.#lost.push(this.#latest);
    this.#replacements = replacements;
    if (replica === undefined) return;

    const { state } = replica;
    this.#latest = state;
    if (replica.hasRecoveryTimedOut && this.#lost.some((lost) => isBehind(state, lost))) {
      throw new StatedLimitReached(`replica ${state.id} did not notice that its disk was replaced`);
    }
  }
}

function isBehind(state: PersistentState, lost: PersistentState): boolean {
  const mayVoteAgain = state.ballot.vote === undefined && lost.ballot.vote !== undefined;
  const lacksVote = state.term === lost.term ? mayVoteAgain : state.term < lost.term;

  const { last } = state.log;
  const lostLast = lost.log.last;
  const lacksEntry = last.term === lostLast.term ? last.index < lostLast.index : last.term < lostLast.term;

  return lacksVote || lacksEntry;
}
