/** Limits of the causal checker. */
export const limits = {
  operationsMax: 1 << 24,
  /** Maximum sessions. Clocks have an entry for each. */
  sessionsMax: 4_096,
  /** The total size of all vector clocks, in entries of four bytes: operations times sessions. */
  clockEntriesMax: 1 << 28,
  /** The longest list of integers, such as the list of inferred orders between writes. */
  intsMax: 1 << 28,
  /**
   * Maximum rounds of inferring which delete each not-found read saw. Beyond this limit the check stays sound
   * but may miss violations. Every round but the last resolves at least one read.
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
