import { limits } from '../../limits.ts';
import type { Seat } from '../raft/entry.ts';
import type { TransferPolicy } from '../raft/hooks.ts';
import type { FollowerProgress } from '../raft/progress.ts';
import type { AdditionsContext } from './context.ts';

/** A successor may lag by this many entries for each message that can be in flight to it. */
const lagEntriesPerMessage = 64;

/**
 * Decides when a leader hands over. It hands over to the voter with the highest id, once that voter has kept
 * up for some seconds, so that people and clients can predict who leads. If its own disk is full or hangs, it
 * hands over to a lower id too.
 */
export class PreferredLeaderPolicy implements TransferPolicy {
  readonly #context: AdditionsContext;
  /** The voters to which a transfer has failed. Others are tried first. */
  readonly #failed = new Set<number>();
  #checkAtMs: number;

  constructor(context: AdditionsContext) {
    this.#context = context;
    this.#checkAtMs = context.outbox.nowMs + limits.preferenceEveryMs;
  }

  get wakeAtMs(): number {
    return this.#checkAtMs;
  }

  chooseSuccessor(progressOf: (id: number) => FollowerProgress | undefined): Seat | undefined {
    const { state, outbox, disk } = this.#context;
    this.#checkAtMs = outbox.nowMs + limits.preferenceEveryMs;

    const successor = state.membership.voters
      .filter(({ id }) => id > state.id || disk.isStuck)
      .filter(({ id }) => !this.#failed.has(id) && this.#hasKeptUp(progressOf(id)))
      .sort((one, other) => other.id - one.id)
      .at(0);
    if (successor === undefined) this.#failed.clear();
    return successor;
  }

  onFailure({ id }: Seat): void {
    this.#failed.add(id);
    this.#checkAtMs = this.#context.outbox.nowMs + limits.handoverRetryMs;
  }

  #hasKeptUp(progress: FollowerProgress | undefined): boolean {
    const { state, outbox, buffers } = this.#context;
    if (progress?.state !== 'replicating' || progress.steadySinceMs === undefined) return false;

    // A follower whose disk is full or hangs holds back its responses.
    const isResponding = outbox.nowMs - progress.heardMs <= limits.electionMs;
    const isSteady = progress.steadySinceMs <= outbox.nowMs - limits.steadyMs;
    const lagEntries = state.log.lastIndex - progress.matchIndex;
    return isResponding && isSteady && lagEntries <= buffers.messagesInFlightMax * lagEntriesPerMessage;
  }
}
