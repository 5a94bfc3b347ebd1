import type { Socket } from 'node:net';
import type { Clock, Timer } from '../../../foundation/host/index.ts';
import type { ServiceLimits } from '../limits.ts';
import type { MalformedRequestResponder } from './client-errors.ts';

const use = Symbol('use');

/** The request counters are stored on the socket, which avoids a map lookup. */
type UsedSocket = Socket & { [use]?: ConnectionRequestCounts };

/**
 * The request counters of one connection. Invariant: `responses` <= `last` <= `read` once `last` is set.
 * Later requests are not handled, because the client has been told that no response follows.
 */
export class ConnectionRequestCounts {
  /** The number of requests read so far. Requests are numbered from 1. */
  read = 0;
  responses = 0;
  /** The number of the request whose response has `Connection: close`. */
  last = Number.POSITIVE_INFINITY;
  quietSinceMs: number;
  /**
   * The socket's byte count when the connection became idle. If it has grown, a partial request has arrived
   * and the connection is not idle.
   */
  quietBytes = 0;
  /** Set for an HTTP/2 connection, which the HTTP/2 server closes by its own protocol. */
  isHttp2 = false;
  /** An `HttpFront` has handed the connection to the Fastify app for one request. */
  isLent = false;
  /** The response that is being sent is an event stream. */
  isStreaming = false;
  timer: Timer | undefined;

  constructor(acceptedAtMs: number) {
    this.quietSinceMs = acceptedAtMs;
  }
}

export interface ConnectionTrackerOptions {
  readonly clock: Clock;
  readonly limits: ServiceLimits;
  readonly clientErrors: MalformedRequestResponder;
}

/** Tracks the connections of a port and closes them during a drain, never with a request in flight. */
export class ConnectionTracker {
  readonly #options: ConnectionTrackerOptions;
  readonly #sockets = new Set<UsedSocket>();
  /** The total number of accepted connections. */
  accepted = 0;
  #empty: (() => void)[] = [];
  /** How long a connection must be idle before it is closed; undefined while the port is open. */
  #quietMs: number | undefined;

  constructor(options: ConnectionTrackerOptions) {
    this.#options = options;
  }

  add(socket: UsedSocket): void {
    const { clock } = this.#options;
    const mine = new ConnectionRequestCounts(clock.nowMs());
    socket[use] = mine;
    this.#sockets.add(socket);
    this.accepted += 1;
    socket.once('close', () => this.release(socket));
    if (this.#quietMs !== undefined) this.#closeWhenQuiet(socket, mine);
  }

  /** Stops tracking a socket that closed or was handed to another owner. */
  release(socket: UsedSocket): void {
    socket[use]?.timer?.cancel();
    this.#sockets.delete(socket);
    if (this.#sockets.size === 0) for (const done of this.#empty.splice(0)) done();
  }

  /** Marks an HTTP/2 connection, which ends its own write side when done and then waits for the peer. */
  isHttp2(socket: UsedSocket): void {
    const mine = socket[use];
    if (mine === undefined) return;
    mine.isHttp2 = true;
    mine.timer?.cancel();
    const { clock, limits } = this.#options;
    socket.once('finish', () => {
      mine.timer = clock.setTimer(limits.lingerMs, () => socket.destroy());
    });
  }

  isLent(socket: UsedSocket): void {
    const mine = socket[use];
    if (mine !== undefined) mine.isLent = true;
  }

  /** Counts a request that node:http does not read. */
  requested(socket: UsedSocket): void {
    const mine = socket[use];
    if (mine !== undefined) mine.read += 1;
  }

  useOf(socket: UsedSocket): ConnectionRequestCounts | undefined {
    return socket[use];
  }

  /** Records that an HTTP/1.1 response was handed to the kernel. */
  responded(socket: UsedSocket): void {
    const mine = socket[use];
    if (mine === undefined) return;
    mine.responses += 1;
    mine.isStreaming = false;
    if (mine.responses < mine.read) return;
    mine.quietBytes = socket.bytesRead;
    if (this.#quietMs === undefined) return;
    mine.quietSinceMs = this.#options.clock.nowMs();
    this.#closeWhenQuiet(socket, mine);
  }

  /** Starts measuring idle time from now, because a connection in use may be reused at any moment. */
  startDraining(): void {
    const nowMs = this.#options.clock.nowMs();
    for (const { [use]: mine } of this.#sockets) if (mine !== undefined) mine.quietSinceMs = nowMs;
  }

  /**
   * Closes each connection once it has been idle for `quietMs`. A request that arrives before then is served
   * with `Connection: close`.
   */
  closeQuiet(quietMs: number): void {
    this.#quietMs = quietMs;
    for (const socket of this.#sockets) {
      const mine = socket[use];
      if (mine !== undefined && mine.responses === mine.read) this.#closeWhenQuiet(socket, mine);
    }
  }

  /** Resolves when there is no connection. */
  whenEmpty(): Promise<void> {
    if (this.#sockets.size === 0) return Promise.resolve();
    return new Promise((resolve) => this.#empty.push(resolve));
  }

  destroyStreams(): void {
    for (const socket of this.#sockets) if (socket[use]?.isStreaming) socket.destroy();
  }

  destroy(): void {
    for (const socket of this.#sockets) socket.destroy();
  }

  #closeWhenQuiet(socket: UsedSocket, mine: ConnectionRequestCounts): void {
    if (mine.isHttp2 || mine.last < Number.POSITIVE_INFINITY) return;
    const { clock } = this.#options;
    const delayMs = Math.max(0, mine.quietSinceMs + (this.#quietMs ?? 0) - clock.nowMs());
    this.#after(delayMs, socket, mine);
  }

  #after(delayMs: number, socket: UsedSocket, mine: ConnectionRequestCounts): void {
    mine.timer?.cancel();
    // Input that arrived while this process was busy is read before the idle check.
    const look = (): void => void setImmediate(() => this.#closeIfQuiet(socket, mine));
    mine.timer = this.#options.clock.setTimer(delayMs, look);
  }

  #closeIfQuiet(socket: UsedSocket, mine: ConnectionRequestCounts): void {
    if (socket.destroyed || mine.isHttp2 || mine.responses < mine.read) return;
    if (socket.bytesRead === mine.quietBytes) {
      mine.last = mine.read;
      this.#options.clientErrors.closeGently(socket);
      return;
    }
    // A partial request, or the remaining body of a request that got an early response, may still arrive.
    mine.quietBytes = socket.bytesRead;
    this.#after(this.#options.limits.lingerMs, socket, mine);
  }
}
