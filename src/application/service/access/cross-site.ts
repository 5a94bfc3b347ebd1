import type { IncomingMessage } from 'node:http';
import type { onRequestHookHandler } from 'fastify';
import { allowedOriginHeader, cookiesAllowedHeader, HoldfastError } from '../../../foundation/std/index.ts';

type RequestHead = Pick<IncomingMessage, 'method' | 'headers'>;

/** A browser sends a POST of these types, or of none, to any origin without a preflight. */
const safelistedTypes: readonly string[] = [
  'application/x-www-form-urlencoded',
  'multipart/form-data',
  'text/plain',
];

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

/** `grant` is the header in which the gateway names an origin that is allowed. */
export function isCrossSiteWrite({ method, headers }: RequestHead, grant = allowedOriginHeader): boolean {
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

/**
 * Whether some server on the way, such as a proxy, must have allowed the request in a CORS preflight. Only
 * browsers that send fetch metadata are relied on, because older ones could skip the preflight.
 * @internal
 */
export function hasPassedPreflight({ method, headers }: RequestHead): boolean {
  if (headers['sec-fetch-mode'] !== 'cors' || headers['sec-fetch-dest'] !== 'empty') return false;
  if (method !== 'POST') return true;

  const type = headers['content-type']?.toLowerCase();
  return Boolean(type) && !safelistedTypes.some((safelisted) => type?.includes(safelisted));
}

/** @internal Whether a write from another origin carries credentials that no CORS rule has allowed. */
export function hasUnapprovedCredentials(request: RequestHead): boolean {
  const { cookie, authorization = '' } = request.headers;
  const isAmbient = cookie !== undefined || /^basic\b/i.test(authorization);
  return isAmbient && !hasPassedPreflight(request) && isCrossSiteWrite(request, cookiesAllowedHeader);
}

export const crossSiteCredentialsError = (): HoldfastError =>
  new HoldfastError(
    'permission_denied',
    "Requests from a page of another origin are refused: list it in the route's cors, with credentials.",
  );
