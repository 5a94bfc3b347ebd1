import { createServer, type Server, type Socket } from 'node:net';
import { listenOnPort } from '../../../application/service/index.ts';
import { ignore } from '../../../foundation/std/index.ts';
import { limits } from '../../limits.ts';
import type { ListenAddress } from './wire.ts';

/**
 * The port of `serve --watch`, which stays open while processes come and go. It reads nothing, and passes on
 * the socket itself, so the gateway sees the client's address and TLS as it does under `serve`.
 */
export class HeldPort {
  readonly #server: Server;
  /** The connections that no process has taken yet, each with the timer that closes it. */
  readonly #waiting = new Map<Socket, NodeJS.Timeout>();
  #take: ((socket: Socket) => void) | undefined;

  constructor() {
    const options = { pauseOnConnect: true, noDelay: true };
    this.#server = createServer(options, (socket) => this.#accept(socket)).on('error', ignore);
  }

  /** Resolves to the port's number. Throws `failed_precondition` if it cannot be opened. */
  listen(address: ListenAddress): Promise<number> {
    return listenOnPort(this.#server, { ...address, backlog: limits.reloadBacklog });
  }

  /** Makes new connections wait. */
  hold(): void {
    this.#take = undefined;
  }

  /** Passes the waiting connections, and all new ones, to `take`. */
  passTo(take: (socket: Socket) => void): void {
    this.#take = take;
    for (const [socket, timer] of this.#waiting) {
      clearTimeout(timer);
      take(socket);
    }
    this.#waiting.clear();
  }

  close(): void {
    this.#server.close();
    this.passTo((socket) => socket.destroy());
  }

  #accept(socket: Socket): void {
    socket.on('error', ignore);
    if (this.#take !== undefined) {
      this.#take(socket);
      return;
    }

    const giveUp = (): void => {
      this.#waiting.delete(socket);
      socket.destroy();
    };
    this.#waiting.set(socket, setTimeout(giveUp, limits.reloadWaitMaxMs));
  }
}
