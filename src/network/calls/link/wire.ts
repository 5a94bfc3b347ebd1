/**
 * Typed calls over a link, version 1. An instance offers them with the registry metadata `link: '1'`.
 *
 * A request is lines of UTF-8: the route (`POST /orders/:id`), the path with its query, the timeout in
 * milliseconds, the attempt number, `traceparent`, `tracestate`, the user, the JSON body, and the idempotency
 * key if there is one. Any other absent value is an empty line. A response is the three digits of its HTTP
 * status; then the seconds of Retry-After, or its headers as a JSON object, or nothing; a line feed; and the
 * JSON body. A refused request was not executed, and may be sent over HTTP instead.
 */
export const linkSupportMetadata = { link: '1' } as const;

/**
 * A connection that begins with these bytes continues as a link for calls. An instance whose port gives plain
 * links to another protocol, such as a replicated log, takes calls only this way, and registers `link: '2'`.
 * Callers of 0.9.0 and earlier do not know that value, and use HTTP.
 */
export const callLinkPreface: Uint8Array = new TextEncoder().encode('HOLDCALL');
export const prefacedLinkSupportMetadata = { link: '2' } as const;

/**
 * With this response header, an instance offers a link with the preface to a caller that has no registry. Its
 * value is the instance's own `host:port`, so an offer that has passed through a proxy does not count.
 */
export const linkOfferHeader = 'x-holdfast-link';

/**
 * An instance with this metadata also takes a gateway's requests. Each opens a stream with a whole HTTP/1.1
 * request, and the stream carries the response, whose head is in the first frame. If the stream ends without
 * a byte, the request was refused and not executed.
 */
export const forwardingSupportMetadata = { forward: '1' } as const;

export const linkMessageKinds = {
  call: 1,
  /** A message from the server: it is draining, so further calls must use HTTP. */
  goAway: 2,
  forward: 3,
  /**
   * A request from the server. The caller always refuses it, and that reply proves that it has read all
   * earlier frames.
   */
  barrier: 4,
} as const;

export type LinkRequestFields = [
  route: string,
  path: string,
  timeoutMs: string,
  attempt: string,
  traceparent: string,
  tracestate: string,
  user: string,
  body: string,
  idempotencyKey?: string,
];

/** A larger request uses HTTP, so that it does not delay the calls behind it. */
export const linkRequestBytesMax = 64 * 1024;

/** A longer key uses HTTP, so that both transports refuse the same keys as too large. */
export const linkIdempotencyKeyPattern = /^[!-~]{1,1024}$/;

/**
 * The limits of links that carry calls. They tolerate a long pause of the peer, because deadlines and circuit
 * breakers already detect a failed instance.
 */
export const rpcLinkLimits = {
  heartbeatMs: 1_000,
  silenceMs: 2_500,
  deadMs: 60_000,
  linksMax: 1_000,
  flushFramesMax: 16,
  streamsMax: 1_024,
  streamsServedMax: 1_024,
  payloadBytesMax: 16 * 1024 * 1024 + 16,
  queueBytesHardMax: 256 * 1024 * 1024,
} as const;

/** A pseudo-status which reports that the response body exceeds the link's payload limit. */
export const linkResponseTooLargeStatus = 999;

export const encodeLinkResponse = (status: number, body: string, head?: number | object): Buffer =>
  Buffer.from(`${status}${JSON.stringify(head) ?? ''}\n${body}`);

export interface LinkResponse {
  readonly status: number;
  readonly headers: Readonly<Record<string, string | readonly string[]>>;
  readonly body: Uint8Array;
}

const noHeaders = {};

export function decodeLinkResponse(bytes: Uint8Array): LinkResponse {
  const digit = (index: number): number => (bytes[index] ?? 0) - 48;
  const end = bytes[3] === 10 ? 3 : bytes.indexOf(10);
  const head = end > 3 ? JSON.parse(Buffer.from(bytes.subarray(3, end)).toString()) : noHeaders;
  return {
    status: digit(0) * 100 + digit(1) * 10 + digit(2),
    headers: typeof head === 'object' ? (head ?? noHeaders) : { 'retry-after': String(head) },
    body: bytes.subarray(end + 1),
  };
}
