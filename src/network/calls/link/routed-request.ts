import { keyHeader } from '../../../foundation/std/index.ts';
import type { RequestOptions } from '../caller.ts';
import type { LinkRequestOptions } from './exchange.ts';

const idempotencyKeyHeader = 'idempotency-key';

/** Printable ASCII without a fragment. Any other target is left to HTTP, which reports the error. */
const plainTarget = /^[!"$-~]+$/;

/** Returns undefined for a request that names no route, or that has something which a link does not carry. */
export function linkOptionsOfRoutedRequest(options: RequestOptions): LinkRequestOptions | undefined {
  const { route, path, headers = {}, body, responseBytesMax, signal } = options;
  if (route === undefined || body !== undefined || responseBytesMax !== undefined) return undefined;
  if (!matchesRoute(path, route)) return undefined;

  // The link's handshake has proved the cluster key.
  const isCarried = (name: string): boolean => name === keyHeader || name === idempotencyKeyHeader;
  if (!Object.keys(headers).every(isCarried)) return undefined;

  const method = (options.method ?? 'GET').toUpperCase();
  return {
    route: `${method} ${route}`,
    idempotencyKey: headers[idempotencyKeyHeader],
    cancelsOnAbort: signal !== undefined && method !== 'GET',
  };
}

/** On a link the route alone selects the handler, so a path that is not the route's must use HTTP. */
function matchesRoute(target: string, route: string): boolean {
  if (target === route) return true;
  if (!plainTarget.test(target)) return false;

  const [path = ''] = target.split('?', 1);
  const segments = path.split('/');
  const names = route.split('/');
  return (
    names.length === segments.length &&
    names.every((name, index) => name.startsWith(':') || name === segments[index])
  );
}
