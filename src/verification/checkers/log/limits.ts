/** Bounds of the log checker. */
export const limits = {
  /** Appends and reads of a history. */
  operationsMax: 1 << 23,
  /** The most appends that the report of an unexplained entry shows. */
  candidatesMax: 4,
} as const;
