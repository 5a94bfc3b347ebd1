import { MalformedBytes, must } from '../../../../foundation/std/index.ts';
import { highestPlausibleStamp } from '../data/clock.ts';
import type { Ledger } from '../durable/ledger.ts';
import type { InstallNote } from '../durable/notes.ts';
import type { Effects } from '../effects.ts';
import type { IncomingSnapshot } from '../events.ts';
import type { Peers } from '../peers/peers.ts';
import { areInitialMembersProvisional } from './initial-members.ts';
import { SnapshotStaging } from './staging.ts';

export interface SnapshotReceiverParts {
  readonly ledger: Ledger;
  readonly peers: Peers;
  readonly effects: Effects;
  readonly newId: () => string;
}

/**
 * Receives the snapshots with which peers respond to pulls, one at a time. A whole snapshot is merged. A
 * partial one is added like records, or else is given up for a whole one.
 */
export class SnapshotReceiver {
  readonly #parts: SnapshotReceiverParts;
  readonly #staging: SnapshotStaging;
  #incoming: IncomingSnapshot | undefined;

  constructor(parts: SnapshotReceiverParts) {
    this.#parts = parts;
    this.#staging = new SnapshotStaging(parts.ledger);
  }

  get isReceiving(): boolean {
    return this.#incoming !== undefined;
  }

  get isReceivingWhole(): boolean {
    return this.#incoming?.isWhole === true;
  }

  /** Whether this is the snapshot currently being received. */
  isIncoming({ from, epoch, isWhole }: IncomingSnapshot): boolean {
    const incoming = this.#incoming;
    return incoming?.from === from && incoming.epoch === epoch && incoming.isWhole === isWhole;
  }

  onBegin(incoming: IncomingSnapshot): void {
    const { ledger, peers } = this.#parts;
    if (this.isReceiving || ledger.isInstalling || this.#isDiskFull) return;

    const peer = peers.get(incoming.from);
    if (peer?.isAwaited(incoming.epoch) !== true) return;

    this.#incoming = incoming;
    this.#staging.begin();
  }

  onChunk(incoming: IncomingSnapshot, chunk: Uint8Array, wallMs: number): void {
    const { ledger, effects } = this.#parts;
    if (!this.isIncoming(incoming) || ledger.isInstalling) return;
    if (this.#isDiskFull) {
      this.abandon(incoming);
      return;
    }

    try {
      const isComplete = this.#staging.add(chunk, highestPlausibleStamp(wallMs));
      if (isComplete) this.#commit(incoming);
    } catch (error) {
      if (!(error instanceof MalformedBytes)) throw error;
      this.abandon(incoming);
      effects.rejectPeer(incoming.from, error.message);
    }
  }

  /** Gives up a transfer, unless it is already complete and committed. */
  abandon(incoming: IncomingSnapshot): void {
    const { ledger, peers } = this.#parts;
    if (!this.isIncoming(incoming) || ledger.isInstalling) return;

    this.#incoming = undefined;
    this.#staging.discard();
    peers.get(incoming.from)?.receiving.noteGap();
  }

  /** A whole snapshot is too costly to give up for a silence. */
  onPeerSilent(address: string): void {
    if (!this.isReceivingWhole) this.onPeerDown(address);
  }

  onPeerDown(address: string): void {
    if (this.#incoming?.from === address) this.abandon(this.#incoming);
  }

  /** Makes the committed snapshot take effect. Returns its number of keys. */
  install(note: InstallNote): number {
    const { from } = must(this.#incoming, 'the snapshot that was committed');
    const keys = this.#staging.install(note);

    this.#incoming = undefined;
    this.#parts.effects.report({ type: 'snapshot-taken', from, keys });
    return keys;
  }

  /** A journal that is only busy takes a snapshot, which is sent no faster than the disk writes it. */
  get #isDiskFull(): boolean {
    return this.#parts.ledger.diskRefusal === 'full';
  }

  #commit(incoming: IncomingSnapshot): void {
    const { ledger, peers, newId } = this.#parts;
    if (incoming.isWhole) {
      const keepsInitialMembers = !areInitialMembersProvisional(ledger, peers);
      this.#staging.commitWhole({ mark: newId(), keepsInitialMembers });
    } else if (this.#staging.isPartialEnough) {
      this.#staging.commitPartial();
    } else {
      this.abandon(incoming);
      peers.get(incoming.from)?.receiving.askForWhole();
    }
  }
}
