import type { Connection } from '../../../foundation/host/index.ts';
import { parseAddress } from '../address.ts';
import { LinkHandshake } from '../core/handshake.ts';
import type { LinkHandshakeEvent } from '../core/handshake-events.ts';
import { FrameReader } from '../frame-reader.ts';
import { nonceBytes } from '../hello.ts';
import { OutgoingFrameBuffer } from '../outbox.ts';
import type { RefusalReason } from '../refusal.ts';
import { magic } from '../wire.ts';
import type { LinkTestPeer, TestHost } from './process.ts';

export interface ReceivedFrame {
  readonly type: number;
  readonly kind: number;
  readonly id: number;
  readonly payload: Uint8Array;
}

/** A peer without a key that completes a valid handshake and then sends whatever a test specifies. */
export class MisbehavingPeer {
  readonly frames: ReceivedFrame[] = [];
  settled = false;
  refused: RefusalReason | undefined;
  closed = false;
  readonly #connection: Connection;
  readonly #handshake: LinkHandshake;
  readonly #reader = new FrameReader(4 * 1024 * 1024);

  /**
   * `address` decides which side chooses the connection. `seen` is the number of the last chosen connection
   * that this peer claims to know.
   */
  constructor(host: TestHost, to: LinkTestPeer, address: string, seen = 0) {
    this.#handshake = new LinkHandshake({
      role: 'dialler',
      own: {
        versionMin: 3,
        versionMax: 3,
        keyed: false,
        nonce: host.random.bytes(nonceBytes),
        streamWindowBytes: 1000,
        address,
        session: `session of ${address}`,
        payload: new Uint8Array(0),
      },
      seen: () => seen,
    });
    this.#connection = host.network.connect(parseAddress(to.address), {
      opened: () => {
        this.say(magic);
        this.#step({ type: 'start' });
      },
      received: (bytes) => void this.#reader.push(bytes, this),
      ended: () => this.#connection.end(),
      closed: () => {
        this.closed = true;
      },
    });
  }

  say(bytes: Uint8Array): void {
    this.#connection.write(bytes);
  }

  /** Pauses or resumes reading. */
  setReading(reading: boolean): void {
    this.#connection.setReading(reading);
  }

  send(type: number, kind = 0, id = 0, payload?: Uint8Array): void {
    const out = new OutgoingFrameBuffer();
    out.frame(type, kind, id, payload);
    for (let bytes = out.take(); bytes !== undefined; bytes = out.take()) this.say(bytes);
  }

  frame(type: number, kind: number, id: number, payload: Uint8Array): void {
    if (this.settled) this.frames.push({ type, kind, id, payload });
    else this.#step({ type: 'frame', frame: type, kind, id, payload });
  }

  #step(event: LinkHandshakeEvent): void {
    for (const effect of this.#handshake.step(event)) {
      if (effect.type === 'send') this.send(effect.frame, effect.kind, effect.id, effect.payload);
      else if (effect.type === 'candidate') this.#step({ type: 'adopt', number: 1 });
      else if (effect.type === 'settled') this.settled = true;
      else if (effect.type === 'refused') this.refused = effect.refusal.reason;
    }
  }
}
