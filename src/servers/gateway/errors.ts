import { HoldfastError } from '../../foundation/std/index.ts';

/** A response that cannot be forwarded: status 502 (RFC 9110, 15.6.3), with the code of what is wrong. */
class BadGateway extends HoldfastError {
  override get httpStatus(): number {
    return 502;
  }
}

/**
 * Maps a failed call to the error for the client. A response over the gateway's limit is not the client's
 * fault, and a malformed one is not the gateway's.
 */
export function asGatewayError(error: unknown): unknown {
  if (!(error instanceof HoldfastError) || error.answered) return error;
  const isBadResponse = error.code === 'resource_exhausted' || error.code === 'internal';
  return isBadResponse ? new BadGateway(error.code, error.message, { cause: error.cause }) : error;
}
