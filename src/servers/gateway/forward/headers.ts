import { FieldNames, headerFieldCodes } from '../../../network/http1/index.ts';

/** Headers that the gateway treats specially. */
export const gatewayField = {
  forwardedFor: headerFieldCodes.firstOwn,
  /** Other headers in which a proxy describes the client. */
  forwarded: headerFieldCodes.firstOwn + 1,
  /** Headers that only the platform may set: identity, deadlines, keys, traces. Clients are not trusted. */
  internal: headerFieldCodes.firstOwn + 2,
  retryAfter: headerFieldCodes.firstOwn + 3,
  authorization: headerFieldCodes.firstOwn + 4,
  /** The identity that a client claims, trusted only in lab mode. */
  claimedUser: headerFieldCodes.firstOwn + 5,
  /** This header announces trailers, so it is forwarded whenever the chunked framing is. */
  trailer: headerFieldCodes.firstOwn + 6,
} as const;

export const fieldNames: FieldNames = new FieldNames(
  {
    'x-forwarded-for': gatewayField.forwardedFor,
    'x-forwarded-host': gatewayField.forwarded,
    'x-forwarded-proto': gatewayField.forwarded,
    'x-forwarded-port': gatewayField.forwarded,
    'x-forwarded-prefix': gatewayField.forwarded,
    'x-real-ip': gatewayField.forwarded,
    forwarded: gatewayField.forwarded,
    'x-user': gatewayField.claimedUser,
    traceparent: gatewayField.internal,
    tracestate: gatewayField.internal,
    'retry-after': gatewayField.retryAfter,
    authorization: gatewayField.authorization,
    trailer: gatewayField.trailer,
  },
  { name: 'x-holdfast-', code: gatewayField.internal },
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
  gatewayField.forwardedFor,
  gatewayField.forwarded,
  gatewayField.internal,
  gatewayField.claimedUser,
];
export const droppedFromRequests: Uint8Array = marked(notForwarded);

/** The request headers that are not forwarded if the bearer token is replaced by the signed identity. */
export const requestHeadersDroppedWithToken: Uint8Array = marked([
  ...notForwarded,
  gatewayField.authorization,
]);

/** Response headers that are not forwarded. */
export const droppedFromResponses: Uint8Array = marked([
  headerFieldCodes.connection,
  headerFieldCodes.upgrade,
  headerFieldCodes.hop,
  gatewayField.internal,
]);

/** The response headers that are not forwarded if the framing of the body is changed. */
export const responseHeadersDroppedWhenReframed: Uint8Array = marked([
  headerFieldCodes.connection,
  headerFieldCodes.upgrade,
  headerFieldCodes.hop,
  headerFieldCodes.contentLength,
  headerFieldCodes.transferEncoding,
  gatewayField.trailer,
  gatewayField.internal,
]);
