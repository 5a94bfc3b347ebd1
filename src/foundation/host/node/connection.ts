import type { Socket } from 'node:net';
import { resetSocket, socketConnectEventName } from '../../tls/index.ts';
import type { Clock } from '../clock.ts';
import type { Disturbance } from '../faults.ts';
import { Lane } from '../lane.ts';
import { limits } from '../limits.ts';
import type { Address, Connection, ConnectionHandlers } from '../network.ts';
import { networkFailure } from './failure.ts';

/**
 * One TCP connection. Unless a fault is injected, bytes bypass the two fault queues (`Lane`) and go straight
 * between the socket and the handlers.
 */
export class NodeConnection implements Connection {
  readonly remote: Address;
  readonly #socket: Socket;
  readonly #outward: Lane;
  readonly #inward: Lane;
  readonly #onClosed: (connection: NodeConnection) => void;
  #handlers: ConnectionHandlers | undefined;
  #error: Error | undefined;
  #opened: boolean;
  #reading = true;
  /** `write` has returned false, so `drained` must be called. */
  #owesDrained = false;
  #endedHere = false;
  #endedThere = false;
  #destroyed = false;
  #isSocketClosed = false;

  constructor(options: {
    readonly socket: Socket;
    readonly remote: Address;
    readonly accepted: boolean;
    readonly clock: Clock;
    readonly disturbance: (peer: Address) => Disturbance | undefined;
    readonly onClosed: (connection: NodeConnection) => void;
  }) {
    this.#socket = options.socket;
    this.remote = options.remote;
    this.#opened = options.accepted;
    this.#onClosed = options.onClosed;
    const disturbance = (): Disturbance | undefined => options.disturbance(this.remote);
    this.#outward = new Lane(options.clock, disturbance);
    this.#inward = new Lane(options.clock, disturbance);
  }

  /**
   * Starts delivering events. It is separate from the constructor because `accept` needs the connection
   * first.
   */
  attach(handlers: ConnectionHandlers): void {
    this.#handlers = handlers;
    const socket = this.#socket;
    socket.on(socketConnectEventName(socket), () => {
      this.#opened = true;
      this.#pass(0, () => handlers.opened?.());
    });
    socket.on('data', (buffer: Buffer) => {
      // Handlers get a plain Uint8Array, because a Buffer's `slice` does not copy as they would expect.
      const bytes = new Uint8Array(buffer.buffer, buffer.byteOffset, buffer.byteLength);
      this.#pass(bytes.byteLength, () => handlers.received(bytes));
      if (this.#inward.heldBytes > limits.connectionQueueBytesMax) socket.pause();
    });
    socket.on('end', () => {
      this.#endedThere = true;
      this.#pass(0, () => handlers.ended?.());
    });
    socket.on('drain', () => this.#checkDrained());
    socket.on('error', (error) => {
      this.#error = error;
    });
    socket.on('close', () => {
      this.#isSocketClosed = true;
      this.#pass(0, () => this.#close(), true);
    });
  }

  /** Connects now, or once the injected fault allows it. */
  open(): void {
    this.#send(0, () => this.#socket.connect({ host: this.remote.host, port: this.remote.port }));
  }

  /** Re-evaluates the injected faults after a change. */
  review(): void {
    this.#outward.review();
    this.#inward.review();
  }

  write(bytes: Uint8Array): boolean {
    if (this.#endedHere || this.#destroyed) return false;
    if (this.#outward.holds) {
      this.#outward.pass(bytes.byteLength, () => {
        this.#socket.write(bytes, () => this.#checkDrained());
      });
    } else {
      this.#socket.write(bytes);
    }
    const queuedBytes = this.#socket.writableLength + this.#outward.heldBytes;
    if (queuedBytes <= limits.connectionQueueBytesMax) return true;
    this.#owesDrained = true;
    return false;
  }

  setReading(reading: boolean): void {
    this.#reading = reading;
    this.#inward.stopped = !reading;
    if (reading) this.#resume();
    else this.#socket.pause();
  }

  end(): void {
    if (this.#endedHere || this.#destroyed) return;
    this.#endedHere = true;
    this.#send(0, () => this.#socket.end());
  }

  destroy(): void {
    if (this.#destroyed) return;
    this.#destroyed = true;
    this.#outward.clear();
    this.#inward.clear();

    if (this.#isSocketClosed) {
      // An injected fault was holding that event in the queue that has just been cleared.
      queueMicrotask(() => this.#close());
      return;
    }
    // The connection is reset, so that the peer does not mistake a truncated stream for a complete one.
    if (this.#opened && !this.#socket.destroyed) resetSocket(this.#socket);
    else this.#socket.destroy();
  }

  #send(sizeBytes: number, action: () => void): void {
    if (this.#outward.holds) this.#outward.pass(sizeBytes, action);
    else action();
  }

  #pass(sizeBytes: number, action: () => void, last = false): void {
    if (this.#destroyed && !last) return;
    if (this.#destroyed || !this.#inward.holds) {
      action();
      return;
    }
    this.#inward.pass(sizeBytes, () => {
      action();
      if (this.#reading) this.#resume();
    });
  }

  #resume(): void {
    if (this.#inward.heldBytes <= limits.connectionQueueBytesMax) this.#socket.resume();
  }

  #checkDrained(): void {
    if (!this.#owesDrained || this.#endedHere || this.#destroyed || this.#socket.destroyed) return;
    if (this.#socket.writableLength + this.#outward.heldBytes > 0) return;
    this.#owesDrained = false;
    this.#handlers?.drained?.();
  }

  #close(): void {
    const ownDoing = this.#destroyed;
    this.#destroyed = true;
    this.#outward.clear();
    this.#onClosed(this);
    if (ownDoing || (this.#error === undefined && this.#endedHere && this.#endedThere)) {
      this.#handlers?.closed();
    } else if (this.#error === undefined) {
      this.#handlers?.closed({ kind: 'reset', message: 'The connection broke off.' });
    } else {
      this.#handlers?.closed(networkFailure(this.#error, this.#opened ? 'reset' : 'unreachable'));
    }
  }
}
