import {
  encodeHandshakeMessage,
  encodeHandshakeVerdict,
  type PeerHandshakeMessage,
  replicaMessageKinds,
} from '../messages.ts';
import type { ReplicaEffect } from './events.ts';
import type { JournaledReplicaState } from './ledger.ts';
import type { PeerState } from './peer.ts';
import { buildHandshakeVerdict, decidePeerAdmission } from './peer-admission.ts';

export interface HandshakeOptions {
  readonly ledger: JournaledReplicaState;
  readonly emit: (effect: ReplicaEffect) => void;
  /** Whether this replica may still wait for its first copy. */
  readonly isBlank: () => boolean;
}

/** Exchanges handshake messages with peers, and tells each peer whether this replica accepts its records. */
export class PeerHandshake {
  readonly #ledger: JournaledReplicaState;
  readonly #emit: (effect: ReplicaEffect) => void;
  readonly #isBlank: () => boolean;

  constructor({ ledger, emit, isBlank }: HandshakeOptions) {
    this.#ledger = ledger;
    this.#emit = emit;
    this.#isBlank = isBlank;
  }

  greet(peer: PeerState): void {
    const { group, own, state } = this.#ledger;
    const { address, node, start, origin } = own;
    const greeting = { group, address, node, start, origin, applied: state.applied };
    this.#send(peer, replicaMessageKinds.greet, encodeHandshakeMessage(greeting));
  }

  /**
   * Handles a peer's handshake message. Returns true if it is the first from this incarnation of the peer.
   */
  onGreeting(peer: PeerState, greeting: PeerHandshakeMessage | undefined): boolean {
    if (greeting === undefined || greeting.address !== peer.address) {
      peer.greeting = undefined;
      peer.judgement = 'foreign';
      this.#announce(peer);
      return false;
    }
    const isNew = peer.lastOrigin !== greeting.origin;
    peer.lastOrigin = greeting.origin;
    const { applied, ...speaker } = greeting;
    peer.greeting = speaker;
    peer.offered = this.#isBlank() ? applied : undefined;
    this.judge(peer);
    return isNew;
  }

  /**
   * Decides again whether to accept a peer's records, because a membership change may have made it a member.
   */
  judge(peer: PeerState): void {
    if (!peer.isUp || peer.greeting === undefined) return;
    const before = peer.judgement;
    peer.judgement = decidePeerAdmission(this.#ledger, peer);
    this.#announce(peer);
    if (peer.judgement === before) return;
    const { address, judgement } = peer;
    this.#emit({ type: 'report', report: { type: 'peer-judged', peer: address, judgement } });
    if (judgement === 'open') {
      peer.pullAtOnce();
    } else {
      peer.outgoing = undefined;
      peer.stopTaking();
    }
  }

  #announce(peer: PeerState): void {
    const verdict = buildHandshakeVerdict(this.#ledger.state, peer);
    this.#send(peer, replicaMessageKinds.verdict, encodeHandshakeVerdict(verdict));
  }

  #send(peer: PeerState, kind: number, payload: Uint8Array): void {
    this.#emit({ type: 'send', to: peer.address, kind, payload });
  }
}
