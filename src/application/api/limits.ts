/** Bounds of typed APIs. */
export const limits = {
  idempotencyKeyLengthMax: 255,
  /** How long the result for an idempotency key is kept, by default. */
  idempotencyRetentionMs: 7 * 24 * 3_600_000,
  /** Expired results are deleted at this interval, this many a statement. */
  sweepMs: 60_000,
  sweepRowsMax: 1_000,
} as const;
