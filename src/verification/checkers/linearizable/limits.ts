/** Bounds of the linearizability checker. */
export const limits = {
  operationsMax: 1 << 22,
  /** Default maximum of model steps in one check, about ten seconds. After that the result is undecided. */
  stepsMax: 20_000_000,
  /** Steps that are spent on making a counter-example smaller. */
  shrinkStepsMax: 3_000_000,
  /** The maximum fraction of the remaining steps that one shrinking attempt may use. */
  shrinkTryShare: 0.1,
  /**
   * Maximum size of the configurations that a search remembers. Beyond it the search continues, and may
   * repeat work.
   */
  memoBytesMax: 1 << 28,
  /** The bytes that are counted for each remembered configuration, besides its characters. */
  memoEntryBytes: 64,
  /**
   * Window sizes: a counter-example is first sought among this many operations before the one that cannot be
   * placed.
   */
  windows: [8, 32, 128, 512, 2_048],
  /** Characters of an operation or a state in a counter-example. */
  textCharsMax: 60,
  /**
   * Maximum operations drawn in a counter-example, counted from the end. Beyond it, those that only explain
   * other results are omitted.
   */
  drawnMax: 40,
  /** Columns of a diagram. A wider one becomes a list. */
  diagramColumnsMax: 200,
  /** Maximum operations of an order that are named, counted from the end. */
  namedMax: 20,
} as const;
