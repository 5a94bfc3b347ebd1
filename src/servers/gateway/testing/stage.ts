import { once } from 'node:events';
import { createServer, type RequestListener, type Server } from 'node:http';
import { type AddressInfo, createServer as createRawServer, type Socket } from 'node:net';
import { onTestFinished } from 'vitest';
import {
  type RunningService,
  type StartOptions,
  startService,
} from '../../../application/service/index.ts';
import { RawConnection } from '../../../application/service/testing/index.ts';
import { nodeHost } from '../../../foundation/host/node/index.ts';
import type { GatewayConfig } from '../../../operations/topology/index.ts';
import { registryService } from '../../registry/service.ts';
import { fixedConfigSource } from '../config/index.ts';
import { type GatewayOptions, gatewayService } from '../service.ts';

/** Registers a cleanup. Cleanups run after the test, in reverse order. */
export function addCleanup(cleanup: () => unknown): void {
  onTestFinished(async () => {
    await cleanup();
  });
}

/** An instance of a service behind the gateway, on node:http. Returns its port. */
export async function startHttpUpstream(
  answer: RequestListener,
): Promise<{ port: number; server: Server }> {
  const server = createServer({ keepAliveTimeout: 60_000 }, answer).listen(0, '127.0.0.1');
  await once(server, 'listening');
  addCleanup(() => {
    server.closeAllConnections();
    server.close();
  });
  return { port: (server.address() as AddressInfo).port, server };
}

/** Starts a raw TCP instance, which can send arbitrary bytes. */
export async function startRawTcpUpstream(talk: (socket: Socket) => void): Promise<{ port: number }> {
  const sockets = new Set<Socket>();
  const server = createRawServer({ allowHalfOpen: true }, (socket) => {
    sockets.add(socket);
    socket.on('error', () => {});
    talk(socket);
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  addCleanup(() => {
    for (const socket of sockets) socket.destroy();
    server.close();
  });
  return { port: (server.address() as AddressInfo).port };
}

/** A gateway whose `/up` leads to the service at this port, and `/down` to no instance. */
export async function startGatewayForUpstreamPort(
  port: number,
  options: GatewayOptions & Partial<StartOptions> & Pick<GatewayConfig, 'defaults' | 'services'> = {},
): Promise<RunningService> {
  const routes = [
    { prefix: '/up', service: 'up' },
    { prefix: '/down', service: 'down' },
  ];
  const { defaults, services, checkEveryMs, ...startOptions } = options;
  const definition = {
    ...gatewayService(fixedConfigSource({ routes, defaults, services }), { checkEveryMs }),
    addresses: () => ({ up: `http://127.0.0.1:${port}`, down: 'http://127.0.0.1:1' }),
  };
  const service = await startService(definition, {
    host: nodeHost({ faultsAllowed: false }),
    env: { HOLDFAST_REGISTRY: 'none', LOG_LEVEL: 'silent' },
    ...startOptions,
  });
  addCleanup(() => service.drain(100));
  return service;
}

export async function connectRawClient(service: RunningService): Promise<RawConnection> {
  const connection = await RawConnection.open(service.port);
  addCleanup(() => connection.close());
  return connection;
}

/** Waits until the connection has received this text. */
export async function waitForTextOnConnection(connection: RawConnection, text: string): Promise<string> {
  while (!connection.unread.includes(text)) {
    if (connection.isEnded) throw new Error(`It ended after: ${JSON.stringify(connection.unread)}`);
    await once(connection.socket, 'data', { signal: AbortSignal.timeout(60_000) });
  }
  return connection.unread;
}

/** A registry that lists instances of this service at these ports, and nothing else. Returns its address. */
export async function startRegistryWithInstances(
  service: string,
  ports: readonly number[],
): Promise<string> {
  const registry = await startService(registryService({ warmingMs: 0 }), {
    host: nodeHost({ faultsAllowed: false }),
    env: { HOLDFAST_REGISTRY: 'none', LOG_LEVEL: 'silent' },
  });
  addCleanup(() => registry.drain(100));
  for (const [index, port] of ports.entries()) {
    const reply = await fetch(
      `${registry.address}/v1/services/${service}/instances/${service}-${index + 1}`,
      {
        method: 'PUT',
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify({
          incarnation: '1',
          host: '127.0.0.1',
          port,
          state: 'ready',
          leaseMs: 60_000,
        }),
      },
    );
    if (!reply.ok) throw new Error(`The registry answered ${reply.status}.`);
  }
  return registry.address;
}
