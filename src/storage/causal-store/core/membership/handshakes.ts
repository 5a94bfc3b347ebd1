import {
  encodeGreeting,
  encodeVerdict,
  type Greeting,
  replicaMessageKinds,
  type Verdict,
} from '../../messages.ts';
import type { Ledger } from '../durable/ledger.ts';
import type { Effects } from '../effects.ts';
import type { Peer } from '../peers/peer.ts';
import type { Peers } from '../peers/peers.ts';
import type { FirstCopy } from './first-copy.ts';
import { decideVerdict, verdictMessageFor } from './verdict.ts';

export interface HandshakesParts {
  readonly ledger: Ledger;
  readonly peers: Peers;
  readonly effects: Effects;
  readonly firstCopy: FirstCopy;
}

/** Greets peers, and responds to their greetings with a verdict: whether it accepts them as members. */
export class Handshakes {
  readonly #parts: HandshakesParts;

  constructor(parts: HandshakesParts) {
    this.#parts = parts;
  }

  greet(peer: Peer): void {
    const { ledger, effects } = this.#parts;
    const { address, node, start, origin } = ledger.own;
    const greeting = { group: ledger.group, address, node, start, origin, applied: ledger.state.applied };
    effects.send(peer.address, replicaMessageKinds.greet, encodeGreeting(greeting));
  }

  /** Call it when this replica's identity or whole state has changed. A greeting makes a peer pull again. */
  greetAll(): void {
    for (const peer of this.#parts.peers) if (peer.connection.isUp) this.greet(peer);
  }

  /** `greeting` is undefined if it has another format version. */
  onGreeting(peer: Peer, greeting: Greeting | undefined): void {
    const usable = greeting?.address === peer.address ? greeting : undefined;
    peer.onGreeting(usable, this.#parts.firstCopy.isBlank);

    if (usable === undefined) this.#sendVerdict(peer, 'foreign');
    else this.#judge(peer);
  }

  /** Sends each peer a new verdict. Call it when the members may have changed. */
  judgeAll(): void {
    for (const peer of this.#parts.peers) this.#judge(peer);
  }

  #judge(peer: Peer): void {
    const { ledger, effects } = this.#parts;
    const { address, connection, handshake } = peer;
    if (!connection.isUp || handshake.greeting === undefined) return;

    const verdict = decideVerdict(ledger, address, handshake.greeting);
    const hasChanged = this.#sendVerdict(peer, verdict);
    if (hasChanged) effects.report({ type: 'peer-judged', peer: address, judgement: verdict });
  }

  /** Returns whether the verdict differs from the last one. */
  #sendVerdict(peer: Peer, verdict: Verdict): boolean {
    const { ledger, effects } = this.#parts;
    const message = verdictMessageFor(ledger.state, peer.address, verdict);
    effects.send(peer.address, replicaMessageKinds.verdict, encodeVerdict(message));
    return peer.onVerdictSent(verdict);
  }
}
