import { refusal, toErrorResponse } from '../../application/service/index.ts';
import { authorityOf, type HoldfastError } from '../../foundation/std/index.ts';
import type { Instance } from '../../network/calls/index.ts';
import { asGatewayError } from './errors.ts';
import type { GatewayGeneratedResponse } from './forward/own-response.ts';

/** The format of the gateway's own errors, which the route selects. */
export type ErrorBodyFormat = 'envelope' | 'detail';

/**
 * An error that the gateway generates, with the fields for both error body formats. The exact text of
 * `detail` is a contract with older clients.
 */
export interface GatewayRefusal {
  readonly status: number;
  readonly message: string;
  readonly detail?: string | undefined;
  /** The value of the Retry-After header, in seconds. */
  readonly retryAfterS?: number | undefined;
  /** Further headers, each with its line end. */
  readonly lines?: string | undefined;
  /** The platform's error code. By default it is derived from the status. */
  readonly code?: string | undefined;
}

export const missingTokenRefusal: GatewayRefusal = {
  status: 401,
  message: 'This needs a token: send it as "Authorization: Bearer <token>".',
  detail: 'No auth. credentials provided.',
  lines: 'www-authenticate: Bearer\r\n',
};

export const invalidTokenRefusal: GatewayRefusal = {
  status: 401,
  message: 'The token is not valid, or not any more: sign in again.',
  detail: 'Invalid auth. credentials.',
  lines: 'www-authenticate: Bearer error="invalid_token"\r\n',
};

export function tooManyRequestsRefusal(retryAfterS: number, lines: string): GatewayRefusal {
  const message = `Too many requests: the next one is welcome in ${retryAfterS} s.`;
  return { status: 429, message, detail: 'Too many requests.', retryAfterS, lines };
}

/** `label` is the service's name in error messages. */
export function serviceAtCapacityRefusal(label: string): GatewayRefusal {
  const message = `${label} has no capacity for more: try again in a moment.`;
  return { status: 503, message, retryAfterS: 1 };
}

/** What is known about a call that got no response. */
export interface FailedCall {
  /** The service's name in error messages. */
  readonly label: string;
  /** The instance of the last attempt, or the one that would have been used. */
  readonly instance: Instance | undefined;
  /** The request was sent to an instance. */
  readonly wasSent: boolean;
}

export function failedCallRefusal(
  error: HoldfastError,
  { label, instance, wasSent }: FailedCall,
): GatewayRefusal {
  const { status, code, message, retryAfterS } = toErrorResponse(asGatewayError(error));
  const address = instance === undefined ? label : authorityOf(instance);
  const base = { status, code, message, retryAfterS };
  if (error.code === 'deadline_exceeded') {
    return { ...base, detail: `Request passed to ${address} has timed out.` };
  }
  if (error.code !== 'unavailable' || wasSent) return base;
  if (instance === undefined) return { ...base, detail: `No available ${label} instances.` };
  const detail = `Service at ${address} is too busy to process the request passed.`;
  return { ...base, detail, retryAfterS: retryAfterS ?? 1 };
}

export function refusalResponseOf(
  refused: GatewayRefusal,
  style: ErrorBodyFormat,
  requestId: string,
): GatewayGeneratedResponse {
  const { status, message, detail = message, retryAfterS, lines = '' } = refused;
  const { code } = refused.code === undefined ? refusal(status, message) : refused;
  const retry = retryAfterS === undefined ? '' : `retry-after: ${retryAfterS}\r\n`;
  const body = style === 'detail' ? { detail } : { error: { code, message, requestId } };
  return { status, body, lines: lines + retry };
}
