/** Bounds of the log checker. */
export const limits = {
  /** Appends and reads of a history. */
  operationsMax: 1 << 23,
  /** Requests that are shown for an entry that none of them explains. */
  candidatesMax: 4,
} as const;
