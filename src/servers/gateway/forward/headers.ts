import { HeaderNameMatcher, headerFieldCodes } from '../../../network/http1/index.ts';

/** Headers that the gateway treats specially. */
export const gatewayHeaderCodes = {
  forwardedFor: headerFieldCodes.firstOwn,
  /** Other headers in which a proxy describes the client. */
  forwarded: headerFieldCodes.firstOwn + 1,
  /** Headers that only the platform may set: identity, deadlines, keys, traces. Clients are not trusted. */
  internal: headerFieldCodes.firstOwn + 2,
  retryAfter: headerFieldCodes.firstOwn + 3,
  authorization: headerFieldCodes.firstOwn + 4,
  /**
   * The identity that a client claims. It is trusted only with `AUTH=lab`, the compatibility mode without
   * tokens.
   */
  claimedUser: headerFieldCodes.firstOwn + 5,
  /** This header announces trailers, so it is forwarded whenever the chunked framing is. */
  trailer: headerFieldCodes.firstOwn + 6,
} as const;

export const gatewayHeaderNameTable: HeaderNameMatcher = new HeaderNameMatcher(
  {
    'x-forwarded-for': gatewayHeaderCodes.forwardedFor,
    'x-forwarded-host': gatewayHeaderCodes.forwarded,
    'x-forwarded-proto': gatewayHeaderCodes.forwarded,
    'x-forwarded-port': gatewayHeaderCodes.forwarded,
    'x-forwarded-prefix': gatewayHeaderCodes.forwarded,
    'x-real-ip': gatewayHeaderCodes.forwarded,
    forwarded: gatewayHeaderCodes.forwarded,
    'x-user': gatewayHeaderCodes.claimedUser,
    traceparent: gatewayHeaderCodes.internal,
    tracestate: gatewayHeaderCodes.internal,
    'retry-after': gatewayHeaderCodes.retryAfter,
    authorization: gatewayHeaderCodes.authorization,
    trailer: gatewayHeaderCodes.trailer,
  },
  { name: 'x-holdfast-', code: gatewayHeaderCodes.internal },
);

const marked = (codes: readonly number[]): Uint8Array => {
  const marks = new Uint8Array(256);
  for (const code of codes) marks[code] = 1;
  return marks;
};

/** Request headers that are not forwarded. Framing is unchanged, and Host is rewritten. */
const notForwarded = [
  headerFieldCodes.lookalike,
  headerFieldCodes.host,
  headerFieldCodes.connection,
  headerFieldCodes.upgrade,
  headerFieldCodes.hop,
  headerFieldCodes.te,
  gatewayHeaderCodes.forwardedFor,
  gatewayHeaderCodes.forwarded,
  gatewayHeaderCodes.internal,
  gatewayHeaderCodes.claimedUser,
];
export const droppedRequestHeaders: Uint8Array = marked(notForwarded);

/** The request headers that are not forwarded if the bearer token is replaced by the signed identity. */
export const requestHeadersDroppedWithToken: Uint8Array = marked([
  ...notForwarded,
  gatewayHeaderCodes.authorization,
]);

/** Response headers that are not forwarded. */
export const droppedResponseHeaders: Uint8Array = marked([
  headerFieldCodes.connection,
  headerFieldCodes.upgrade,
  headerFieldCodes.hop,
  gatewayHeaderCodes.internal,
]);

/** The response headers that are not forwarded if the framing of the body is changed. */
export const responseHeadersDroppedWhenReframed: Uint8Array = marked([
  headerFieldCodes.connection,
  headerFieldCodes.upgrade,
  headerFieldCodes.hop,
  headerFieldCodes.contentLength,
  headerFieldCodes.transferEncoding,
  gatewayHeaderCodes.trailer,
  gatewayHeaderCodes.internal,
]);
