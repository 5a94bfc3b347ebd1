import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import type { FastifyInstance } from 'fastify';
import type { WebSocketServer } from 'ws';
import { keyCheck, type ServiceContext } from '../../application/service/index.ts';
import { MemorySocket } from '../../foundation/local-sockets/index.ts';
import { ignore } from '../../foundation/std/index.ts';
import {
  type HostedServiceList,
  hostedServicesPath,
  pipeSocketThroughTunnel,
  tunnelMessageBytesMax,
} from '../../operations/control/index.ts';
import type { ServiceDirectory } from './directory.ts';

const tunnelTarget = new RegExp(`^${hostedServicesPath}/([a-z0-9-]+)\\?caller=([a-z0-9-]+)$`);

/**
 * Lets holders of the cluster key (operators, and services that run separately) reach the services of this
 * process through its one port. Each connection is tunnelled over a WebSocket, which the routers of hosting
 * platforms forward.
 */
export function addTunnelEndpoint(
  app: FastifyInstance,
  context: ServiceContext,
  directory: ServiceDirectory,
): void {
  const { env, host, requireKey } = context;
  const hasKey = keyCheck(env.clusterKey);
  const since = new Date(host.clock.wallMs()).toISOString();
  let server: WebSocketServer | undefined;

  app.get(hostedServicesPath, { onRequest: requireKey }, (): HostedServiceList => {
    const services = directory.services.map(({ name, instance, state }) => ({ name, instance, state }));
    return { since, services };
  });

  const accept = async (request: IncomingMessage, socket: Duplex, head: Buffer): Promise<void> => {
    const [, service, caller] = tunnelTarget.exec(request.url ?? '') ?? [];
    if (!hasKey(request.headers)) return refuseUpgrade(socket, '401 Unauthorized');
    if (service === undefined || caller === undefined) return refuseUpgrade(socket, '404 Not Found');

    const ws = await import('ws');
    const [outer, inner] = MemorySocket.pair({ allowHalfOpen: true });
    try {
      directory.accept(caller, service, `${caller}:1`, inner);
    } catch {
      return refuseUpgrade(socket, '503 Service Unavailable');
    }

    socket.once('close', () => outer.readableFlowing === null && outer.destroy());
    server ??= new ws.WebSocketServer({
      noServer: true,
      clientTracking: false,
      maxPayload: tunnelMessageBytesMax,
    });
    server.handleUpgrade(request, socket, head, (tunnel) => pipeSocketThroughTunnel(tunnel, outer));
  };

  context.acceptWebSockets((request, socket, head) => {
    socket.on('error', ignore);
    accept(request, socket, head).catch(() => socket.destroy());
  });
}

export function refuseUpgrade(socket: Duplex, status: string): void {
  socket.end(`HTTP/1.1 ${status}\r\nconnection: close\r\ncontent-length: 0\r\n\r\n`, () =>
    socket.destroy(),
  );
}
