/** Returns the pause after `earlierCount` pauses: `firstMs`, doubled each time, and at most `maxMs`. */
export const doublingMs = (
  firstMs: number,
  earlierCount: number,
  maxMs = Number.POSITIVE_INFINITY,
): number => Math.min(firstMs * 2 ** earlierCount, maxMs);

/**
 * Reads the value of a Retry-After header (RFC 9110, 10.2.3). A date counts from `wallMs`, which should be
 * the time of the response's Date header. Returns undefined for anything else, and for a date in the past.
 */
export function parseRetryAfterMs(value: unknown, wallMs = Number.NaN): number | undefined {
  if (typeof value !== 'string') return undefined;

  const isInSeconds = /^\s*\d{1,9}(\.\d+)?\s*$/.test(value);
  const delayMs = isInSeconds ? Number(value) * 1_000 : Date.parse(value) - wallMs;
  return delayMs >= 0 ? delayMs : undefined;
}
