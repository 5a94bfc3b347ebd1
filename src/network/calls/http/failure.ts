import { authorityOf, describeError, HoldfastError } from '../../../foundation/std/index.ts';
import type { Instance } from '../discovery.ts';
import { limits } from '../limits.ts';

/** undici's error codes for a request that is invalid for every instance. */
const requestFaults = new Set([
  'UND_ERR_INVALID_ARG',
  'UND_ERR_NOT_SUPPORTED',
  'UND_ERR_REQ_CONTENT_LENGTH_MISMATCH',
]);

/** The error for a request that is invalid for every instance. */
export function unsendableRequestError(cause: Error): HoldfastError {
  const text = `The request cannot be sent: ${cause.message.replace(/\.$/, '')}.`;
  return new HoldfastError('invalid_argument', text, { cause });
}

/** Converts an error of undici or the socket to a HoldfastError. `sent` means that sending had begun. */
export function transportFailure(cause: Error, instance: Instance, sent: boolean): HoldfastError {
  const where = `${instance.id} at ${authorityOf(instance)}`;
  const code = (cause as NodeJS.ErrnoException).code ?? '';
  if (requestFaults.has(code)) return unsendableRequestError(cause);
  if (code === 'UND_ERR_HEADERS_OVERFLOW') {
    const text = `${where} sent headers over the limit of ${limits.responseHeaderBytesMax} bytes.`;
    return new HoldfastError('resource_exhausted', text, {
      cause,
      retryable: false,
      mayHaveExecuted: true,
    });
  }
  if (cause.name === 'HTTPParserError') {
    const text = `${where} responded with something that is not HTTP.`;
    return new HoldfastError('internal', text, { cause, retryable: true });
  }
  if (!sent) {
    const text = `${where} cannot be reached (${describeError(cause)}).`;
    return new HoldfastError('unavailable', text, { cause, mayHaveExecuted: false });
  }
  if (code === 'UND_ERR_BODY_TIMEOUT') {
    const text = `${where} began its response and then fell silent.`;
    return new HoldfastError('deadline_exceeded', text, { cause });
  }
  return new HoldfastError('unavailable', `${where} disconnected before its response was complete.`, {
    cause,
  });
}
