import { HoldfastError } from '../../../foundation/std/index.ts';

/** The fields in which SDKs and HTTP clients keep a response, or a part of one. */
const responseFields = [
  '$metadata',
  '$response',
  'rawResponse',
  'httpResponse',
  'responseHeaders',
  'responseBody',
];

/**
 * Fields that an application's own error may have too. They mark an upstream error only if they hold an HTTP
 * response.
 */
const possibleResponseFields = ['response', 'res', 'raw', 'meta'];

/** Headers that only a real HTTP response has. An application's error may have others, like Retry-After. */
const receivedHeader = /^(date|server|connection|content-length|transfer-encoding|.*request-?id)$/i;

/** The base classes of SDK errors that keep only the status and the message of a response. */
const sdkClassNames: ReadonlySet<string> = new Set(['PostmarkError']);

/**
 * Wraps an error that reports another server's response, so that it is logged and becomes a 500. Such an
 * error's status and message describe this service's outgoing request, and may quote that request's
 * credentials.
 */
export function maskUpstreamError(error: unknown): unknown {
  const fields: Record<string, unknown> = Object(error);
  // An error without a status code needs no wrapping, because it is never shown to the client.
  const wouldBeShown = typeof fields.statusCode === 'number' && !(error instanceof HoldfastError);
  if (!wouldBeShown || !carriesResponse(fields)) return error;

  return new Error(`Another server responded with status ${fields.statusCode}`, { cause: error });
}

function carriesResponse(error: Record<string, unknown>): boolean {
  const isAwsV2 = 'requestId' in error && 'retryable' in error;
  return (
    isAwsV2 ||
    isOfSdkClass(error) ||
    areReceivedHeaders(error.headers) ||
    responseFields.some((name) => error[name] !== undefined) ||
    possibleResponseFields.some((name) => Object(error[name]).headers !== undefined) ||
    typeof Object(error.response).status === 'number'
  );
}

function isOfSdkClass(error: object): boolean {
  for (let type = error.constructor; type; type = Object.getPrototypeOf(type)) {
    if (sdkClassNames.has(type.name)) return true;
  }
  return false;
}

function areReceivedHeaders(headers: unknown): boolean {
  const isIterable = headers instanceof Headers || headers instanceof Map;
  const names = isIterable ? [...headers.keys()] : Object.keys(Object(headers));
  return names.some((name) => receivedHeader.test(name));
}
