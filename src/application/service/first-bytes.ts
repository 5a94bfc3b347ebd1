import type { Socket } from 'node:net';
import type { Timer } from '../../foundation/host/index.ts';
import type { ConnectionsOptions } from './connections.ts';
import { refusal } from './errors.ts';

export function startsWith(bytes: Buffer, start: Uint8Array): boolean {
  return bytes.subarray(0, start.length).equals(start);
}

/** Reads from a new connection until its protocol is known, for as long as a header may take. */
export class FirstBytes {
  readonly #socket: Socket;
  readonly #needsMore: (bytes: Buffer) => boolean;
  readonly #options: ConnectionsOptions;
  readonly #done: (bytes: Buffer | undefined) => void;
  readonly #timer: Timer;
  #bytes: Buffer | undefined;

  constructor(
    socket: Socket,
    needsMore: (bytes: Buffer) => boolean,
    options: ConnectionsOptions,
    done: (bytes: Buffer | undefined) => void,
  ) {
    this.#socket = socket;
    this.#needsMore = needsMore;
    this.#options = options;
    this.#done = done;
    this.#timer = options.clock.setTimer(options.limits.headersTimeoutMs, () => this.#tooSlow());
    socket.on('data', this.#onData);
    socket.on('end', this.#onEnd);
    socket.on('error', this.#onError);
    socket.on('close', this.#onClose);
  }

  readonly #onData = (chunk: Buffer): void => {
    const bytes = this.#bytes === undefined ? chunk : Buffer.concat([this.#bytes, chunk]);
    this.#bytes = bytes;
    if (this.#needsMore(bytes)) return;
    this.#socket.pause();
    this.#settle(bytes);
  };

  readonly #onEnd = (): void => {
    this.#socket.destroy();
  };

  // The peer reset the connection; `close` follows.
  readonly #onError = (): void => {};

  readonly #onClose = (): void => {
    this.#settle(undefined);
  };

  #tooSlow(): void {
    this.#settle(undefined);
    const { clientErrors } = this.#options;
    // A connection that sent nothing gets no response, because browsers open such connections in advance.
    if (this.#bytes === undefined) this.#socket.destroy();
    else clientErrors.refuse(this.#socket, refusal(408, 'The request did not arrive in time.'));
  }

  #settle(bytes: Buffer | undefined): void {
    this.#timer.cancel();
    this.#socket.off('data', this.#onData);
    this.#socket.off('end', this.#onEnd);
    this.#socket.off('error', this.#onError);
    this.#socket.off('close', this.#onClose);
    this.#done(bytes);
  }
}
