import type { Socket } from 'node:net';
import type { Agent, buildConnector } from 'undici';
import { isInProcessHost } from '../local-sockets/index.ts';
import { clusterTls } from './cluster.ts';
import { dial, socketConnectEventName } from './dial.ts';
import { limits } from './limits.ts';

/** Returns undici's `connect` option, backed by `dial`: an `http:` origin is a member of the cluster. */
export function clusterUndiciConnector(timeoutMs: number): buildConnector.connector {
  return ({ hostname, port, protocol }, callback) => {
    const isHttps = protocol === 'https:';
    const peer = { host: hostname, port: Number(port) || (isHttps ? 443 : 80), isHttps };
    const socket: Socket = dial(peer, { noDelay: true, keepAlive: true });
    const timer = setTimeout(
      () => socket.destroy(new Error(`no connection in ${timeoutMs} ms`)),
      timeoutMs,
    );
    let isSettled = false;
    socket.on('error', (error) => {
      clearTimeout(timer);
      if (!isSettled) callback(error, null);
      isSettled = true;
    });
    socket.once(socketConnectEventName(socket), () => {
      clearTimeout(timer);
      isSettled = true;
      callback(null, socket);
    });
  };
}

let agent: Agent | undefined;

/** `fetch` for an `http://` address of a member of the cluster. */
export async function fetchInCluster(url: string, init: RequestInit = {}): Promise<Response> {
  const needsDial = clusterTls() !== undefined || isInProcessHost(new URL(url).hostname);
  if (!needsDial) return fetch(url, init);

  const undici = await import('undici');
  agent ??= new undici.Agent({
    connect: clusterUndiciConnector(limits.handshakeTimeoutMs),
    allowH2: false,
  });
  return undici.fetch(url, { ...(init as object), dispatcher: agent }) as unknown as Response;
}
