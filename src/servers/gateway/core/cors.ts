import type { Cors, Route } from '../../../operations/topology/index.ts';

/** The headers that let pages of other origins use a route (Fetch standard, 3.2). */
export type HeaderFields = readonly (readonly [name: string, value: string])[];

/** The request headers that CORS allows if the route lists none: those that the platform itself reads. */
const usualHeaders = ['authorization', 'idempotency-key', 'last-event-id', 'traceparent', 'tracestate'];

/** Adds the headers that the route's service reads and sends. */
export function corsWithRouteHeaders(
  cors: Cors,
  route: Pick<Route, 'requestHeaders' | 'responseHeaders'>,
): Cors {
  const { headers = usualHeaders, exposedHeaders = [] } = cors;
  const { requestHeaders, responseHeaders } = route;
  return {
    ...cors,
    ...(requestHeaders && { headers: [...headers, ...requestHeaders] }),
    ...(responseHeaders && { exposedHeaders: [...new Set([...exposedHeaders, ...responseHeaders])] }),
  };
}

/** The CORS headers for every response of the route, including errors. `origin` is the request's Origin. */
export function corsResponseHeaders(cors: Cors, origin: string | undefined): HeaderFields {
  const { exposedHeaders = [] } = cors;
  const exposed =
    exposedHeaders.length === 0
      ? []
      : [['access-control-expose-headers', exposedHeaders.join(', ')] as const];
  const allowed = allowedOrigin(cors, origin);
  return allowed.length === 0 ? varying(cors) : [...varying(cors), ...allowed, ...exposed];
}

/**
 * The headers of the 204 response to a preflight (OPTIONS with `Access-Control-Request-Method`). `methods`
 * are those that the path accepts.
 */
export function corsPreflightHeaders(
  cors: Cors,
  origin: string | undefined,
  methods: readonly string[],
): HeaderFields {
  const allowed = allowedOrigin(cors, origin);
  if (allowed.length === 0) return varying(cors);
  const { headers = usualHeaders, maxAgeS = 600 } = cors;
  // Content-Type is always allowed, because a page cannot send JSON without it.
  const names = new Set(['content-type', ...headers.map((name) => name.toLowerCase())]);
  return [
    ...varying(cors),
    ...allowed,
    ['access-control-allow-methods', methods.join(', ')],
    ['access-control-allow-headers', [...names].join(', ')],
    ['access-control-max-age', String(maxAgeS)],
  ];
}

function allowedOrigin({ origins, credentials = false }: Cors, origin: string | undefined): HeaderFields {
  if (origin === undefined) return [];
  const isAny = origins.includes('*');
  if (!isAny && !origins.includes(origin)) return [];
  const allowed = ['access-control-allow-origin', isAny ? '*' : origin] as const;
  return credentials ? [allowed, ['access-control-allow-credentials', 'true']] : [allowed];
}

/** Returns the `Vary` header that keeps a cache from serving one origin's response to another. */
const varying = ({ origins }: Cors): HeaderFields => (origins.includes('*') ? [] : [['vary', 'origin']]);
