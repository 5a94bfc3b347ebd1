import { keyHeader } from '../../../foundation/std/index.ts';
import type { RequestOptions } from '../caller.ts';
import type { LinkRequestOptions } from './exchange.ts';

const idempotencyKeyHeader = 'idempotency-key';

/** Returns undefined for a request that names no route, or that has something which a link does not carry. */
export function linkOptionsOfRoutedRequest(options: RequestOptions): LinkRequestOptions | undefined {
  const { route, headers = {}, body, responseBytesMax, signal } = options;
  if (route === undefined || body !== undefined || responseBytesMax !== undefined) return undefined;

  // The link's handshake has proved the cluster key.
  const isCarried = (name: string): boolean => name === keyHeader || name === idempotencyKeyHeader;
  if (!Object.keys(headers).every(isCarried)) return undefined;

  const method = (options.method ?? 'GET').toUpperCase();
  return {
    route: `${method} ${route}`,
    idempotencyKey: headers[idempotencyKeyHeader],
    resetsOnAbort: signal !== undefined && method !== 'GET',
  };
}
