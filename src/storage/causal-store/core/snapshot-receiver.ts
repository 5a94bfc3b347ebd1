import { MalformedBytes } from '../../../foundation/std/index.ts';
import type { IncomingSnapshot, ReplicaEffect } from './events.ts';
import type { PeerReplication } from './exchange.ts';
import { highestPlausibleTimestamp, type JournaledReplicaState } from './ledger.ts';

export interface SnapshotReceiverOptions {
  readonly ledger: JournaledReplicaState;
  readonly exchange: PeerReplication;
  readonly newId: () => string;
  readonly emit: (effect: ReplicaEffect) => void;
}

/** Receives the snapshots with which peers respond to pulls, one at a time. */
export class SnapshotReceiver {
  readonly #options: SnapshotReceiverOptions;
  #incoming: IncomingSnapshot | undefined;
  /** Whether the incoming snapshot has its sender's whole state. */
  #isWhole = false;
  /** A snapshot cannot be stored. A journal that is merely busy does not count as full. */
  isDiskFull = false;

  constructor(options: SnapshotReceiverOptions) {
    this.#options = options;
  }

  get isReceivingWhole(): boolean {
    return this.#incoming !== undefined && this.#isWhole;
  }

  /** Whether this is the snapshot currently being received. */
  isIncoming({ from, epoch, isWhole }: IncomingSnapshot): boolean {
    const incoming = this.#incoming;
    return incoming?.from === from && incoming.epoch === epoch && incoming.isWhole === isWhole;
  }

  begins(incoming: IncomingSnapshot): void {
    const { ledger, exchange } = this.#options;
    if (this.#incoming !== undefined || ledger.isPublishing || this.isDiskFull) return;

    const peer = exchange.peer(incoming.from);
    if (peer?.isTaken !== true || peer.epoch !== incoming.epoch) return;

    this.#incoming = incoming;
    // A peer of 0.8.0 or earlier does not say that its response to an empty vector is whole.
    this.#isWhole = incoming.isWhole || peer.isAskedForWhole;
    ledger.beginStage();
  }

  chunk(incoming: IncomingSnapshot, chunk: Uint8Array, wallMs: number): void {
    const { ledger, exchange } = this.#options;
    if (!this.isIncoming(incoming) || ledger.isPublishing) return;
    if (this.isDiskFull) {
      this.lost(incoming);
      return;
    }

    try {
      const isComplete = ledger.stage(chunk, highestPlausibleTimestamp(wallMs));
      if (isComplete) this.#publish(incoming);
    } catch (error) {
      if (!(error instanceof MalformedBytes)) throw error;
      this.lost(incoming);
      exchange.garbage(incoming.from, error.message);
    }
  }

  /** Handles a broken transfer. The staged chunks stay in the journal, and nothing refers to them. */
  lost(incoming: IncomingSnapshot): void {
    const { ledger, exchange } = this.#options;
    if (!this.isIncoming(incoming) || ledger.isPublishing) return;
    this.#incoming = undefined;
    ledger.abandonStage();
    const peer = exchange.peer(incoming.from);
    if (peer !== undefined) peer.hasDropped = true;
  }

  /** Handles a silent link to a peer, or to all peers. A whole copy is too costly to give up for that. */
  onCut(address: string | undefined): void {
    const incoming = this.#incoming;
    if (incoming === undefined || this.#isWhole) return;
    if (address === undefined || address === incoming.from) this.lost(incoming);
  }

  onPeerDown(address: string): void {
    if (this.#incoming?.from === address) this.lost(this.#incoming);
  }

  /** Called once the snapshot has taken effect. */
  published(keys: number): void {
    const from = this.#incoming?.from;
    this.#incoming = undefined;
    if (from !== undefined)
      this.#options.emit({ type: 'report', report: { type: 'snapshot-taken', from, keys } });
  }

  #publish(incoming: IncomingSnapshot): void {
    const { ledger, exchange, newId } = this.#options;
    if (this.#isWhole) {
      ledger.publishWhole({ mark: newId(), keepsList: !exchange.isListProvisional });
    } else if (ledger.isStagedPartEnough) {
      ledger.publishPart();
    } else {
      this.lost(incoming);
      exchange.askForWhole(exchange.known(incoming.from));
    }
  }
}
