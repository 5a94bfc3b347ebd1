import { assert, type Core, must, unreachable } from '../../../foundation/std/index.ts';
import { decodeHello, encodeHello, type HelloMessage } from '../hello.ts';
import { decodeReasonText, encodeReasonText } from '../reason.ts';
import { connectionRefusalCodes, connectionRefusalReasonOf, type RefusalReason } from '../refusal.ts';
import { linkFrameTypes } from '../wire.ts';
import { isDuplicateConnectionArbiter } from './contest.ts';
import type {
  HandshakeRefusal,
  LinkHandshakeEffect,
  LinkHandshakeEvent,
  PeerIdentity,
} from './handshake-events.ts';
import { constantTimeEqualProofs, handshakeTranscript } from './transcript.ts';

export interface LinkHandshakeOptions {
  readonly role: 'dialler' | 'acceptor';
  readonly own: HelloMessage;
  /** The address that was dialled. */
  readonly expected?: string | undefined;
  /**
   * Computes the HMAC-SHA256 with each accepted cluster key, and the first result is sent as the proof. If
   * undefined, no proof is sent or required.
   */
  readonly mac?: ((bytes: Uint8Array) => Uint8Array[]) | undefined;
  /** Returns why a peer with this application data is refused, if it is. */
  readonly checkHello?: ((payload: Uint8Array) => string | undefined) | undefined;
  /** Returns why a peer that says it is this service is refused, if it is. */
  readonly checkService?: ((service: string) => string | undefined) | undefined;
  /** Returns the number of the last connection that this peer chose as the link (see contest.ts). */
  readonly seen: (address: string, session: string) => number;
}

/**
 * Authenticates both ends of a new connection with the cluster key, and negotiates the version. It is a
 * three-pass challenge-response (ISO/IEC 9798-4): each proof is an HMAC over both hellos, which hold fresh
 * nonces, addresses and versions, and over the prover's role, so it cannot be reflected or replayed.
 *
 *     dialler    hello ------->            acceptor
 *                      <------- hello, proof
 *                proof ------->
 *                adopt <------> adopt      sent by the arbiter
 *
 * Invariants: `candidate` and `settled` follow only a valid proof, unless neither side has a key; nothing
 * follows `settled` or `refused`. Confidentiality and integrity of later traffic need TLS below the link.
 */
export class LinkHandshake implements Core<LinkHandshakeEvent, LinkHandshakeEffect> {
  readonly #options: LinkHandshakeOptions;
  readonly #ownBytes: Uint8Array;
  #phase: 'new' | 'hello' | 'proof' | 'verdict' | 'adoption' | 'over' = 'new';
  #peerBytes: Uint8Array | undefined;
  #peer: PeerIdentity | undefined;
  #effects: LinkHandshakeEffect[] = [];

  constructor(options: LinkHandshakeOptions) {
    this.#options = options;
    this.#ownBytes = encodeHello(options.own);
  }

  get over(): boolean {
    return this.#phase === 'over';
  }

  step(event: LinkHandshakeEvent): readonly LinkHandshakeEffect[] {
    this.#effects = [];
    if (this.#phase === 'over') return this.#effects;
    switch (event.type) {
      case 'start':
        assert(this.#phase === 'new', 'a handshake starts once');
        this.#phase = 'hello';
        if (this.#options.role === 'dialler') this.#send(linkFrameTypes.hello, 0, this.#ownBytes);
        break;
      case 'frame':
        this.#frame(event);
        break;
      case 'adopt':
        assert(this.#phase === 'verdict', 'only a candidate is adopted');
        this.#send(linkFrameTypes.adopt, event.number);
        this.#settle(event.number);
        break;
      case 'refuse':
        this.#refuse(event.refusal.reason, event.refusal.why);
        break;
      default:
        unreachable(event);
    }
    return this.#effects;
  }

  #frame(event: Extract<LinkHandshakeEvent, { type: 'frame' }>): void {
    const { frame, payload } = event;
    if (frame === linkFrameTypes.refuse) this.#refusedThere(event.kind, payload);
    else if (frame === linkFrameTypes.hello && this.#phase === 'hello') this.#onHello(payload);
    else if (frame === linkFrameTypes.proof && this.#phase === 'proof') this.#check(event.id, payload);
    else if (frame === linkFrameTypes.adopt && this.#phase === 'adoption') this.#settle(event.id);
    else this.#refuse('malformed', `The peer sent a frame of type ${frame} in the middle of a handshake.`);
  }

  #onHello(payload: Uint8Array): void {
    const hello = decodeHello(payload);
    if (hello === undefined) {
      this.#refuse('malformed', 'The peer sent a hello that makes no sense.');
      return;
    }
    const version = Math.min(this.#options.own.versionMax, hello.versionMax);
    const fault = this.#faultOf(hello, version);
    if (fault !== undefined) {
      this.#refuse(fault.reason, fault.why);
      return;
    }
    const { address, session, service, streamWindowBytes } = hello;
    const proved = this.#options.mac !== undefined;
    this.#peerBytes = payload;
    this.#peer = { address, session, service, hello: hello.payload, version, proved, streamWindowBytes };
    this.#phase = 'proof';
    this.#effects.push({ type: 'introduced', address, session });
    if (this.#options.role === 'dialler') return;
    this.#send(linkFrameTypes.hello, 0, this.#ownBytes);
    this.#prove();
  }

  #faultOf(hello: HelloMessage, version: number): HandshakeRefusal | undefined {
    const { own, expected } = this.#options;
    if (hello.session === own.session) {
      return { reason: 'self', why: `The process at ${own.address} has reached itself.` };
    }
    if (hello.address === own.address) {
      const why = `Another process says that it is at ${own.address}, too: give each an address of its own.`;
      return { reason: 'wrong-address', why };
    }
    if (expected !== undefined && hello.address !== expected) {
      const why = `The process reached at ${expected} says that it is at ${hello.address}: dial it there.`;
      return { reason: 'wrong-address', why };
    }
    if (hello.keyed !== own.keyed) {
      const [open, closed] = own.keyed ? [hello.address, own.address] : [own.address, hello.address];
      const why = `${closed} has a cluster key and ${open} has none: start both with the same one.`;
      return { reason: own.keyed ? 'key-missing' : 'key-unexpected', why };
    }
    if (version < Math.max(own.versionMin, hello.versionMin)) {
      const why =
        `Versions ${hello.versionMin} to ${hello.versionMax} are spoken at ${hello.address}, ` +
        `${own.versionMin} to ${own.versionMax} at ${own.address}: upgrade the older one.`;
      return { reason: 'version', why };
    }
    return undefined;
  }

  #prove(): void {
    const { role } = this.#options;
    const peer = must(this.#peer, 'the peer whose hello was read');
    const seen = this.#options.seen(peer.address, peer.session);
    this.#send(linkFrameTypes.proof, seen, this.#proofsOf(role, seen)[0]);
  }

  #proofsOf(role: 'dialler' | 'acceptor', seen: number): Uint8Array[] {
    const { mac, role: ownRole } = this.#options;
    if (mac === undefined) return [new Uint8Array(0)];
    const peer = must(this.#peer, 'the peer whose hello was read');
    const peerBytes = must(this.#peerBytes, 'the hello of the peer');
    const [dialler, acceptor] =
      ownRole === 'dialler' ? [this.#ownBytes, peerBytes] : [peerBytes, this.#ownBytes];
    return mac(handshakeTranscript({ role, version: peer.version, seen, dialler, acceptor }));
  }

  #check(seen: number, proof: Uint8Array): void {
    const { role, own } = this.#options;
    const peer = must(this.#peer, 'the peer whose hello was read');
    const expected = this.#proofsOf(role === 'dialler' ? 'acceptor' : 'dialler', seen);
    if (!expected.some((each) => constantTimeEqualProofs(proof, each))) {
      const both = `${own.address} and ${peer.address}`;
      const why = `${both} have different cluster keys: start both with the same one.`;
      this.#refuse('key-wrong', why);
      return;
    }
    const { checkHello, checkService } = this.#options;
    const objection = (peer.service && checkService?.(peer.service)) ?? checkHello?.(peer.hello);
    if (objection !== undefined) {
      this.#refuse('unrelated', objection);
      return;
    }
    if (role === 'dialler') this.#prove();
    if (isDuplicateConnectionArbiter(own.address, peer.address)) {
      this.#phase = 'verdict';
      this.#effects.push({ type: 'candidate', peer, seen });
    } else this.#phase = 'adoption';
  }

  #settle(number: number): void {
    const peer = must(this.#peer, 'the peer that was proved');
    this.#phase = 'over';
    this.#effects.push({ type: 'settled', peer, number });
  }

  #refuse(reason: RefusalReason, why: string): void {
    this.#phase = 'over';
    const kind = connectionRefusalCodes[reason];
    this.#effects.push({
      type: 'send',
      frame: linkFrameTypes.refuse,
      kind,
      payload: encodeReasonText(why),
    });
    this.#effects.push({ type: 'refused', refusal: { reason, why }, there: false });
  }

  #refusedThere(code: number, payload: Uint8Array): void {
    this.#phase = 'over';
    const refusal = { reason: connectionRefusalReasonOf(code), why: decodeReasonText(payload) };
    this.#effects.push({ type: 'refused', refusal, there: true });
  }

  #send(frame: number, id: number, payload?: Uint8Array): void {
    this.#effects.push({ type: 'send', frame, id, ...(payload === undefined ? {} : { payload }) });
  }
}
