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
  const retryAfterMs = verdict === 'overloaded' ? readRetryAfterMs(headers) : undefined;
  return { type: 'answered', verdict, status, retryAfterMs };
}

/** Returns Retry-After (RFC 9110, 10.2.3) in ms. A date is relative to the response's Date header. */
function readRetryAfterMs(headers: ResponseHeaders): number | undefined {
  const value = headers['retry-after'];
  if (typeof value !== 'string') return undefined;
  if (/^\d{1,9}$/.test(value)) return Number(value) * 1_000;
  const ms = Date.parse(value) - Date.parse(String(headers.date));
  return ms >= 0 ? ms : undefined;
}
