import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import type { RequestTelemetry } from '../telemetry/requests.ts';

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
   * Closes each connection once it has been idle for `quietMs`, including those accepted until `noneComes`
   * resolves. Resolves when none is left.
   */
  close(quietMs: number, noneComes: Promise<void>): Promise<void>;
  /** Destroys the connections that carry an event stream or a WebSocket. */
  destroyStreams(): void;
  /** Destroys all remaining connections. */
  destroy(): void;
}

/** @internal The functions of a service's port that an `HttpFront` can use. */
export interface FrontPort {
  /** Hands a connection and the bytes of one request to the app, which responds and then closes it. */
  toApp(socket: Socket, bytes: Buffer): void;
  /** Closes a connection after its last response, without a reset that would destroy that response. */
  closeGently(socket: Socket): void;
  /** Records each request that the `HttpFront` served; undefined if telemetry is off. */
  readonly requests: RequestTelemetry | undefined;
}

/** @internal */
export type MakeFront = (port: FrontPort) => HttpFront;

/** Receives a WebSocket upgrade: the request, its socket, and the bytes after the headers. */
export type AcceptWebSocket = (request: IncomingMessage, socket: Duplex, head: Buffer) => void;

/** The part of Fastify's reply that a direct route may use. */
export interface DirectReply {
  code(status: number): this;
  /** `name` is in lower case. Neither it nor `value` is validated, so they must not come from a client. */
  header(name: string, value: string): this;
  send(body: string): unknown;
}

/** A route that is served without node:http and Fastify. The app must have the same route. */
export interface DirectRoute {
  readonly method: string;
  /** The route's path. Its only parameter must be the last segment, as in `/kvs/:key`. */
  readonly path: string;
  /** Must reply within a bounded time, or throw. */
  handle(
    request: {
      readonly params: Readonly<Record<string, string>>;
      readonly headers: IncomingHttpHeaders;
      readonly body: Buffer;
    },
    reply: DirectReply,
  ): void;
}

/**
 * The functions that routes which bypass node:http need from the listener, which tracks their connections.
 */
export interface FastPathConnectionHooks {
  isDraining(): boolean;
  isClosing(socket: Socket): boolean;
  requested(socket: Socket): void;
  /** Records that a response was sent. During a drain, this closes the connection. */
  responded(socket: Socket): void;
  /** Hands the connection to the Fastify app permanently, with the bytes of its next request. */
  toApp(socket: Socket, bytes: Buffer): void;
}
