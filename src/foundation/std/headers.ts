/** The header that carries the cluster key to internal endpoints. */
export const keyHeader = 'x-holdfast-key';

/**
 * The header in which the gateway tells a service that the route's `cors` allows the request's origin.
 * @internal
 */
export const allowedOriginHeader = 'x-holdfast-allowed-origin';

/**
 * Names the user for whom a service calls, as base64url of JSON. It counts only beside the cluster key.
 * @internal
 */
export const userHeader = 'x-holdfast-user';
