import { Readable } from 'node:stream';
import type { FastifyInstance } from 'fastify';
import { startEventStream } from '../../application/service/index.ts';
import { keyHeaders } from '../../foundation/cluster-key/index.ts';
import { HoldfastError } from '../../foundation/std/index.ts';
import { limits } from './limits.ts';

export interface TelemetryProxyOptions {
  /** Returns the collector's address, or undefined while no collector is running. */
  readonly collector: () => string | undefined;
  readonly clusterKey: string | undefined;
}

/**
 * The allowlist of collector queries that the browser may run. It is needed because this proxy adds the
 * cluster key, which would authorize any other request too.
 */
const allowedQuery = /^(logs|logs\/counts|traces|traces\/[0-9a-f]{32}|metrics|metrics\/[\w.]+)$/;

/** Returns the query string without the console's token, which the collector does not accept. */
function queryIn(url: string): string {
  const [, query = ''] = /\?(.*)$/.exec(url) ?? [];
  const parts = query.split('&').filter((part) => part !== '' && !part.startsWith('token='));
  return parts.length === 0 ? '' : `?${parts.join('&')}`;
}

/**
 * Proxies the browser's queries to the collector, adding the cluster key. Returns a function that ends the
 * proxied live tails.
 */
export function addTelemetryProxyRoutes(
  app: FastifyInstance,
  { collector, clusterKey }: TelemetryProxyOptions,
): () => void {
  const tails = new Set<AbortController>();
  const query = async (path: string, signal: AbortSignal): Promise<Response> => {
    const address = collector();
    if (address === undefined)
      throw new HoldfastError('unavailable', 'No collector runs: there are no logs and traces.');
    try {
      const headers = keyHeaders(clusterKey);
      return await fetch(`${address}/v1/${path}`, { headers, signal });
    } catch (cause) {
      throw new HoldfastError('unavailable', 'The collector does not respond.', { cause });
    }
  };

  app.get<{ Params: { '*': string } }>('/api/telemetry/*', async ({ params, url }, reply) => {
    const path = params['*'];
    if (!allowedQuery.test(path))
      throw new HoldfastError('not_found', `The collector is not queried for ${path}.`);
    const response = await query(path + queryIn(url), AbortSignal.timeout(limits.telemetryTimeoutMs));
    return reply
      .code(response.status)
      .type('application/json')
      .send(await response.text());
  });

  // HEAD is disabled, because a HEAD request for a stream would never end.
  app.get('/api/tail', { exposeHeadRoute: false }, async ({ url }, reply) => {
    const ending = new AbortController();
    tails.add(ending);
    // The listener is registered before any await, because `close` is not emitted again for a client that has
    // already disconnected.
    reply.raw.on('close', () => {
      tails.delete(ending);
      ending.abort();
    });
    const response = await query(`logs/tail${queryIn(url)}`, ending.signal);
    if (!response.ok || response.body === null)
      return reply
        .code(response.status)
        .type('application/json')
        .send(await response.text());
    const events = Readable.fromWeb(response.body as import('node:stream/web').ReadableStream);
    events.on('error', () => reply.raw.end());
    reply.hijack();
    // The headers tell the browser that the live tail has begun, so that it can query earlier lines without a
    // gap.
    startEventStream(reply.raw);
    events.pipe(reply.raw);
  });

  return () => {
    for (const ending of tails) ending.abort();
  };
}
