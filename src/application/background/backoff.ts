import type { Host } from '../../foundation/host/index.ts';
import { doublingMs, parseRetryAfterMs } from '../../foundation/std/index.ts';

const causesMax = 8;
const retryAfterMsMax = 7 * 24 * 3_600_000;

export interface BackoffPolicy {
  /** The first pause, 1 s by default. It doubles each time up to `backoffMsMax`, 1 hour by default. */
  readonly backoffMs?: number | undefined;
  readonly backoffMsMax?: number | undefined;
  /** The range of the random factor that is applied to a pause. By default up to 10 % is added. */
  readonly jitter?: { readonly min: number; readonly max: number } | undefined;
}

/** Returns the pause before the next attempt: exponential backoff, or the error's Retry-After if longer. */
export function retryDelayMs(
  { earlierCount, error }: { readonly earlierCount: number; readonly error: unknown },
  policy: BackoffPolicy,
  { clock, random }: Pick<Host, 'clock' | 'random'>,
): number {
  const { backoffMs = 1_000, backoffMsMax = Math.max(backoffMs, 3_600_000) } = policy;
  const { min, max } = policy.jitter ?? { min: 1, max: 1.1 };

  const factor = min + random.fraction() * (max - min);
  const pauseMs = doublingMs(backoffMs, earlierCount, backoffMsMax) * factor;
  return Math.ceil(Math.max(pauseMs, retryAfterMsOf(error, clock.wallMs())));
}

/**
 * Returns the delay before a retry that `error` requests, or 0. It reads `retryAfterMs`, and the header
 * Retry-After (RFC 9110, 10.2.3) of a thrown response, of `error.response` and of the error's causes.
 */
export function retryAfterMsOf(error: unknown, wallMs: number): number {
  let each = error;
  for (let depth = 0; depth < causesMax && typeof each === 'object' && each !== null; depth++) {
    const { retryAfterMs, headers, response, cause } = each as Record<string, unknown>;
    const header = headerIn(headers) ?? headerIn(Object(response).headers);
    const delayMs =
      typeof retryAfterMs === 'number' ? retryAfterMs : (parseRetryAfterMs(header, wallMs) ?? 0);
    if (delayMs > 0) return Math.min(delayMs, retryAfterMsMax);

    each = cause;
  }
  return 0;
}

function headerIn(headers: unknown): string | undefined {
  const given = Object(headers);
  const value =
    typeof given.get === 'function'
      ? given.get('retry-after')
      : (given['retry-after'] ?? given['Retry-After']);
  return typeof value === 'string' || typeof value === 'number' ? String(value) : undefined;
}
