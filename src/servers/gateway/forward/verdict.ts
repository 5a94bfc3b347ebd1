import { parseRetryAfterMs } from '../../../foundation/std/index.ts';
import type { Verdict } from '../../../network/calls/index.ts';
import type { HttpHeadParser } from '../../../network/http1/index.ts';
import { gatewayHeaderCodes } from './headers.ts';

/** Maps a status to a verdict on the instance's health. A status below 500 is not a failure. */
export function healthVerdictOfStatus(status: number): Verdict {
  if (status < 500 || status === 501 || status === 505) return 'ok';
  return status === 503 ? 'overloaded' : 'failed';
}

/**
 * Parses Retry-After if it is in seconds. A date is not interpreted here, and is left to the client.
 */
export function retryAfterMsOf(head: HttpHeadParser): number | undefined {
  for (let index = 0; index < head.fieldCount; index++) {
    if (head.codeAt(index) !== gatewayHeaderCodes.retryAfter) continue;
    return parseRetryAfterMs(head.valueAt(index));
  }
  return undefined;
}
