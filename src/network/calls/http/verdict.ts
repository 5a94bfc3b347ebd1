import { parseRetryAfterMs } from '../../../foundation/std/index.ts';
import { misdirectionError } from '../addressee.ts';
import type { Outcome, Verdict } from '../core/events.ts';
import type { Target } from '../driver/exchange.ts';
import type { ResponseHeaders } from './response.ts';

/** Classifies an HTTP status by what it indicates about the instance. */
export function healthVerdictOfHttpStatus(status: number): Verdict {
  if (status === 503) return 'overloaded';
  if (status === 429) return 'limited';
  // 501 (not implemented) and 505 (version not supported) are caused by the request, so they do not count
  // against the instance.
  return status < 500 || status === 501 || status === 505 ? 'ok' : 'failed';
}

/** @internal Returns the failure that replaces a response which must not reach the caller. */
export function overrideResponse(
  target: Target,
  status: number,
  hasAddressee: boolean,
): ReturnType<Target['overrideRefusal']> {
  const isRefusal = status >= 400 && status < 500;
  if (!isRefusal) return undefined;
  return misdirectionError(target.instance, status, hasAddressee) ?? target.overrideRefusal(status);
}

export function attemptOutcomeOfResponse(status: number, headers: ResponseHeaders): Outcome {
  const verdict = healthVerdictOfHttpStatus(status);
  const retryAfterMs =
    verdict === 'overloaded'
      ? parseRetryAfterMs(headers['retry-after'], Date.parse(String(headers.date)))
      : undefined;
  return { type: 'answered', verdict, status, retryAfterMs };
}
