import { must } from '../../../../foundation/std/index.ts';
import { limits } from '../../limits.ts';
import { encodeJoinRequest, replicaMessageKinds, type VerdictMessage } from '../../messages.ts';
import type { Ledger } from '../durable/ledger.ts';
import type { Effects } from '../effects.ts';
import type { Peer } from '../peers/peer.ts';
import type { Peers } from '../peers/peers.ts';
import { describeExclusion } from './exclusion.ts';
import type { OwnRemoval } from './own-removal.ts';

export interface JoiningParts {
  readonly ledger: Ledger;
  readonly peers: Peers;
  readonly effects: Effects;
  readonly ownRemoval: OwnRemoval;
}

/**
 * Asks every peer that does not know this replica's node at its address to admit it. Two replicas may ask
 * each other, so nobody has to know which of them is the stale one.
 */
export class Joining {
  readonly #parts: JoiningParts;
  /** When to report that no peer admits this replica. Undefined while that is not so. */
  #stallReportAtMs: number | undefined;

  constructor(parts: JoiningParts) {
    this.#parts = parts;
  }

  onVerdict(peer: Peer, message: VerdictMessage, nowMs: number): void {
    const { effects, ownRemoval } = this.#parts;
    peer.onVerdictReceived(message);
    ownRemoval.onVerdict(peer, message);

    const isRemoved = ownRemoval.verdictOf(peer) === 'fenced';
    if (isRemoved && peer.isReportDue('fenced', nowMs))
      effects.report({ type: 'fenced', by: peer.address });
  }

  askIfDue(nowMs: number): void {
    for (const peer of this.#parts.peers) {
      if (this.#needsJoin(peer) && peer.handshake.isJoinDue(nowMs)) this.#ask(peer, nowMs);
    }
    this.#reportStall(nowMs);
  }

  #needsJoin(peer: Peer): boolean {
    const { verdictSent } = peer.handshake;
    const isWelcome = verdictSent === 'open' || verdictSent === 'rejoin';
    return peer.connection.isUp && isWelcome && this.#parts.ownRemoval.verdictOf(peer) === 'rejoin';
  }

  #ask({ address, handshake, receiving }: Peer, nowMs: number): void {
    const { ledger, effects, ownRemoval } = this.#parts;
    const { verdict } = must(handshake.verdictReceived, 'the verdict that asks for a join');

    // A replica that has agreed on nothing with anyone takes a whole snapshot, which brings the members.
    if (ledger.state.claims.stable.size === 0) receiving.askForWhole();

    // Only a peer that knows of a removal needs the field.
    const addedBy = verdict === 'fenced' ? ownRemoval.addedBy : undefined;
    const request = { node: ledger.own.node, addedBy };
    handshake.sendJoin(nowMs);
    effects.report({ type: 'rejoining', through: address, because: verdict });
    effects.send(address, replicaMessageKinds.join, encodeJoinRequest(request));
  }

  #reportStall(nowMs: number): void {
    const { peers, effects, ownRemoval } = this.#parts;
    const problem = describeExclusion(peers, ownRemoval);
    if (problem === undefined) {
      this.#stallReportAtMs = undefined;
      return;
    }

    this.#stallReportAtMs ??= nowMs + limits.stalledMs;
    if (nowMs < this.#stallReportAtMs) return;
    this.#stallReportAtMs = nowMs + limits.warnEveryMs;
    effects.report({ type: 'stalled', problem });
  }
}
