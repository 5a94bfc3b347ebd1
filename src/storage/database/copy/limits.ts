/** Bounds of a copy. */
export const limits = {
  /** A batch ends at this many values, or this many characters and bytes. */
  batchValuesMax: 10_000,
  batchLengthMax: 2_000_000,
  /** The search for rows that cannot be copied ends when a table has this many. */
  badRowsMax: 20,
  /** Characters of a key that a message shows. */
  keyLengthMax: 60,
  /** In effect no limit: checking a foreign key of a large table takes minutes. */
  statementTimeoutMs: 2 ** 30,
  hashChunkBytes: 1 << 20,
} as const;
