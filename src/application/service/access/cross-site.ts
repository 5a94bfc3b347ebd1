import type { IncomingMessage } from 'node:http';
import type { onRequestHookHandler } from 'fastify';
import { allowedOriginHeader, HoldfastError } from '../../../foundation/std/index.ts';

/**
 * An `onRequest` hook that responds 403 when a web page of another origin sends a request that changes state
 * (cross-site request forgery). Browsers send forms and plain-text POSTs without a CORS preflight. Origins
 * that the `cors` of a gateway route allows pass, as do clients that are not browsers.
 *
 * @example
 * app.addHook('onRequest', refuseCrossSite);
 */
export const refuseCrossSite: onRequestHookHandler = ({ raw }, _reply, done) => {
  if (!isCrossSiteWrite(raw)) {
    done();
    return;
  }
  const text = "Requests from a page of another origin are refused: list it in the route's cors.origins.";
  done(new HoldfastError('permission_denied', text));
};

/** @internal `grant` is the header in which the gateway names an origin that is allowed. */
export function isCrossSiteWrite(
  { method, headers }: Pick<IncomingMessage, 'method' | 'headers'>,
  grant = allowedOriginHeader,
): boolean {
  if (method === 'GET' || method === 'HEAD' || method === 'OPTIONS') return false;
  const { origin, 'sec-fetch-site': site } = headers;
  // A page cannot forge this header: a custom header needs a preflight, which only an allowed origin passes.
  if (origin !== undefined && headers[grant] === origin) return false;
  if (site !== undefined) return site !== 'same-origin' && site !== 'none';
  // Browsers send Sec-Fetch-Site only to HTTPS and loopback addresses.
  if (origin === undefined) return false;
  const host = String(headers['x-forwarded-host'] ?? headers.host);
  return URL.parse(origin)?.host !== host.toLowerCase();
}
