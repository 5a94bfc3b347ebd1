/** The header that carries the cluster key to internal endpoints. */
export const keyHeader = 'x-holdfast-key';

/** @internal The header in which a service gives its name. Only a certificate proves that name. */
export const callerHeader = 'x-holdfast-caller';

/** @internal The header in which the gateway says for how many more milliseconds it accepts the token. */
export const tokenLifetimeHeader = 'x-holdfast-token-ms';

/**
 * The header in which the gateway tells a service that the route's `cors` allows the request's origin.
 * @internal
 */
export const allowedOriginHeader = 'x-holdfast-allowed-origin';

/**
 * Names the user on whose behalf a service calls, as base64url of JSON. It is trusted only with the cluster
 * key.
 * @internal
 */
export const userHeader = 'x-holdfast-user';

/** @internal Like `allowedOriginHeader`, if the route's `cors` also allows cookies. */
export const cookiesAllowedHeader = 'x-holdfast-allowed-cookies';

/**
 * @internal The media type that a typed client sends in `Accept`, to get errors in Holdfast's default error
 * format.
 */
export const envelopeType = 'application/vnd.holdfast+json';

/** @internal The header in which a gateway behind trusted proxies tells a service the client's address. */
export const clientAddressHeader = 'x-holdfast-client-address';
