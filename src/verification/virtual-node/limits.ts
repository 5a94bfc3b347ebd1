/** The wall clock at the start of a run. */
export const virtualEpochMs = Date.UTC(2030, 0, 1);

/** Limits of the virtualized Node runtime. Times are virtual unless stated otherwise. */
export const limits = {
  /**
   * After this many `setImmediate` callbacks without virtual time passing, each further one takes a
   * millisecond.
   */
  immediatesMax: 1_000,
  /** After this many clock reads without virtual time passing, each further one takes `busyReadMs`. */
  clockReadsMax: 10_000,
  busyReadMs: 0.1,
  /** The longest time that a task of the thread pool takes. */
  taskMsMax: 5,
  /** A socket's writes complete at once until this many bytes are unread by its peer. */
  unreadBytesMax: 256 * 1024,
  firstFreePort: 40_000,
  /** Real time that an `import()` may take before virtual time goes on without it. */
  importRealMsMax: 20_000,
  /** The maximum real time that a native addon may take to invoke its callback. */
  addonRealMsMax: 20_000,
  /** The maximum number of results in a cache of password hashes. */
  passwordHashesMax: 1_000,
  /**
   * The number of simulated events after which the real event loop gets a turn, so that the rest of the
   * program stays responsive.
   */
  eventsPerTurn: 20_000,
  closeRoundsMax: 10,
  /** A program that does not listen this long after it started a child is taken to be waiting for it. */
  awaitedChildMs: 2_000,
  /** Bounds of the search for paths in an addon's arguments. */
  addonArgumentDepthMax: 4,
  pathLengthMax: 1_024,
} as const;
