import { assert } from '../../../../foundation/std/index.ts';
import { limits } from '../../limits.ts';
import type { Greeting, Verdict, VerdictMessage } from '../../messages.ts';
import { versionVectorEntryOf } from '../data/vector.ts';
import type { Ledger } from '../durable/ledger.ts';
import { PeerConnection } from './connection.ts';
import { PeerHandshake } from './handshake.ts';
import { PeerReceiving } from './receiving.ts';
import { PeerSending } from './sending.ts';

/**
 * What this replica knows of another, in four parts that each have their own states. The methods here are the
 * transitions that change several parts at once. The model is `tracker/progress.go` of etcd/raft.
 */
export class Peer {
  readonly address: string;
  readonly connection = new PeerConnection();
  readonly handshake = new PeerHandshake();
  readonly receiving = new PeerReceiving();
  readonly sending = new PeerSending();
  /** When each periodic warning about the peer was last reported. */
  readonly #reportedMs = new Map<string, number>();

  constructor(address: string) {
    this.address = address;
  }

  /** Whether there is a link, on which each side has accepted the other as a member. */
  get isOpen(): boolean {
    return this.connection.isUp && this.handshake.isOpen;
  }

  /** The time of the next pull. There is none unless the peer is open and live. */
  get pullAtMs(): number {
    const mayPull = this.connection.state === 'live' && this.handshake.isOpen;
    return mayPull ? this.receiving.pullDueMs : Number.POSITIVE_INFINITY;
  }

  /** Whether records or a snapshot of this epoch respond to the latest pull. */
  isAwaited(epoch: number): boolean {
    return this.isOpen && this.receiving.state === 'streaming' && epoch === this.receiving.epoch;
  }

  /** Handles a new link. Returns how long the peer had been silent. */
  onUp(nowMs: number): number {
    this.handshake.restart();
    this.receiving.cancelOwedAck();
    this.#stopBothFlows();
    return this.connection.becomeLive(nowMs);
  }

  onSilent(sinceMs: number): void {
    this.connection.becomeSilent(sinceMs);
    this.receiving.stop();
  }

  onDown(nowMs: number): void {
    this.connection.becomeDown(nowMs);
    this.#stopBothFlows();
  }

  onGreeting(greeting: Greeting | undefined, keepsVector: boolean): void {
    const isNewIncarnation = this.handshake.receiveGreeting(greeting, keepsVector);
    if (isNewIncarnation) {
      // The silence was a restart, and no cut. The peer may also have lost its disk.
      this.receiving.endHealing();
      this.sending.forgetAckReceived();
    }
    this.receiving.forgetAckSent();
    this.receiving.pullAtOnce();
  }

  /** Handles this replica's verdict on the peer. Returns whether it has changed. */
  onVerdictSent(verdict: Verdict): boolean {
    if (verdict === this.handshake.verdictSent) return false;

    this.handshake.sendVerdict(verdict);
    if (verdict === 'open') this.receiving.pullAtOnce();
    else this.#stopBothFlows();
    return true;
  }

  onVerdictReceived(message: VerdictMessage): void {
    if (this.handshake.verdictReceived?.verdict !== 'open') this.receiving.pullAtOnce();
    this.handshake.receiveVerdict(message);
  }

  /** A merge has replaced this replica's state, and the log from which the peer was served. */
  onOwnMerge(): void {
    this.receiving.stopAskingForWhole();
    this.#restartBothFlows();
  }

  /** This replica continues as a new node, of which the peer has said nothing yet. */
  onOwnRenewal(): void {
    this.sending.forgetAckReceived();
    this.handshake.forgetVerdictReceived();
    this.#restartBothFlows();
  }

  /** Whether to report the condition again. It persists until an operator intervenes. */
  isReportDue(what: 'fenced' | 'stamp-refused', nowMs: number): boolean {
    const isDue = nowMs >= (this.#reportedMs.get(what) ?? Number.NEGATIVE_INFINITY) + limits.warnEveryMs;
    if (isDue) this.#reportedMs.set(what, nowMs);
    return isDue;
  }

  assertInvariants(ledger: Ledger): void {
    const { connection, handshake, receiving, sending } = this;
    connection.assertInvariants();
    handshake.assertInvariants();
    sending.assertInvariants();

    const isAccepted = connection.isUp && handshake.verdictSent === 'open';
    if (sending.state === 'records') assert(isAccepted, 'records are sent only to an accepted peer');
    if (receiving.state === 'streaming') {
      assert(isAccepted, 'records are received only from an accepted peer');
      assert(connection.state === 'live', 'a silence ends the epoch');
    }

    assert(sending.ackReceived <= ledger.ownSequence, 'a peer acknowledges only what has been written');
    if (handshake.greeting !== undefined) {
      const applied = versionVectorEntryOf(ledger.state.applied, handshake.greeting.origin);
      assert(receiving.ackSent <= applied, 'only durable records are acknowledged');
    }
  }

  #stopBothFlows(): void {
    this.sending.endRecords();
    this.receiving.stop();
  }

  #restartBothFlows(): void {
    if (!this.connection.isUp) return;
    this.#stopBothFlows();
    this.receiving.pullAtOnce();
  }
}
