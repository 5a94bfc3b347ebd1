import { limits } from '../limits.ts';
import type { ReplicaEffect } from './events.ts';
import type { JournaledReplicaState } from './ledger.ts';
import type { PeerState } from './peer.ts';
import { IncrementalSnapshotScan } from './scan.ts';
import { dominatesVector, type VersionVector } from './vector.ts';

export interface SnapshotSenderOptions {
  readonly ledger: JournaledReplicaState;
  readonly emit: (effect: ReplicaEffect) => void;
  /** Whether the configured member list must not spread. */
  readonly isListProvisional: () => boolean;
}

/** Sends snapshots to peers that the log cannot serve, at most `limits.snapshotsMax` at a time. */
export class SnapshotSender {
  readonly #options: SnapshotSenderOptions;
  #scans = 0;

  constructor(options: SnapshotSenderOptions) {
    this.#options = options;
  }

  /** A peer needs the whole state if it lacks a record that is stable here, or pulls with an empty vector. */
  needsWhole(theirs: VersionVector): boolean {
    return theirs.size === 0 || !dominatesVector(theirs, this.#options.ledger.state.claims.stable);
  }

  canSend(peer: PeerState): boolean {
    return !peer.isSentSnapshot && this.#scans < limits.snapshotsMax;
  }

  /** Sends only the writes that the peer's vector lacks, if that is enough for it. */
  send(peer: PeerState, epoch: number, theirs: VersionVector): void {
    peer.outgoing = undefined;
    if (!this.canSend(peer)) return;
    peer.isSentSnapshot = true;
    this.#scans++;

    const { ledger, emit, isListProvisional } = this.#options;
    const isWhole = this.needsWhole(theirs);
    const scan = new IncrementalSnapshotScan(ledger.state, {
      beyond: isWhole ? undefined : theirs,
      buffers: ledger.buffers,
      omitsList: isListProvisional(),
    });
    emit({ type: 'send-snapshot', to: peer.address, head: { epoch, isWhole }, scan });
  }

  /** Handles the end of a transfer, whether it has completed or failed. The peer may be gone by then. */
  onSent(peer: PeerState | undefined, scan: IncrementalSnapshotScan): void {
    scan.close();
    this.#scans--;
    if (peer !== undefined) peer.isSentSnapshot = false;
  }
}
