import type { IncomingHttpHeaders } from 'node:http';
import {
  type DetailsLog,
  type ErrorCode,
  envelopeType,
  HoldfastError,
  sendableDetailsOf,
} from '../../foundation/std/index.ts';
import type { Logger } from '../../foundation/telemetry/index.ts';

/** An error as the caller sees it. */
export interface ErrorResponse {
  /** HTTP status. */
  readonly status: number;
  readonly code: ErrorCode;
  /** One sentence that says what is wrong and what to do. */
  readonly message: string;
  /** The error's `publicDetails`. */
  readonly details?: unknown;
  readonly retryAfterS?: number | undefined;
  /** The methods a path does have, for status 405. */
  readonly allow?: string | undefined;
}

/** Formats the body of an error response. */
export type ErrorBody = (error: ErrorResponse) => unknown;

export const defaultErrorBody: ErrorBody = ({ code, message, details }) => ({
  error: details === undefined ? { code, message } : { code, message, details },
});

/** @internal Whether a request comes from a typed client, which reads only the default format. */
export const wantsEnvelope = ({ accept }: IncomingHttpHeaders): boolean =>
  accept?.includes(envelopeType) === true;

/**
 * Error codes for the HTTP statuses that have no direct equivalent among the sixteen gRPC-style error codes.
 */
const codesByStatus: Readonly<Record<number, ErrorCode>> = {
  400: 'invalid_argument',
  401: 'unauthenticated',
  403: 'permission_denied',
  404: 'not_found',
  405: 'unimplemented',
  408: 'deadline_exceeded',
  409: 'already_exists',
  413: 'out_of_range',
  414: 'out_of_range',
  421: 'unavailable',
  429: 'resource_exhausted',
  431: 'out_of_range',
  501: 'unimplemented',
  503: 'unavailable',
  504: 'deadline_exceeded',
  505: 'unimplemented',
};

export function refusal(status: number, message: string): ErrorResponse {
  const code = codesByStatus[status] ?? (status < 500 ? 'invalid_argument' : 'internal');
  return { status, code, message };
}

/**
 * Converts an error of a handler or the framework to a response. Messages of unexpected errors are not sent,
 * because they may name files, queries or addresses. `log` is told of details that JSON cannot hold.
 */
export function toErrorResponse(error: unknown, log?: DetailsLog): ErrorResponse {
  if (error instanceof HoldfastError) {
    const { code, message, retryAfterMs } = error;
    const details = sendableDetailsOf(error, log);
    const retryAfterS = retryAfterMs === undefined ? undefined : Math.ceil(retryAfterMs / 1_000);
    return { status: error.httpStatus, code, message, details, retryAfterS };
  }
  if (hasClientErrorStatus(error) && isMeantForClient(error)) {
    return refusal(error.statusCode, String(error.message ?? 'The request was refused.').slice(0, 300));
  }
  return refusal(500, 'The service failed to respond.');
}

interface ErrorWithStatus {
  readonly statusCode: number;
  readonly message?: unknown;
  readonly code?: unknown;
  readonly expose?: unknown;
}

function hasClientErrorStatus(error: unknown): error is ErrorWithStatus {
  const status = (error as Partial<ErrorWithStatus> | null | undefined)?.statusCode;
  return typeof status === 'number' && status >= 400 && status < 500;
}

/**
 * A status alone does not say so, because an SDK's error has the status of this service's own request to a
 * provider. Fastify's errors have their code, and `expose` is the mark of the package http-errors.
 */
const isMeantForClient = ({ code, expose }: ErrorWithStatus): boolean =>
  expose === true || (typeof code === 'string' && code.startsWith('FST_'));

/** Returns the 4xx status of an error whose message `toErrorResponse` would not send. */
export function hiddenStatusOf(error: unknown): number | undefined {
  if (error instanceof HoldfastError || !hasClientErrorStatus(error)) return undefined;
  return isMeantForClient(error) ? undefined : error.statusCode;
}

/** Returns advice for the log line of a 500, if the error's author may have meant it for the client. */
export function hiddenStatusAdviceOf(error: unknown): { readonly advice: string } | undefined {
  const status = hiddenStatusOf(error);
  if (status === undefined) return undefined;
  return { advice: `To send status ${status} and this message, give the error expose: true.` };
}

/** Returns the headers of an error response. */
export function errorHeaders(response: ErrorResponse): Record<string, string> {
  const headers: Record<string, string> = {};
  if (response.retryAfterS !== undefined) headers['retry-after'] = String(response.retryAfterS);
  if (response.allow !== undefined) headers.allow = response.allow;
  return headers;
}

/**
 * @internal Falls back to the default error body if the service's formatter throws, which must not end the
 * process or reach the client.
 */
export function withErrorBodyFallback(own: ErrorBody | undefined, log: Pick<Logger, 'error'>): ErrorBody {
  if (own === undefined) return defaultErrorBody;
  return (response) => {
    try {
      const body = own(response) ?? defaultErrorBody(response);
      // Serializes the body early, so that a failure is caught here instead of when the response is sent.
      JSON.stringify(body);
      return body;
    } catch (error) {
      log.error({ status: 'errorBody failed', error });
      return defaultErrorBody(response);
    }
  };
}
