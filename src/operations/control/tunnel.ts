/** How a service inside a `holdfast serve` is reached from outside: each connection is one WebSocket. */
import { once } from 'node:events';
import type { Duplex } from 'node:stream';
import type { WebSocket } from 'ws';
import { keyHeaders } from '../../foundation/cluster-key/index.ts';
import { ignore } from '../../foundation/std/index.ts';
import type { InstanceState } from '../../network/calls/index.ts';

/** GET lists the services, and a WebSocket to `<path>/<service>?caller=<name>` connects to one. */
export const hostedServicesPath = '/_holdfast/services';

/** The largest message. A larger write is split. */
export const tunnelMessageBytesMax = 1024 * 1024;

const handshakeTimeoutMs = 5_000;

export interface HostedServiceList {
  /** When the process started, in ISO 8601. */
  readonly since: string;
  readonly services: readonly {
    readonly name: string;
    readonly instance: string;
    readonly state: InstanceState;
  }[];
}

type TunnelEnd = Duplex & { resetAndDestroy(): void };

export interface TunnelTarget {
  /** The base URL of the process. */
  readonly url: string;
  readonly key: string;
  readonly service: string;
  readonly caller: string;
}

/** Connects `socket` to a service. If it rejects, no byte of the socket has been sent. */
export async function openTunnel(
  { url, key, service, caller }: TunnelTarget,
  socket: TunnelEnd,
): Promise<void> {
  const { WebSocket } = await import('ws');
  const tunnel = new WebSocket(
    `${url.replace(/\/$/, '')}${hostedServicesPath}/${service}?caller=${caller}`,
    {
      headers: { ...keyHeaders(key) },
      handshakeTimeout: handshakeTimeoutMs,
      maxPayload: tunnelMessageBytesMax,
      perMessageDeflate: false,
    },
  );
  tunnel.on('error', ignore);

  await once(tunnel, 'open').catch((cause: Error) => {
    const why = cause.message.endsWith(': 401') ? 'it has another CLUSTER_KEY, or none' : cause.message;
    throw new Error(`${service} cannot be reached at ${new URL(url).origin}: ${why}`);
  });
  pipeSocketThroughTunnel(tunnel, socket);
}

/** Passes bytes both ways, with backpressure. An abrupt close on one side is passed on as an abrupt close. */
export function pipeSocketThroughTunnel(tunnel: WebSocket, socket: TunnelEnd): void {
  socket.on('error', () => tunnel.terminate());
  socket.on('end', () => tunnel.close());
  socket.on('close', () => tunnel.close());
  socket.on('drain', () => tunnel.resume());
  socket.on('data', (bytes: Buffer) => {
    socket.pause();
    for (let start = 0; start < bytes.length; start += tunnelMessageBytesMax) {
      const isLast = start + tunnelMessageBytesMax >= bytes.length;
      tunnel.send(
        bytes.subarray(start, start + tunnelMessageBytesMax),
        isLast ? () => socket.resume() : undefined,
      );
    }
  });

  tunnel.on('error', ignore);
  tunnel.on('message', (bytes: Buffer) => {
    if (socket.writable && !socket.write(bytes)) tunnel.pause();
  });
  tunnel.on('close', (code) => {
    const wasCutOff = code === 1006;
    if (wasCutOff && !socket.destroyed) socket.resetAndDestroy();
    else socket.end(() => socket.destroy());
  });
  if (socket.destroyed) tunnel.close();
}
