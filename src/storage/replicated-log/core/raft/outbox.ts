import { limits } from '../../limits.ts';
import type { RaftMessage } from '../../messages.ts';
import type { RaftEffect, RaftReport } from './effects.ts';
import type { Member } from './entry.ts';
import type { RaftPersistentState } from './persistent-state.ts';

/** Where a server puts its messages and other effects while it handles one event. */
export abstract class RaftOutbox {
  /** The time of that event. */
  nowMs = 0;
  /** The addresses of the connected peers. */
  readonly linked = new Set<string>();
  readonly #state: RaftPersistentState;

  constructor(state: RaftPersistentState) {
    this.#state = state;
  }

  abstract push(effect: RaftEffect): void;

  /** Tells the log's observer what has happened. */
  abstract report(report: RaftReport): void;

  /** A message to a peer that is not connected is dropped. */
  abstract send(to: string, message: RaftMessage): void;

  /**
   * Figure 2 updates the persistent state on stable storage before it responds. So this sends a message once
   * everything that was changed so far is durable.
   *
   * The message is dropped if another term has begun by then: what it says about the log may no longer be
   * true, and the old term's leader would count it towards a majority.
   */
  sendWhenDurable(to: Member, message: RaftMessage): void {
    const state = this.#state;
    // On a full disk, messages must not pile up. Votes and heartbeats are requested again. An AppendEntries
    // may not be, so its response is kept. A leader has only a limited number of those in flight.
    const isAppendResponse = message.kind === 'appended' || message.kind === 'rejected';
    if (!isAppendResponse && state.waiting >= limits.promisesMax) return;

    const { term } = state;
    state.whenDurable(() => {
      if (state.term === term) this.send(to.address, message);
    });
  }
}
