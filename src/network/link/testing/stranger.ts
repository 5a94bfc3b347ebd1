import type { Connection } from '../../../foundation/host/index.ts';
import { parseAddress } from '../address.ts';
import { OutgoingFrameBuffer } from '../outbox.ts';
import type { LinkTestPeer, TestHost } from './process.ts';

/** A raw connection that sends whatever a test specifies. */
export class RawBytesTestPeer {
  readonly heard: Uint8Array[] = [];
  closed = false;
  readonly #connection: Connection;

  constructor(host: TestHost, to: LinkTestPeer) {
    this.#connection = host.network.connect(parseAddress(to.address), {
      received: (bytes) => void this.heard.push(bytes),
      ended: () => this.#connection.end(),
      closed: () => {
        this.closed = true;
      },
    });
  }

  say(bytes: Uint8Array): void {
    this.#connection.write(bytes);
  }

  frame(type: number, kind = 0, id = 0, payload?: Uint8Array): void {
    const out = new OutgoingFrameBuffer();
    out.frame(type, kind, id, payload);
    const bytes = out.take();
    if (bytes !== undefined) this.say(bytes);
  }

  destroy(): void {
    this.#connection.destroy();
  }
}
