import type { Agent, ClientRequestArgs } from 'node:http';
import { dial } from './dial.ts';

/** Returns a keep-alive agent for `node:http` whose connections are made by `dial`. */
export function clusterHttpAgent(maxSockets = Number.POSITIVE_INFINITY): Agent {
  // node:http is not imported, because that evaluates every export and so loads Node's WebSocket and fetch
  // client.
  const { Agent } = process.getBuiltinModule('node:http');
  return Object.assign(new Agent({ keepAlive: true, maxSockets, timeout: connectionIdleMs }), {
    createConnection: ({ host, port }: ClientRequestArgs) =>
      dial({ host: String(host), port: Number(port) }, { noDelay: true, keepAlive: true }),
  });
}

/** Shorter than the idle timeout of common servers, so that the client closes first. */
export const connectionIdleMs = 4_000;
