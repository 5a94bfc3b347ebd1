import { limits } from '../../limits.ts';
import { type JoinRequest, joinWithoutSnapshot } from '../../messages.ts';
import { highestPlausibleStamp } from '../data/clock.ts';
import { isLaterChange, type MemberVersion } from '../data/members.ts';
import type { MemberChange } from '../data/record.ts';
import type { Ledger } from '../durable/ledger.ts';
import type { Effects } from '../effects.ts';
import type { Peer } from '../peers/peer.ts';
import type { SnapshotSender } from '../snapshots/snapshot-sender.ts';
import { writeAdmission } from './member-records.ts';

export interface AdmissionParts {
  readonly ledger: Ledger;
  readonly effects: Effects;
  readonly snapshotSender: SnapshotSender;
}

/** Admits every replica that asks to join, unless its removal is the latest change of its address. */
export class Admission {
  readonly #parts: AdmissionParts;
  /** The node that this replica has last admitted at its own address. */
  #selfAdmitted: string | undefined;
  /** Peers of 0.8.0 or earlier that wait for a snapshot, by the sequence of the record that admits them. */
  readonly #awaitingSnapshot = new Map<number, { readonly peer: Peer; readonly epoch: number }>();

  constructor(parts: AdmissionParts) {
    this.#parts = parts;
  }

  /** The peer repeats a request that cannot be recorded now. */
  onJoinRequest(peer: Peer, { node, epoch, addedBy }: JoinRequest, wallMs: number): void {
    const { ledger, effects, snapshotSender } = this.#parts;
    const wantsSnapshot = epoch !== joinWithoutSnapshot;
    if (!this.#mayJoin(peer, addedBy, wallMs) || !ledger.takesRecords) return;
    if (wantsSnapshot && !snapshotSender.canSend(peer)) return;

    const { members } = ledger.state;
    if (!members.has(peer.address) && !members.hasRoomFor(peer.address)) {
      effects.report({ type: 'join-refused', peer: peer.address, membersMax: limits.membersMax });
      return;
    }

    writeAdmission(ledger, peer.address, node);
    if (wantsSnapshot) this.#awaitingSnapshot.set(ledger.ownSequence, { peer, epoch });
  }

  /** Handles a member change of this incarnation that is durable and applied. */
  onApplied({ sequence }: MemberChange): void {
    const waiting = this.#awaitingSnapshot.get(sequence);
    if (waiting === undefined) return;

    this.#awaitingSnapshot.delete(sequence);
    this.#parts.snapshotSender.send(waiting.peer, waiting.epoch, new Map());
  }

  /** A start ends a removal or a move that this disk knows of, and there may be no peer to record that. */
  admitSelfIfRemoved(): void {
    const { ledger } = this.#parts;
    const { address, node } = ledger.own;
    if (ledger.state.members.isRemoved(address)) writeAdmission(ledger, address, node);
  }

  /** Collection needs a node at every member's address, and a sole member has nobody to admit it. */
  admitSelfIfAlone(): void {
    const { ledger } = this.#parts;
    const { members, applied } = ledger.state;
    const { node, origin, address } = ledger.own;
    const isAdmitted = members.get(address)?.binding.node === node || this.#selfAdmitted === node;
    if (isAdmitted || !applied.has(origin) || !ledger.takesRecords) return;
    if (!members.has(address) || members.present().length > 1) return;

    this.#selfAdmitted = node;
    writeAdmission(ledger, address, node);
  }

  #mayJoin({ address, handshake }: Peer, addedBy: MemberVersion | undefined, wallMs: number): boolean {
    if (handshake.verdictSent === 'rejoin') return true;
    if (handshake.verdictSent !== 'fenced' || addedBy === undefined) return false;

    const removedBy = this.#parts.ledger.state.members.get(address)?.presence.by;
    return addedBy.stamp <= highestPlausibleStamp(wallMs) && isLaterChange(addedBy, removedBy);
  }
}
