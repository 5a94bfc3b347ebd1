import { limits } from '../../limits.ts';
import type { JoinRequest } from '../../messages.ts';
import { highestPlausibleStamp } from '../data/clock.ts';
import { isLaterChange, type MemberVersion } from '../data/members.ts';
import type { Ledger } from '../durable/ledger.ts';
import type { Effects } from '../effects.ts';
import type { Peer } from '../peers/peer.ts';
import { writeAdmission } from './member-records.ts';

export interface AdmissionParts {
  readonly ledger: Ledger;
  readonly effects: Effects;
}

/** Admits every replica that asks to join, unless its removal is the latest change of its address. */
export class Admission {
  readonly #parts: AdmissionParts;
  /** The node that this replica has last admitted at its own address. */
  #selfAdmitted: string | undefined;

  constructor(parts: AdmissionParts) {
    this.#parts = parts;
  }

  /** The peer repeats a request that cannot be recorded now. */
  onJoinRequest(peer: Peer, { node, addedBy }: JoinRequest, wallMs: number): void {
    const { ledger, effects } = this.#parts;
    if (!this.#mayJoin(peer, addedBy, wallMs) || !ledger.takesRecords) return;

    const { members } = ledger.state;
    if (!members.has(peer.address) && !members.hasRoomFor(peer.address)) {
      effects.report({ type: 'join-refused', peer: peer.address, membersMax: limits.membersMax });
      return;
    }

    writeAdmission(ledger, peer.address, node);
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
