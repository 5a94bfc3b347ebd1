import type * as http from 'node:http';
import { createServer as createTcpServer, type Server, type Socket } from 'node:net';
import { assert, must } from '../../../foundation/std/index.ts';
import { refusal } from '../errors.ts';
import type { AcceptWebSocket, FastPathConnectionHooks, HttpFront, MakeFront } from '../requests/front.ts';
import { hasOneHostHeader } from '../requests/target.ts';
import type { RequestTelemetry } from '../telemetry/requests.ts';
import { ConnectionTracker, type ConnectionTrackerOptions } from './connections.ts';
import { connectionAwareResponseClass } from './counted-responses.ts';
import { readUntilProtocolKnown, startsWithBytes } from './first-bytes.ts';
import { listenOnPort } from './open-port.ts';
import type { CustomProtocol } from './own-protocol.ts';
import { usePlainAddresses } from './plain-addresses.ts';
import type { ListenerTlsTerminator } from './port-tls.ts';

// An import would evaluate every export, and so load Node's own WebSocket and fetch client.
const { createServer } = process.getBuiltinModule('node:http');

/** The HTTP/2 preface with prior knowledge (RFC 9113, 3.4). No HTTP/1.1 request begins with it. */
const preface = Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n', 'latin1');
const prefaceLine = preface.subarray(0, 'PRI * HTTP/2.0\r\n'.length);

export interface PortListenerOptions extends ConnectionTrackerOptions {
  readonly onRequest: http.RequestListener;
  /** Takes HTTP/2 connections. Without it they are refused. */
  readonly http2: { accept(socket: Socket): void } | undefined;
  readonly isMisdirected?: ((headers: http.IncomingHttpHeaders) => boolean) | undefined;
  /** The request telemetry, for an `HttpFront` that serves the port. */
  readonly requests: RequestTelemetry | undefined;
  readonly tls?: ListenerTlsTerminator | undefined;
}

/**
 * One port for HTTP/1.1, HTTP/2 and custom protocols, each with or without TLS, distinguished by the first
 * bytes. The node:http server is the one that listens, so its own timeouts and bounds hold; each connection
 * is handed on once its first bytes are known, with these bytes put back.
 */
export class PortListener {
  readonly server: http.Server;
  readonly #options: PortListenerOptions;
  readonly #acceptHttp1: (socket: Socket) => void;
  readonly #connections: ConnectionTracker;
  #isDraining = false;
  #second: Server | undefined;
  readonly #ownProtocols: CustomProtocol[] = [];
  #front: HttpFront | undefined;
  #acceptDirect: ((socket: Socket, bytes: Buffer) => void) | undefined;
  #acceptWebSocket: AcceptWebSocket | undefined;
  /** Connections whose protocol is not known yet. */
  #undetectedCount = 0;
  #detectionWaiters: (() => void)[] = [];

  constructor(options: PortListenerOptions) {
    this.#options = options;
    const { limits, clientErrors, tls } = options;
    const connections = new ConnectionTracker(options);
    this.#connections = connections;
    const onRequest = tls?.guard(options.onRequest, clientErrors) ?? options.onRequest;
    this.server = createServer(
      {
        maxHeaderSize: limits.headBytesMax,
        headersTimeout: limits.headersTimeoutMs,
        requestTimeout: limits.requestTimeoutMs,
        connectionsCheckingInterval: limits.timeoutCheckMs,
        keepAliveTimeout: limits.keepAliveTimeoutMs,
        keepAlive: true,
        keepAliveInitialDelay: limits.tcpKeepAliveMs,
        // The Host header is checked by the service itself, which responds in its own error format.
        requireHostHeader: false,
        // An Upgrade to another protocol is ignored, not refused (RFC 9110, 7.8). A request without a valid
        // Host, or for another service, is not upgraded, so that normal request handling rejects it.
        shouldUpgradeCallback: (request) =>
          this.#acceptWebSocket !== undefined &&
          request.headers.upgrade?.toLowerCase() === 'websocket' &&
          hasOneHostHeader(request) &&
          options.isMisdirected?.(request.headers) !== true &&
          tls?.refusalOf(request) === undefined,
        ServerResponse: connectionAwareResponseClass(connections, options, () => this.#isDraining),
      },
      (request, response) => {
        const { read, responses, last } = connections.useOf(request.socket) ?? neverUsed;
        // Each pipelined request holds about a hundred times its size in memory until its response is read.
        if (read - responses > limits.pipelinedMax) request.socket.destroy();
        // After `Connection: close` the client may resend the request elsewhere, so it must not run here.
        else if (read <= last) onRequest(request, response);
      },
    );
    // `server.close` calls this method. It is disabled, because it would cut connections that have a request
    // in transit.
    this.server.closeIdleConnections = () => {};
    this.server.maxConnections = limits.connectionsMax;
    this.server.maxHeadersCount = limits.headersMax;
    this.server.on('connect', (_request, socket: Socket) => {
      clientErrors.refuse(socket, refusal(405, 'This service is not a proxy: it does not know CONNECT.'));
    });
    this.server.on('upgrade', (request, socket: Socket, head) => {
      // The WebSocket handler now owns the socket and closes it. A drain neither waits for it nor closes it.
      connections.release(socket);
      this.#acceptWebSocket?.(request, socket, head);
    });
    const accept = must(this.server.listeners('connection')[0], "node:http's connection listener");
    this.#acceptHttp1 = accept as (socket: Socket) => void;
    this.server.removeAllListeners('connection');
    this.server.on('connection', (socket: Socket) => this.#detectProtocol(socket, tls));
    tls?.observe(this.server);
  }

  /** Registers a custom protocol. Call it before the port opens, and at most once for each magic. */
  speak(protocol: CustomProtocol): void {
    assert(!this.speaks(protocol.magic), 'one protocol of its own is registered for a magic');
    this.#ownProtocols.push(protocol);
  }

  speaks(magic: Uint8Array): boolean {
    return this.#protocolOf(Buffer.from(magic)) !== undefined;
  }

  #protocolOf(firstBytes: Buffer): CustomProtocol | undefined {
    return this.#ownProtocols.find(({ magic }) => startsWithBytes(firstBytes, magic));
  }

  /** Registers the WebSocket handler. Call it at most once, before the port opens. */
  acceptWebSockets(accept: AcceptWebSocket): void {
    assert(this.#acceptWebSocket === undefined, 'one taker of WebSockets is registered');
    this.#acceptWebSocket = accept;
  }

  /**
   * Installs an `HttpFront`, which serves HTTP/1.1 instead of the app. Call it at most once, before the port
   * opens.
   */
  serveWith(make: MakeFront): void {
    assert(this.#front === undefined, 'one front serves a port');
    this.#front = make({
      toApp: (socket, bytes) => {
        this.#connections.add(socket);
        this.#connections.isLent(socket);
        this.#toApp(socket, bytes);
      },
      closeGently: (socket) => this.#options.clientErrors.closeGently(socket),
      requests: this.#options.requests,
    });
  }

  /**
   * Offers the HTTP/1.1 connections of cluster members to `accept` before the app. Call it before the port
   * opens.
   */
  serveDirectly(accept: (socket: Socket, bytes: Buffer, port: FastPathConnectionHooks) => void): void {
    const { clientErrors } = this.#options;
    const port: FastPathConnectionHooks = {
      isDraining: () => this.#isDraining,
      isClosing: (socket) => clientErrors.isClosing(socket),
      requested: (socket) => this.#connections.requested(socket),
      responded: (socket) => {
        this.#connections.responded(socket);
        if (this.#isDraining) clientErrors.closeGently(socket);
      },
      toApp: (socket, bytes) => this.#toApp(socket, bytes),
    };
    this.#acceptDirect = (socket, bytes) => accept(socket, bytes, port);
  }

  /** Opens the port, and returns its number. It throws as `listenOnPort` does. */
  async listen(
    address: { readonly host: string; readonly port: number; readonly reusePort: boolean },
    isAlsoOnLoopback: boolean,
  ): Promise<number> {
    const options = { ...address, backlog: this.#options.limits.acceptBacklog };
    const port = await listenOnPort(this.server, options);
    if (isAlsoOnLoopback) await listenOnPort(this.#secondServer(), { ...options, host: '127.0.0.1', port });
    return port;
  }

  /** Returns a server for a second address, whose connections are treated like the first one's. */
  #secondServer(): Server {
    const options = { allowHalfOpen: true, noDelay: true, keepAlive: true };
    this.#second = createTcpServer(options, (socket) => this.server.emit('connection', socket));
    this.#second.maxConnections = this.server.maxConnections;
    return this.#second.on('error', () => {});
  }

  get acceptsWebSockets(): boolean {
    return this.#acceptWebSocket !== undefined;
  }

  get hasFront(): boolean {
    return this.#front !== undefined;
  }

  /** The number of requests in flight at the `HttpFront`. */
  get inFlight(): number {
    return this.#front?.underWay ?? 0;
  }

  /** From now on every response has `Connection: close`. */
  startDraining(): void {
    this.#isDraining = true;
    this.#front?.startDraining();
    this.#connections.startDraining();
  }

  /**
   * Stops accepting, and closes each connection once it has been idle for `quietMs`. Resolves when none is
   * left. HTTP/2 connections are closed by their own server.
   */
  async close(quietMs: number): Promise<void> {
    await this.#acceptsCaughtUp();
    this.server.close();
    this.#second?.close();
    this.#connections.closeQuiet(quietMs);
    await Promise.all([
      this.#connections.whenEmpty(),
      this.#front?.close(quietMs, this.#whenAllDetected()),
    ]);
  }

  /** Resolves when every connection has sent enough bytes to identify its protocol, or has closed. */
  #whenAllDetected(): Promise<void> {
    if (this.#undetectedCount === 0) return Promise.resolve();
    return new Promise((resolve) => this.#detectionWaiters.push(resolve));
  }

  /** Cuts off the event streams that have not ended by themselves. */
  destroyStreams(): void {
    this.#front?.destroyStreams();
    this.#connections.destroyStreams();
  }

  /** Cuts off every connection that is left. */
  destroy(): void {
    this.#front?.destroy();
    this.#connections.destroy();
  }

  /**
   * Closing the port resets established connections that were not accepted yet, even if they carry a request.
   * That backlog is smallest right after an almost idle turn of the event loop.
   */
  async #acceptsCaughtUp(): Promise<void> {
    const { clock, limits } = this.#options;
    const backlogDeadlineMs = clock.nowMs() + limits.closeBacklogMs;
    let turns = 0;
    while (turns < limits.closeTurnsMax) {
      const { accepted } = this.#connections;
      const startedAtMs = clock.nowMs();
      await new Promise((resolve) => setImmediate(resolve));
      const wasIdle = clock.nowMs() - startedAtMs < limits.closeTurnMs;
      const hasAccepted = accepted !== this.#connections.accepted;
      if (wasIdle && !hasAccepted) return;

      // Node accepts one connection in each turn, so a long backlog needs more than `closeTurnsMax` turns.
      if (!hasAccepted || clock.nowMs() > backlogDeadlineMs) turns += 1;
    }
  }

  /** `tls` is undefined for a connection that is already decrypted. */
  #detectProtocol(socket: Socket, tls: ListenerTlsTerminator | undefined): void {
    usePlainAddresses(socket);
    this.#connections.add(socket);
    this.#undetectedCount += 1;
    const starts = [preface, ...this.#ownProtocols.map(({ magic }) => magic)];
    const needsMore = (bytes: Buffer): boolean =>
      tls?.needsMore(bytes) ||
      starts.some((start) => bytes.length < start.length && bytes.equals(start.subarray(0, bytes.length)));
    readUntilProtocolKnown(socket, needsMore, this.#options, (bytes) => {
      if (bytes !== undefined && tls?.isHello(bytes) && !this.#options.clientErrors.isClosing(socket)) {
        tls.accept(socket, bytes, (secure) => {
          if (secure !== undefined) this.#detectProtocol(secure, undefined);
          this.#connections.release(socket);
          this.#onDetected();
        });
        return;
      }
      if (bytes !== undefined) this.#dispatch(socket, bytes);
      this.#onDetected();
    });
  }

  #onDetected(): void {
    this.#undetectedCount -= 1;
    if (this.#undetectedCount === 0) for (const done of this.#detectionWaiters.splice(0)) done();
  }

  #dispatch(socket: Socket, bytes: Buffer): void {
    const { http2, clientErrors } = this.#options;
    if (clientErrors.isClosing(socket)) {
      socket.resume();
      return;
    }

    const access = this.#options.tls?.accessOf(socket) ?? 'member';
    if (access === 'probe') {
      this.#toApp(socket, bytes);
      return;
    }

    const own = access === 'member' ? this.#protocolOf(bytes) : undefined;
    if (own !== undefined) {
      // The custom protocol now owns the socket and closes it. A drain neither waits for it nor closes it.
      this.#connections.release(socket);
      socket.unshift(own.dropsMagic ? bytes.subarray(own.magic.length) : bytes);
      // The protocol's handler can still pause the socket, because no data arrives in this event-loop turn.
      socket.resume();
      own.take(socket);
      return;
    }

    if (startsWithBytes(bytes, preface)) {
      if (http2 === undefined) {
        clientErrors.refuse(socket, refusal(505, 'This service speaks HTTP/1.1 only.'));
        return;
      }
      this.#connections.isHttp2(socket);
      // Unlike node:http, node:http2 relies on this. Otherwise a disconnected client's calls keep running.
      socket.allowHalfOpen = false;
      socket.unshift(bytes);
      http2.accept(socket);
      return;
    }

    if (startsWithBytes(bytes, prefaceLine)) {
      clientErrors.refuse(socket, refusal(400, 'The HTTP/2 preface is malformed.'));
      return;
    }

    if (this.#front === undefined) {
      if (this.#acceptDirect !== undefined && access === 'member') this.#acceptDirect(socket, bytes);
      else this.#toApp(socket, bytes);
      return;
    }

    this.#connections.release(socket);
    this.#front.accept(socket, bytes);
  }

  #toApp(socket: Socket, bytes: Buffer): void {
    this.#options.clientErrors.noteFirstBytes(socket, bytes);
    socket.unshift(bytes);
    this.#acceptHttp1.call(this.server, socket);
    socket.resume();
  }
}

const neverUsed = { read: 0, responses: 0, last: 0 };
