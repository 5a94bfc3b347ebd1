import { limits } from '../../limits.ts';
import { dominatesVector, type VersionVector } from '../data/vector.ts';
import type { Ledger } from '../durable/ledger.ts';
import type { Effects } from '../effects.ts';
import type { SnapshotSource } from '../events.ts';
import type { Peer } from '../peers/peer.ts';
import type { Peers } from '../peers/peers.ts';
import { areInitialMembersProvisional } from './initial-members.ts';
import { SnapshotScan } from './scan.ts';

export interface SnapshotSenderParts {
  readonly ledger: Ledger;
  readonly peers: Peers;
  readonly effects: Effects;
}

/** Sends snapshots to peers that the log cannot serve, at most `limits.snapshotsMax` at a time. */
export class SnapshotSender {
  readonly #parts: SnapshotSenderParts;
  #scans = 0;

  constructor(parts: SnapshotSenderParts) {
    this.#parts = parts;
  }

  /** A peer needs the whole state if it lacks a record that is stable here, or pulls with an empty vector. */
  needsWhole(theirs: VersionVector): boolean {
    return theirs.size === 0 || !dominatesVector(theirs, this.#parts.ledger.state.claims.stable);
  }

  /** Sends a partial snapshot, with only the writes that the peer's vector lacks, if that is enough. */
  send(peer: Peer, epoch: number, theirs: VersionVector): void {
    peer.sending.endRecords();
    if (peer.sending.state === 'snapshot' || this.#scans >= limits.snapshotsMax) return;
    peer.sending.beginSnapshot();
    this.#scans++;

    const { ledger, peers, effects } = this.#parts;
    const isWhole = this.needsWhole(theirs);
    const scan = new SnapshotScan(ledger.state, {
      beyond: isWhole ? undefined : theirs,
      buffers: ledger.buffers,
      omitsInitialMembers: areInitialMembersProvisional(ledger, peers),
    });
    effects.push({ type: 'send-snapshot', to: peer.address, head: { epoch, isWhole }, scan });
  }

  /** Handles the end of a transfer, whether it has completed or failed. The peer may be gone by then. */
  onSent(address: string, scan: SnapshotSource): void {
    scan.close();
    this.#scans--;
    this.#parts.peers.get(address)?.sending.endSnapshot();
  }
}
