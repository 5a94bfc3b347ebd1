import type { IncomingHttpHeaders, OutgoingHttpHeaders } from 'node:http2';
import { previousAttemptsHeader } from '../../../network/calls/index.ts';
import { gatewayHeaderNameTable, responseHeadersDroppedWhenReframed } from '../forward/headers.ts';

/** Headers that the gateway rewrites for each hop and attempt, besides those it always drops. */
const writtenAnew = new Set(['content-length', 'grpc-timeout', previousAttemptsHeader]);

/** Returns the request headers to forward, as a flat list of names and values. */
export function forwardedGrpcRequestHeaders(
  headers: IncomingHttpHeaders,
  raw: readonly string[],
  dropped: Uint8Array,
): string[] {
  const fields: string[] = [];
  for (const [name, value] of Object.entries(headers)) {
    if (value === undefined || writtenAnew.has(name) || isDropped(name, dropped)) continue;
    for (const each of [apart(name, value, raw)].flat()) fields.push(name, each);
  }
  return fields;
}

/** Returns the response headers or trailers to forward to the client. */
export function forwardedGrpcResponseHeaders(
  headers: IncomingHttpHeaders,
  raw: readonly string[] = [],
): OutgoingHttpHeaders {
  const fields: OutgoingHttpHeaders = {};
  for (const [name, value] of Object.entries(headers)) {
    if (value !== undefined && !isDropped(name, responseHeadersDroppedWhenReframed))
      fields[name] = apart(name, value, raw);
  }
  return fields;
}

/** Node joins repeated headers with commas, but gRPC metadata is a list of separate values. */
function apart(name: string, value: string | string[], raw: readonly string[]): string | string[] {
  if (typeof value !== 'string' || !value.includes(', ')) return value;
  const values = raw.filter((_, at) => at % 2 === 1 && raw[at - 1] === name);
  return values.length > 1 && values.join(', ') === value ? values : value;
}

/** HTTP/2 pseudo-headers, which begin with a colon, are dropped too. */
function isDropped(name: string, dropped: Uint8Array): boolean {
  return name.startsWith(':') || dropped[gatewayHeaderNameTable.codeOf(name, 0, name.length)] === 1;
}
