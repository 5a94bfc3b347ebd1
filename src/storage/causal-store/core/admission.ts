import { MalformedBytes, must } from '../../../foundation/std/index.ts';
import { limits } from '../limits.ts';
import {
  encodeReplicaJoinRequest,
  type HandshakeVerdictMessage,
  type ReplicaJoinRequest,
  replicaMessageKinds,
} from '../messages.ts';
import type { IncomingSnapshot, ReplicaEffect } from './events.ts';
import type { PeerReplication } from './exchange.ts';
import { describeExclusion } from './exclusion.ts';
import { joiningNodeId } from './joining-node.ts';
import { highestPlausibleTimestamp, type JournaledReplicaState } from './ledger.ts';
import { isMemberExplicitlyBound } from './members.ts';
import type { RejoiningReplicaIdentity } from './notes.ts';
import type { PeerState } from './peer.ts';
import {
  hasLostAcknowledgedRecords,
  hasMissedOwnViewChange,
  isInSeparateGroup,
  isMembershipOneSided,
  isPeerKnownStale,
  isReportedStaleBy,
  mustReplicaRejoinCluster,
} from './peer-admission.ts';
import type { MemberChange } from './record.ts';

export interface ReplicaRejoinerOptions {
  readonly ledger: JournaledReplicaState;
  readonly exchange: PeerReplication;
  readonly newId: () => string;
  readonly emit: (effect: ReplicaEffect) => void;
  /** Whether the replica at this address is trusted: it is a member, or was configured at start-up. */
  readonly isTrusted: (address: string) => boolean;
  /** Writes a record that makes a node a member. */
  readonly letIn: (address: string, node: string) => void;
}

/** A pending join request of this replica. */
interface Joining {
  readonly from: string;
  readonly epoch: number;
  readonly node: string;
  readonly startedAtMs: number;
  /** Whether the request before this one timed out. */
  readonly isRetry: boolean;
}

/**
 * Receives snapshots, and rejoins a replica that is no longer a member: it requests that a peer admit a new
 * node at its address, and the peer records that for all members and sends its whole state.
 */
export class ReplicaRejoiner {
  readonly #options: ReplicaRejoinerOptions;
  #joining: Joining | undefined;
  #incoming: IncomingSnapshot | undefined;
  #epochs = 0;
  #lastAsked: string | undefined;
  /** The last time at which this replica could exchange records with any peer. */
  #lastOpenMs = 0;
  /** When to report that no peer admits this replica. Undefined while that is not so. */
  #stallReportAtMs: number | undefined;
  /** The peers that will get a snapshot, keyed by the sequence of the record that admits them. */
  readonly #admitted = new Map<number, { readonly peer: PeerState; readonly epoch: number }>();
  /** A received snapshot cannot be stored. A journal that is merely busy does not count as full. */
  isDiskFull = false;

  constructor(options: ReplicaRejoinerOptions) {
    this.#options = options;
  }

  get isJoining(): boolean {
    return this.#joining !== undefined;
  }

  started(nowMs: number): void {
    this.#lastOpenMs = nowMs;
  }

  onVerdict(peer: PeerState, verdict: HandshakeVerdictMessage, nowMs: number): void {
    const { judgement } = verdict;
    peer.isGreetedAgain = false;
    if (judgement === 'fenced' && peer.isReportDue('fenced', nowMs))
      this.#report({ type: 'fenced', by: peer.address });
    this.join(nowMs);
  }

  /** Sends a join request to a peer that demands one, and tries the next such peer after a timeout. */
  join(nowMs: number): void {
    const { ledger, exchange, newId, emit, isTrusted } = this.#options;
    if (exchange.hasOpen) this.#lastOpenMs = nowMs;
    this.#repeatOutdatedHandshakes();
    this.#trackSeparation(nowMs);
    this.#reportStall(nowMs);
    if (this.#incoming !== undefined || this.isDiskFull) return;
    if (this.#joining !== undefined && nowMs - this.#joining.startedAtMs < limits.joinMs) return;

    const isRetry = this.#joining !== undefined;
    this.#joining = undefined;
    for (const peer of this.#inTurn()) {
      const { isUp, verdict, address: from } = peer;
      if (!isUp || verdict === undefined || !isTrusted(from)) continue;
      if (!this.#mustJoinThrough(peer, verdict, nowMs)) continue;

      const epoch = ++this.#epochs;
      const node = joiningNodeId(ledger.own.origin, newId());
      this.#lastAsked = from;
      this.#joining = { from, epoch, node, startedAtMs: nowMs, isRetry };
      this.#report({ type: 'rejoining', through: from, because: verdict.judgement });
      emit({
        type: 'send',
        to: from,
        kind: replicaMessageKinds.join,
        payload: encodeReplicaJoinRequest({ epoch, node }),
      });
      return;
    }
  }

  /** Tells each peer that refuses this replica for a lost record once the replica does have that record. */
  #repeatOutdatedHandshakes(): void {
    const { ledger, exchange } = this.#options;
    for (const peer of exchange.peers) {
      const { isUp, isGreetedAgain, verdict } = peer;
      if (!isUp || isGreetedAgain || verdict?.judgement !== 'restored') continue;
      if (hasLostAcknowledgedRecords(ledger.state, verdict)) continue;

      peer.isGreetedAgain = true;
      exchange.greet(peer);
    }
  }

  #mustJoinThrough(peer: PeerState, verdict: HandshakeVerdictMessage, nowMs: number): boolean {
    const { state, own } = this.#options.ledger;
    const { address, judgement, separateSinceMs = nowMs } = peer;

    // Being alone suggests that this replica is the stale one, unless there is a sign that the peer is.
    const isPeerBehind = judgement !== 'open' && hasMissedOwnViewChange(state, peer);
    const aloneMs = isPeerBehind || isPeerKnownStale(state, peer) ? 0 : nowMs - this.#lastOpenMs;
    const isPeerCopying =
      peer.admittedOrigin !== undefined && peer.admittedOrigin === peer.greeting?.origin;
    const isOutdated =
      !isPeerCopying && aloneMs > limits.outdatedMs && isMembershipOneSided(judgement, verdict);
    const isLost = aloneMs > limits.lostMs;
    const isSeparated = nowMs - separateSinceMs > limits.separatedMs;

    return isOutdated || isSeparated || mustReplicaRejoinCluster(state, own, address, verdict, isLost);
  }

  #reportStall(nowMs: number): void {
    const problem = describeExclusion(this.#options.exchange);
    if (problem === undefined) {
      this.#stallReportAtMs = undefined;
      return;
    }

    this.#stallReportAtMs ??= nowMs + limits.stalledMs;
    if (nowMs < this.#stallReportAtMs) return;
    this.#stallReportAtMs = nowMs + limits.warnEveryMs;
    this.#report({ type: 'stalled', problem });
  }

  /** Times how long each peer has seemed to be in a separate group. A snapshot in transit may end that. */
  #trackSeparation(nowMs: number): void {
    const { ledger, exchange } = this.#options;
    for (const peer of exchange.peers) {
      const isHeard = peer.isUp && peer.silentSinceMs === undefined;
      const isSeparate = isHeard && isInSeparateGroup(ledger.state, ledger.own, peer);
      if (isSeparate && this.#incoming === undefined) peer.separateSinceMs ??= nowMs;
      else peer.separateSinceMs = undefined;
    }
  }

  /** All peers in round-robin order, starting after the one that got the last request. */
  #inTurn(): PeerState[] {
    const peers = [...this.#options.exchange.peers];
    const next = peers.findIndex(({ address }) => address === this.#lastAsked) + 1;
    return [...peers.slice(next), ...peers.slice(0, next)];
  }

  /**
   * Handles a peer's join request. A replica cannot admit the peer if the other replicas say that it is
   * stale itself, if it is about to catch up by snapshot, or if it cannot send its whole state now; the peer
   * then retries. If this replica joined while the peer was offline, it readmits that peer, which does not
   * know this replica yet.
   */
  onJoin(peer: PeerState, { node, epoch }: ReplicaJoinRequest): void {
    const { ledger, exchange, letIn } = this.#options;
    if (ledger.isPublishing || this.isDiskFull || !exchange.canSendSnapshot(peer)) return;
    if ([...exchange.peers].some((other) => isReportedStaleBy(ledger.state, other))) return;
    if (this.#joining !== undefined && !this.#winsTieBreak(peer)) return;
    const { members } = ledger.state;
    const own = members.get(ledger.own.address);
    if (own?.presence.present !== true || (peer.judgement === 'open' && !isMemberExplicitlyBound(own)))
      return;
    if (!members.has(peer.address) && !members.hasRoomFor(peer.address)) {
      this.#report({ type: 'join-refused', peer: peer.address, membersMax: limits.membersMax });
      return;
    }
    this.#joining = undefined;
    peer.admittedOrigin = peer.greeting?.origin;
    letIn(peer.address, node);
    this.#admitted.set(ledger.ownSequence, { peer, epoch });
  }

  /**
   * If all replicas request to join and none admits, the one with the lowest incarnation admits the others.
   * It may be unable to, so a replica whose request has timed out admits them too.
   */
  #winsTieBreak({ greeting }: PeerState): boolean {
    if (this.#incoming !== undefined) return false;
    return this.#joining?.isRetry === true || (greeting?.origin ?? '') > this.#options.ledger.own.origin;
  }

  /** Handles a local membership record that has become durable. */
  applied({ sequence }: MemberChange): void {
    const admitted = this.#admitted.get(sequence);
    if (admitted === undefined) return;
    this.#admitted.delete(sequence);
    this.#options.exchange.sendWhole(admitted.peer, admitted.epoch);
  }

  /**
   * Handles a broken link to a peer. Requests that were sent on it are void, and a joining replica has not
   * pulled any new records.
   */
  onCut(address: string | undefined): void {
    const incoming = this.#incoming;
    if (incoming === undefined || incoming.isWhole) return;
    if (address === undefined || address === incoming.from) this.lost(incoming);
  }

  onPeerDown(address: string): void {
    if (this.#incoming?.from === address) this.lost(this.#incoming);
    else if (this.#joining?.from === address) this.#joining = undefined;
  }

  begins(incoming: IncomingSnapshot): void {
    const { ledger } = this.#options;
    if (this.#incoming !== undefined || ledger.isPublishing || this.isDiskFull) return;
    if (!this.#isWanted(incoming)) return;
    this.#incoming = incoming;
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
      if (!isComplete) return;

      if (incoming.isWhole && this.#wasRemovedWhileCopying()) this.lost(incoming);
      else ledger.publish(this.#rejoining(incoming, wallMs));
    } catch (error) {
      if (!(error instanceof MalformedBytes)) throw error;
      this.lost(incoming);
      exchange.garbage(incoming.from, error.message);
    }
  }

  /** Handles a broken transfer. The staged chunks are left in place, and nothing refers to them. */
  lost(incoming: IncomingSnapshot): void {
    const { ledger, exchange } = this.#options;
    if (!this.isIncoming(incoming) || ledger.isPublishing) return;
    this.#incoming = undefined;
    ledger.abandonStage();
    if (this.#joining?.from === incoming.from) this.#joining = undefined;
    const peer = exchange.peer(incoming.from);
    if (peer !== undefined) peer.hasDropped = true;
  }

  /** Called once a received snapshot has been installed as the new state. */
  published(keys: number, hasRejoined: boolean, nowMs: number): void {
    if (this.#incoming !== undefined)
      this.#report({ type: 'snapshot-taken', from: this.#incoming.from, keys });
    this.#incoming = undefined;
    if (!hasRejoined) return;

    // The peers have yet to judge the new node, so the time spent copying does not count as time alone.
    this.#lastOpenMs = nowMs;
    this.#joining = undefined;
    this.#admitted.clear();
    for (const peer of this.#options.exchange.peers) peer.separateSinceMs = undefined;
  }

  /** Whether the snapshot is the response to the last request to its sender. */
  #isWanted({ from, epoch, isWhole }: IncomingSnapshot): boolean {
    if (isWhole) return this.#joining?.from === from && this.#joining.epoch === epoch;
    const peer = this.#options.exchange.peer(from);
    return peer?.isTaken === true && peer.epoch === epoch;
  }

  /** Whether this is the snapshot currently being received. */
  isIncoming({ from, epoch, isWhole }: IncomingSnapshot): boolean {
    const incoming = this.#incoming;
    return incoming?.from === from && incoming.epoch === epoch && incoming.isWhole === isWhole;
  }

  /** Whether the received snapshot has a removal of this incarnation, which a new identity would escape. */
  #wasRemovedWhileCopying(): boolean {
    const { staged, own } = this.#options.ledger;
    const member = staged.header?.members.find(({ address }) => address === own.address);
    return member?.presence.present === false && member.binding.node === own.origin;
  }

  /** The identity that this replica takes with the snapshot, or undefined if it keeps its own. */
  #rejoining({ isWhole }: IncomingSnapshot, wallMs: number): RejoiningReplicaIdentity | undefined {
    if (!isWhole) return undefined;
    const { ledger, newId } = this.#options;
    const { address } = ledger.own;
    const { node } = must(this.#joining, 'a replica that takes a whole snapshot has requested to join');
    const leaves = this.#formerAddress();
    return { node, start: 1, origin: newId(), address, stamp: ledger.nextStamp(wallMs), leaves };
  }

  /**
   * Returns this replica's former address, if the other replicas still expect its disk there because they
   * never learnt of the move. Undefined if a replica responds at that address: this disk is then a copy of
   * that replica's disk.
   */
  #formerAddress(): string | undefined {
    const { ledger, exchange } = this.#options;
    const { node, address } = ledger.own;
    const known = ledger.staged.header?.members ?? [];
    const left = known.find((member) => member.binding.node === node && member.address !== address);
    if (left === undefined || !left.presence.present) return undefined;
    return exchange.peer(left.address)?.isUp === true ? undefined : left.address;
  }

  #report(report: Extract<ReplicaEffect, { type: 'report' }>['report']): void {
    this.#options.emit({ type: 'report', report });
  }
}
