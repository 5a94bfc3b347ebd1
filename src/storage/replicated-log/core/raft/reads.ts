import { limits } from '../../limits.ts';
import type { ReadResult, RequestCorrelationHandle } from './effects.ts';
import type { RaftContext } from './hooks.ts';
import type { LogReplication } from './replication.ts';

interface Read {
  readonly requester: RequestCorrelationHandle;
  /** The first round of heartbeats that began after the read had arrived. */
  readonly round: number;
}

/**
 * Linearizable reads that append nothing to the log (section 8; thesis, 6.4). A read waits for two things:
 *
 * 1. The leader has committed an entry of its term, so it knows everything that is committed.
 * 2. A majority has responded to a later heartbeat, so no other leader had been elected when the read came.
 */
export class PendingReads {
  readonly #context: RaftContext;
  readonly #replication: LogReplication;
  /** Sorted by round. */
  readonly #reads: Read[] = [];
  #round = 0;
  #needsHeartbeat = false;

  constructor(context: RaftContext, replication: LogReplication) {
    this.#context = context;
    this.#replication = replication;
  }

  /** Whether a read waits for a round that has not begun. All reads until then share that round. */
  get needsHeartbeat(): boolean {
    return this.#needsHeartbeat;
  }

  add(requester: RequestCorrelationHandle): void {
    if (this.#reads.length >= limits.readsMax) {
      this.#respond(requester, 'busy');
      return;
    }

    this.#needsHeartbeat = true;
    this.#reads.push({ requester, round: this.#round + 1 });
  }

  /** Returns the number for the next heartbeats, which the followers repeat in their responses. */
  beginRound(): number {
    this.#needsHeartbeat = false;
    return ++this.#round;
  }

  /** Committed entries are applied at once, so a confirmed read need not wait for the state machine. */
  respondToConfirmed(): void {
    if (this.#reads.length === 0 || !this.#replication.hasCommittedInTerm) return;

    const { id, membership } = this.#context.state;
    const confirmedRound = membership.reachedByMajority((voter) =>
      voter.id === id ? this.#round : (this.#replication.progressOf(voter.id)?.round ?? 0),
    );

    const firstWaiting = this.#reads.findIndex(({ round }) => round > confirmedRound);
    const confirmed = this.#reads.splice(0, firstWaiting < 0 ? this.#reads.length : firstWaiting);
    for (const { requester } of confirmed) this.#respond(requester, 'ready');
  }

  abandon(): void {
    for (const { requester } of this.#reads) this.#respond(requester, 'not-leader');
  }

  #respond(requester: RequestCorrelationHandle, answer: ReadResult): void {
    this.#context.outbox.push({ type: 'read-answer', requester, answer });
  }
}
