import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { type AddressInfo, createServer as createTcpServer, type Server, type Socket } from 'node:net';
import type { Host } from '../../../foundation/host/index.ts';
import { nodeHost } from '../../../foundation/host/node/index.ts';
import { HoldfastError } from '../../../foundation/std/index.ts';
import type { Calls } from '../caller.ts';
import { createCalls } from '../calls.ts';
import { fixedDiscovery, type Instance } from '../discovery.ts';
import type { CallsEvent } from '../events.ts';
import type { UpstreamPolicy } from '../policy.ts';

export type TestRequestHandler = (request: IncomingMessage, response: ServerResponse) => void;

/** Echoes the body, and reports the rest of the request in headers. */
export const echoHandler: TestRequestHandler = (request, response) => {
  response.setHeader('x-method', request.method ?? '');
  response.setHeader('x-path', request.url ?? '');
  response.setHeader('x-heard', JSON.stringify(request.headers));
  request.pipe(response);
};

/** A test fixture of real servers and the clients that call them. `clear` stops them all. */
export class CallsFixture {
  readonly host: Host;
  readonly #cleanups: (() => unknown)[] = [];

  constructor(host: Host = nodeHost({ faultsAllowed: true })) {
    this.host = host;
  }

  later(cleanup: () => unknown): void {
    this.#cleanups.push(cleanup);
  }

  async clear(): Promise<void> {
    for (const cleanup of this.#cleanups.splice(0).reverse()) await cleanup();
  }

  /** The port of a server that responds with `handler`. */
  async http(handler: TestRequestHandler): Promise<number> {
    const server = createServer(handler);
    this.later(() => {
      server.closeAllConnections();
      server.close();
    });
    return listening(server);
  }

  /** Starts a TCP server that passes each connection to `onSocket`, and returns its port. */
  async raw(onSocket: (socket: Socket) => void): Promise<number> {
    const sockets = new Set<Socket>();
    const server = createTcpServer({ noDelay: true }, (socket) => {
      sockets.add(socket);
      socket.on('error', () => {});
      socket.once('close', () => sockets.delete(socket));
      onSocket(socket);
    });
    this.later(() => {
      for (const socket of sockets) socket.destroy();
      server.close();
    });
    return listening(server);
  }

  /** Returns a port with no listener. */
  async freePort(): Promise<number> {
    const server = createTcpServer();
    const port = await listening(server);
    server.close();
    await once(server, 'close');
    return port;
  }

  /** Returns a client for service `a`, whose instances `a-1`, `a-2` ... listen on these ports. */
  calls(ports: readonly number[], policy: UpstreamPolicy = {}): Calls & { events: CallsEvent[] } {
    const events: CallsEvent[] = [];
    const discovery = fixedDiscovery({ a: ports.map((port, index) => instanceOnPort(port, index + 1)) });
    const observe = (event: CallsEvent): unknown => events.push(event);
    const calls = createCalls({ host: this.host, discovery, observe, policies: { a: policy } });
    this.later(() => calls.close());
    return Object.assign(calls, { events });
  }
}

export const instanceOnPort = (port: number, index = 1): Instance => ({
  id: `a-${index}`,
  incarnation: 'i',
  host: '127.0.0.1',
  port,
  state: 'ready',
  weight: 1,
});

/** The HoldfastError that the promise is rejected with. */
export async function rejectionOf(promise: Promise<unknown>): Promise<HoldfastError> {
  const reason = await promise.then(
    (value) => new Error('there was an answer', { cause: value }),
    (error: unknown) => error,
  );
  if (reason instanceof HoldfastError) return reason;
  throw reason;
}

/** Resolves to the value of `count` once it has not changed for fifty consecutive checks. */
export async function untilCountIsStable(
  count: () => number,
  turn: () => Promise<unknown>,
): Promise<number> {
  let last = count();
  for (let unchanged = 0; unchanged < 50; unchanged++) {
    await turn();
    if (count() !== last) unchanged = 0;
    last = count();
  }
  return last;
}

async function listening(server: Server): Promise<number> {
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  return (server.address() as AddressInfo).port;
}
