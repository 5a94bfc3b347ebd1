import type { Socket } from 'node:net';
import { abort } from '../../../foundation/tls/index.ts';
import { closeFrame, FrameFollower, restarting, webSocketFrame } from './frames.ts';

export interface TunnelOptions {
  readonly client: Socket;
  readonly instance: Socket;
  readonly isWebSocket: boolean;
  readonly ended: () => void;
}

/** Two connections that have become one, as for a WebSocket: bytes go through as they come, both ways. */
export class Tunnel {
  readonly #options: TunnelOptions;
  readonly #toClient: Way;
  readonly #toInstance: Way;
  #open = 2;

  constructor(options: TunnelOptions) {
    this.#options = options;
    const { client, instance, isWebSocket } = options;
    this.#toClient = new Way(instance, client, isWebSocket);
    this.#toInstance = new Way(client, instance, isWebSocket);
  }

  /** With what either side has said already. */
  begin(fromClient: Buffer | undefined, fromInstance: Buffer): void {
    const { client, instance, ended } = this.#options;
    if (fromClient !== undefined) this.#toInstance.pass(fromClient);
    if (fromInstance.length > 0) this.#toClient.pass(fromInstance);
    for (const [socket, other] of [
      [client, instance],
      [instance, client],
    ] as const) {
      socket.on('close', (isBroken) => {
        if (isBroken) abort(other);
        else other.destroySoon();
        this.#open -= 1;
        if (this.#open === 0) ended();
      });
    }
    this.#toClient.begin();
    this.#toInstance.begin();
  }

  /** Tells both sides of a WebSocket that the service restarts; anything else is cut off. */
  close(): void {
    if (!this.#options.isWebSocket) {
      this.destroy();
      return;
    }
    this.#toClient.close(closeFrame(restarting, false));
    this.#toInstance.close(closeFrame(restarting, true));
  }

  destroy(): void {
    this.#options.client.destroy();
    this.#options.instance.destroy();
  }
}

/** One direction of it. */
class Way {
  readonly #from: Socket;
  readonly #to: Socket;
  readonly #frames: FrameFollower | undefined;
  /** Closes this way, as soon as it fits in. */
  #last: Buffer | undefined;

  constructor(from: Socket, to: Socket, isWebSocket: boolean) {
    this.#from = from;
    this.#to = to;
    this.#frames = isWebSocket ? new FrameFollower(webSocketFrame) : undefined;
  }

  begin(): void {
    const from = this.#from;
    const to = this.#to;
    from.on('data', (bytes: Buffer) => this.pass(bytes));
    to.on('drain', () => from.resume());
    // One side may have said all it has to say while the other goes on.
    from.on('end', () => to.end());
    from.resume();
  }

  pass(bytes: Buffer): void {
    if (!this.#to.writable) return;
    const isLast = this.#last !== undefined;
    const length = this.#frames?.take(bytes, isLast);
    if (!this.#to.write(isLast ? bytes.subarray(0, length) : bytes)) this.#from.pause();
    this.#closeBetween();
  }

  /** `frame` goes behind the present one, and is the last. */
  close(frame: Buffer): void {
    this.#last = frame;
    this.#closeBetween();
  }

  #closeBetween(): void {
    if (this.#last !== undefined && this.#frames?.isBetween === true) this.#to.end(this.#last);
  }
}
