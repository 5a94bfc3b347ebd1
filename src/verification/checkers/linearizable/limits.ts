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
   * Maximum size of the memo of visited search states. Beyond this size the search continues, and may repeat
   * work.
   */
  memoBytesMax: 1 << 28,
  /**
   * The overhead in bytes that is counted for each memoized search state, in addition to the length of its
   * key.
   */
  memoEntryBytes: 64,
  /**
   * Window sizes: a counter-example is first sought among this many operations before the operation that
   * cannot be linearized.
   */
  windows: [8, 32, 128, 512, 2_048],
  /** Characters of an operation or a state in a counter-example. */
  textCharsMax: 60,
  /**
   * Maximum operations drawn in a counter-example, counted from the end. Beyond this limit, operations that
   * only explain the results of other operations are omitted.
   */
  drawnMax: 40,
  /** Maximum width of a diagram, in columns. A wider diagram is printed as a list instead. */
  diagramColumnsMax: 200,
  /** Maximum operations of a linearization that an explanation lists. The last operations are shown. */
  namedMax: 20,
} as const;
