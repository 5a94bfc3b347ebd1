import { limits } from '../limits.ts';
import type { OwnPresence } from './own-presence.ts';
import type { PeerState } from './peer.ts';
import type { State } from './state.ts';
import { dominatesVector } from './vector.ts';

interface FirstCopyCircumstances {
  readonly state: State;
  readonly peers: Iterable<PeerState>;
  readonly presence: OwnPresence;
  readonly isReceivingWhole: boolean;
}

/**
 * Keeps a blank replica from denying keys that it has yet to copy. It waits until it has caught up with a
 * peer that accepts it as it is, or its copy is installed. It never waits for peers that are silent, so it
 * stays available in a partition. Decision 0013 has the table of states.
 */
export class FirstCopyWait {
  #isBlank = false;
  #hasCaughtUp = false;
  #isWaiting = false;
  #isJoining = false;
  /** When a peer last responded, or this replica started. */
  #heardMs = 0;

  /** Whether the wait has ended for the life of this process. */
  get isOver(): boolean {
    return !this.#isBlank;
  }

  get isWaiting(): boolean {
    return this.#isWaiting;
  }

  /** Whether it waits for the copy of a store that it has joined. */
  get isJoining(): boolean {
    return this.#isWaiting && this.#isJoining;
  }

  get dueMs(): number {
    return this.#isWaiting ? this.#heardMs + limits.firstContactMs : Number.POSITIVE_INFINITY;
  }

  /** A disk is blank if it has no key and no record of another node, as after a crash during its copy. */
  start({ table, nodes }: State, ownNode: string, nowMs: number): void {
    this.#isBlank = table.entries === 0 && [...nodes.lives].every(({ node }) => node === ownNode);
    this.#heardMs = nowMs;
  }

  installed(): void {
    this.#isBlank = false;
    this.#isWaiting = false;
  }

  update({ state, peers, presence, isReceivingWhole }: FirstCopyCircumstances, nowMs: number): void {
    this.#isJoining = isReceivingWhole;
    for (const { isUp, judgement, verdict, offered, isAskedForWhole, silentSinceMs } of peers) {
      const isFenced = judgement === 'fenced' || presence.judgementIn(verdict) === 'fenced';
      if (!isUp || isFenced || verdict?.judgement === 'foreign') continue;
      this.#heardMs = Math.max(this.#heardMs, silentSinceMs ?? nowMs);
      if (verdict === undefined || offered === undefined) continue;

      if (dominatesVector(state.applied, offered)) this.#hasCaughtUp = true;
      else if (isAskedForWhole && silentSinceMs === undefined) this.#isJoining = true;
    }

    // Two blank replicas accept each other, and a third that has the data may still demand a join.
    const needsCopy = !this.#hasCaughtUp || this.#isJoining;
    this.#isWaiting = needsCopy && nowMs < this.#heardMs + limits.firstContactMs;
    if (!needsCopy && state.table.entries > 0) this.#isBlank = false;
  }
}
