/** Limits of the causal checker. */
export const limits = {
  operationsMax: 1 << 24,
  /** Maximum sessions. Clocks have an entry for each. */
  sessionsMax: 4_096,
  /** Entries of all clocks kept, four bytes each: a clock for every operation. */
  clockEntriesMax: 1 << 28,
  /** Elements of one list of numbers, such as that of the orders between writes found by inference. */
  intsMax: 1 << 28,
  /**
   * Maximum rounds of inferring which deletes were seen. Beyond it the check stays sound but finds less.
   * Every round but the last settles a read.
   */
  absentRoundsMax: 32,
  /**
   * Maximum reads and cycles examined for the smallest proof. Short histories have fewer, so their proof is
   * minimal.
   */
  cyclesMax: 64,
  /** Characters of a key or value in a counter-example. */
  nameCharsMax: 60,
} as const;
