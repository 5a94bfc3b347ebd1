import type { Socket } from 'node:net';
import { resetSocket } from '../../../foundation/tls/index.ts';
import {
  FrameBoundaryTracker,
  readWebSocketPayloadLength,
  webSocketCloseFrame,
  webSocketRestartCloseCode,
} from './frames.ts';

export interface UpgradeTunnelOptions {
  readonly client: Socket;
  readonly instance: Socket;
  readonly isWebSocket: boolean;
  readonly ended: () => void;
}

/** Joins two connections after an upgrade, such as to WebSocket, and streams bytes both ways. */
export class UpgradeTunnel {
  readonly #options: UpgradeTunnelOptions;
  readonly #toClient: Way;
  readonly #toInstance: Way;
  #open = 2;

  constructor(options: UpgradeTunnelOptions) {
    this.#options = options;
    const { client, instance, isWebSocket } = options;
    this.#toClient = new Way(instance, client, isWebSocket);
    this.#toInstance = new Way(client, instance, isWebSocket);
  }

  /** Starts the tunnel with the bytes that each side has already sent. */
  begin(fromClient: Buffer | undefined, fromInstance: Buffer): void {
    const { client, instance, ended } = this.#options;
    if (fromClient !== undefined) this.#toInstance.pass(fromClient);
    if (fromInstance.length > 0) this.#toClient.pass(fromInstance);
    for (const [socket, other] of [
      [client, instance],
      [instance, client],
    ] as const) {
      socket.on('close', (isBroken) => {
        if (isBroken) resetSocket(other);
        else other.destroySoon();
        this.#open -= 1;
        if (this.#open === 0) ended();
      });
    }
    this.#toClient.begin();
    this.#toInstance.begin();
  }

  /**
   * Closes the tunnel. Both sides of a WebSocket get a close frame, by default "Service Restart", and any
   * other protocol is simply disconnected.
   */
  close(code: number = webSocketRestartCloseCode): void {
    if (!this.#options.isWebSocket) {
      this.destroy();
      return;
    }
    this.#toClient.close(webSocketCloseFrame(code, false));
    this.#toInstance.close(webSocketCloseFrame(code, true));
  }

  destroy(): void {
    this.#options.client.destroy();
    this.#options.instance.destroy();
  }
}

/** One direction of a tunnel. */
class Way {
  readonly #from: Socket;
  readonly #to: Socket;
  readonly #frames: FrameBoundaryTracker | undefined;
  /** The close frame to send at the next frame boundary. */
  #last: Buffer | undefined;

  constructor(from: Socket, to: Socket, isWebSocket: boolean) {
    this.#from = from;
    this.#to = to;
    this.#frames = isWebSocket ? new FrameBoundaryTracker(readWebSocketPayloadLength) : undefined;
  }

  begin(): void {
    const from = this.#from;
    const to = this.#to;
    from.on('data', (bytes: Buffer) => this.pass(bytes));
    to.on('drain', () => from.resume());
    // One side may half-close while the other keeps sending.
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

  /** Sends `frame` after the current frame, and nothing after it. */
  close(frame: Buffer): void {
    this.#last = frame;
    this.#closeBetween();
  }

  #closeBetween(): void {
    if (this.#last !== undefined && this.#frames?.isBetween === true) this.#to.end(this.#last);
  }
}
