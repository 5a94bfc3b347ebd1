import type { Socket } from 'node:net';
import type { FrontPort, HttpFront } from '../../application/service/index.ts';
import { alignedPeriodMs, type Clock, type Timer } from '../../foundation/host/index.ts';
import { newTraceId } from '../../network/calls/index.ts';
import type { HttpParseProblem } from '../../network/http1/index.ts';
import type { ActiveGatewayConfig } from './active-config.ts';
import { isGatewayOwnPath } from './config/index.ts';
import { ClientConnection, type ClientConnectionOwner } from './forward/client.ts';
import type { GatewayGeneratedResponse } from './forward/own-response.ts';
import { limits } from './limits.ts';
import { refusalResponseOf } from './refusals.ts';
import { RequestRouter } from './request-router.ts';

export interface GatewayHttpServerOptions {
  readonly activeConfig: ActiveGatewayConfig;
  readonly port: FrontPort;
  readonly idleTimeoutMs: number;
  readonly checkEveryMs?: number | undefined;
  readonly closesConnections?: boolean | undefined;
}

/** Manages the lifecycle of all client connections of the gateway. */
export class GatewayHttpServer implements HttpFront, ClientConnectionOwner {
  closesConnections: boolean;
  readonly idleSecondsMax: number;
  readonly #options: GatewayHttpServerOptions;
  readonly #clock: Clock;
  readonly #router: RequestRouter;
  readonly #clients = new Set<ClientConnection>();
  #timer: Timer | undefined;
  #closing: Timer | undefined;
  #empty: (() => void)[] = [];

  constructor(options: GatewayHttpServerOptions) {
    this.#options = options;
    this.closesConnections = options.closesConnections ?? false;
    this.idleSecondsMax = Math.ceil(options.idleTimeoutMs / 1_000);
    const { host } = options.activeConfig.options;
    this.#clock = host.clock;
    this.#router = new RequestRouter(options.activeConfig, options.port.requests);
    this.#check();
  }

  get underWay(): number {
    let count = 0;
    for (const client of this.#clients) if (client.isBusy) count += 1;
    return count;
  }

  accept(socket: Socket, bytes: Buffer): void {
    const client = new ClientConnection(this, socket);
    this.#clients.add(client);
    client.begin(bytes);
  }

  handle(client: ClientConnection): void {
    const { method, target } = client.reader;
    if (method === 'CONNECT' || method === 'TRACE') {
      client.refuse(this.refusal({ status: 405, message: `${method} is not possible here.` }));
    } else if (target === '*') {
      // Only OPTIONS can address the gateway as a whole (RFC 9110, 9.3.7).
      client.respond({ status: 204, body: undefined });
    } else if (isGatewayOwnPath(target)) {
      client.toApp();
    } else {
      this.#router.receive(client);
    }
  }

  refusal(problem: HttpParseProblem): GatewayGeneratedResponse {
    const { activeConfig, port } = this.#options;
    port.requests?.refused('', problem.status);
    return refusalResponseOf(problem, 'envelope', newTraceId(activeConfig.options.host.random));
  }

  toApp(socket: Socket, bytes: Buffer): void {
    this.#options.port.toApp(socket, bytes);
  }

  closeGently(socket: Socket): void {
    this.#options.port.closeGently(socket);
  }

  closed(client: ClientConnection): void {
    this.#clients.delete(client);
    if (this.#clients.size === 0) for (const done of this.#empty.splice(0)) done();
  }

  /**
   * With several workers, clients are told to close their connections only once all workers have stopped
   * listening (see `#closeQuiet`). Otherwise a client could reconnect to a worker that is closing, and the
   * kernel resets connections that the worker has not accepted.
   */
  startDraining(): void {
    if (this.#options.activeConfig.options.sharing.workers === 1) this.closesConnections = true;
  }

  async close(quietMs: number, noneComes: Promise<void>): Promise<void> {
    this.#closeQuiet(quietMs);
    for (const { tunnel } of this.#clients) tunnel?.close();
    await noneComes;
    if (this.#clients.size > 0) await new Promise<void>((resolve) => this.#empty.push(resolve));
    this.#stop();
  }

  destroyStreams(): void {
    for (const client of this.#clients) if (client.isStreaming) client.destroy();
  }

  destroy(): void {
    for (const client of this.#clients) client.destroy();
    this.#stop();
  }

  #stop(): void {
    this.#timer?.cancel();
    this.#closing?.cancel();
    this.#options.activeConfig.options.pool.close();
  }

  /**
   * Closes only the connections that have no request in flight and receive no bytes for `quietMs`, so that a
   * request in transit is still served.
   */
  #closeQuiet(quietMs: number): void {
    const seen = new Map([...this.#clients].map((client) => [client, client.socket.bytesRead]));
    this.#closing = this.#clock.setTimer(quietMs, () => {
      this.closesConnections = true;
      // Pending input is read before the connections are checked, in case the event loop was blocked.
      setImmediate(() => {
        for (const [client, bytesRead] of seen) {
          if (!client.isBusy && client.socket.bytesRead === bytesRead) client.close();
        }
      });
      this.#closeQuiet(quietMs);
    });
  }

  #check(): void {
    const periodMs = alignedPeriodMs(this.#clock, this.#options.checkEveryMs ?? limits.checkEveryMs);
    this.#timer = this.#clock.setTimer(periodMs, () => {
      for (const client of this.#clients) client.check();
      this.#options.activeConfig.options.pool.sweep();
      this.#check();
    });
  }
}
