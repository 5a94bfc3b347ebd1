import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { keyHeaders } from '../../foundation/cluster-key/index.ts';
import { describeError, HoldfastError, ignore } from '../../foundation/std/index.ts';
import { operatorIdentity } from '../../foundation/tls/index.ts';
import {
  askLocalServe,
  connectToLocalService,
  isLocalServeAddress,
  localServePaths,
} from './local-serve.ts';
import { type HostedServiceList, hostedServicesPath, openTunnel, type TunnelTarget } from './tunnel.ts';
import type { ProcessStatusRow } from './wire.ts';

const waitMs = 5_000;
const loopback = '127.0.0.1';

/** The forwarded port of each service, by its URL and name. They last as long as this process. */
const ports = new Map<string, Promise<number>>();

/**
 * Lists the services of a `holdfast serve`. Each gets a loopback port that leads to it, so that commands and
 * the console reach it like any other process. Rejects if that process does not respond or refuses the key.
 */
export async function forwardPortsToHostedServices(url: string, key: string): Promise<ProcessStatusRow[]> {
  const { since, services } = await listServices(url, key);

  const rows = services.map(async ({ name: service, instance, state }): Promise<ProcessStatusRow> => {
    const port = await forwardedPort({ url, key, service, caller: operatorIdentity });
    return {
      ...{ role: service === 'gateway' ? service : 'service', service, instance, pid: null },
      ...{ host: loopback, port, incarnation: since, state, zone: null, weight: null },
      ...{ restarts: 0, since, problem: null },
    };
  });
  return Promise.all(rows);
}

async function listServices(url: string, key: string): Promise<HostedServiceList> {
  if (isLocalServeAddress(url)) return askLocalServe(url, localServePaths.status);
  if (!/^https?:$/.test(URL.parse(url)?.protocol ?? '')) {
    throw new HoldfastError(
      'invalid_argument',
      'HOLDFAST_SERVE must be a URL such as https://shop.example.',
    );
  }
  const { origin } = new URL(url);
  const init = {
    headers: keyHeaders(key),
    redirect: 'error',
    signal: AbortSignal.timeout(waitMs),
  } as const;
  const response = await fetch(url.replace(/\/$/, '') + hostedServicesPath, init).catch((error: Error) => {
    throw new HoldfastError(
      'unavailable',
      `${origin} does not respond: ${describeError(error.cause ?? error)}`,
    );
  });
  if (response.ok) return (await response.json()) as HostedServiceList;

  if (response.status === 401) {
    const text = `${origin} refuses the key: give CLUSTER_KEY the same value here and for holdfast serve.`;
    throw new HoldfastError('unauthenticated', text);
  }
  throw new HoldfastError(
    'unavailable',
    `${origin} is not a holdfast serve: it responded ${response.status}.`,
  );
}

function forwardedPort(target: TunnelTarget): Promise<number> {
  const id = `${target.url} ${target.service}`;
  const port = ports.get(id) ?? forward(target);
  ports.set(id, port);
  return port;
}

async function forward(target: TunnelTarget): Promise<number> {
  const server = createServer({ allowHalfOpen: true, noDelay: true }, (socket) => {
    socket.on('error', ignore);
    const { url, service } = target;
    const opened = isLocalServeAddress(url)
      ? connectToLocalService(url, service, socket)
      : openTunnel(target, socket);
    opened.catch(() => socket.destroy());
  });

  await once(server.listen(0, loopback).unref(), 'listening');
  return (server.address() as AddressInfo).port;
}
