import { limits } from '../../limits.ts';
import { dominatesVector } from '../data/vector.ts';
import type { Ledger } from '../durable/ledger.ts';
import type { Peer } from '../peers/peer.ts';
import type { Peers } from '../peers/peers.ts';
import type { SnapshotReceiver } from '../snapshots/snapshot-receiver.ts';
import type { OwnRemoval } from './own-removal.ts';

export interface FirstCopyParts {
  readonly ledger: Ledger;
  readonly peers: Peers;
  readonly snapshotReceiver: SnapshotReceiver;
  readonly ownRemoval: OwnRemoval;
}

/**
 * - `filled`: the disk had data at the start, or has got it since. This state is final.
 * - `waiting`: the replica has yet to catch up with a peer, and serves no request.
 * - `copying`: like `waiting`, but it has asked for a whole snapshot, or is receiving one.
 * - `serving`: it is still blank, but no peer responds, or the peers are as empty as it is.
 */
type FirstCopyState = 'filled' | 'waiting' | 'copying' | 'serving';

/**
 * Keeps a blank replica from denying keys that it has yet to copy. It never waits for peers that are silent,
 * so it stays available in a partition.
 */
export class FirstCopy {
  readonly #parts: FirstCopyParts;
  #state: FirstCopyState = 'filled';
  #hasCaughtUp = false;
  /** When a peer was last live, or this replica started. */
  #heardMs = 0;

  constructor(parts: FirstCopyParts) {
    this.#parts = parts;
  }

  get isBlank(): boolean {
    return this.#state !== 'filled';
  }

  get isAwaited(): boolean {
    return this.#state === 'waiting' || this.#state === 'copying';
  }

  get isCopying(): boolean {
    return this.#state === 'copying';
  }

  get dueMs(): number {
    return this.isAwaited ? this.#heardMs + limits.firstContactMs : Number.POSITIVE_INFINITY;
  }

  /** A disk is blank if it has no key and no record of another node, as after a crash during its copy. */
  onStart(nowMs: number): void {
    const { state, own } = this.#parts.ledger;
    const knowsOtherNode = [...state.nodes.incarnations].some(({ node }) => node !== own.node);
    if (state.table.entries === 0 && !knowsOtherNode) this.#state = 'waiting';
    this.#heardMs = nowMs;
  }

  onMerge(): void {
    this.#state = 'filled';
  }

  /** Call it after every event. */
  update(nowMs: number): void {
    if (this.#state === 'filled') return;

    const isCopying = this.#lookAtPeers(nowMs) || this.#parts.snapshotReceiver.isReceivingWhole;
    // Two blank replicas have caught up with each other, but a third may still have data for them.
    if (this.#hasCaughtUp && !isCopying) {
      this.#state = this.#parts.ledger.state.table.entries > 0 ? 'filled' : 'serving';
    } else if (nowMs >= this.#heardMs + limits.firstContactMs) {
      this.#state = 'serving';
    } else {
      this.#state = isCopying ? 'copying' : 'waiting';
    }
  }

  /** Returns whether a live peer that is ahead has been asked for its whole state. */
  #lookAtPeers(nowMs: number): boolean {
    const { ledger, peers } = this.#parts;
    let hasAsked = false;
    for (const peer of peers) {
      if (!this.#isSource(peer)) continue;
      const { connection, handshake, receiving } = peer;
      this.#heardMs = Math.max(this.#heardMs, connection.lastLiveMs(nowMs));
      if (handshake.verdictReceived === undefined || handshake.appliedAtGreeting === undefined) continue;

      if (dominatesVector(ledger.state.applied, handshake.appliedAtGreeting)) this.#hasCaughtUp = true;
      else if (receiving.wantsWhole && connection.state === 'live') hasAsked = true;
    }
    return hasAsked;
  }

  /** No copy can come from a peer of another store, or if either replica has removed the other. */
  #isSource(peer: Peer): boolean {
    const verdict = this.#parts.ownRemoval.verdictOf(peer);
    const isFenced = verdict === 'fenced' || peer.handshake.verdictSent === 'fenced';
    return peer.connection.isUp && !isFenced && verdict !== 'foreign';
  }
}
