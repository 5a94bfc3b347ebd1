import type { Host } from '../../foundation/host/index.ts';

const causesMax = 8;
const retryAfterMsMax = 7 * 24 * 3_600_000;

/** The pause doubles with each earlier failure, from 1 s up to 1 hour by default. Up to 10 % is added. */
export function pauseMsAfter(
  { earlierCount, error }: { readonly earlierCount: number; readonly error: unknown },
  options: { readonly backoffMs?: number | undefined; readonly backoffMsMax?: number | undefined },
  { clock, random }: Pick<Host, 'clock' | 'random'>,
): number {
  const { backoffMs = 1_000, backoffMsMax = Math.max(backoffMs, 3_600_000) } = options;
  const pauseMs = Math.min(backoffMs * 2 ** earlierCount, backoffMsMax) * (1 + random.fraction() / 10);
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
    const header = headerIn(headers) ?? headerIn(Object(response).headers) ?? '';
    const fromHeader = /^\s*\d+(\.\d+)?\s*$/.test(header)
      ? Number(header) * 1_000
      : Date.parse(header) - wallMs;
    const delayMs = typeof retryAfterMs === 'number' ? retryAfterMs : fromHeader;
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
