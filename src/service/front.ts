import type { IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import type { RequestTelemetry } from './telemetry/requests.ts';

/**
 * Serves HTTP/1.1 from the raw connections of a service's port, instead of the app. It is meant for proxies
 * such as a gateway. The app still serves the platform's endpoints. @internal
 */
export interface HttpFront {
  /** Requests in flight. */
  readonly underWay: number;
  /** Takes a connection that is paused, and the first bytes that were read from it. */
  accept(socket: Socket, bytes: Buffer): void;
  /** From now on every response closes its connection. */
  startDraining(): void;
  /**
   * Closes each connection once it has been quiet for `quietMs`, also those that are still accepted until
   * `noneComes`. Resolves when there is none left.
   */
  close(quietMs: number, noneComes: Promise<void>): Promise<void>;
  /** Cuts off what is left. */
  destroy(): void;
}

/** @internal What a front may leave to the port it serves. */
export interface FrontPort {
  /** Hands a connection and the bytes of one request to the app, which responds and then closes it. */
  toApp(socket: Socket, bytes: Buffer): void;
  /** Closes a connection after its last response, without a reset that would destroy that response. */
  closeGently(socket: Socket): void;
  /** Records each request that the front served; undefined if telemetry is off. */
  readonly requests: RequestTelemetry | undefined;
}

/** @internal */
export type MakeFront = (port: FrontPort) => HttpFront;

/** Receives a WebSocket upgrade: the request, its socket, and the bytes after the headers. */
export type AcceptWebSocket = (request: IncomingMessage, socket: Duplex, head: Buffer) => void;
