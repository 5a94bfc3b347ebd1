/** Limits of the clients that load and check the store. */
export const limits = {
  /** The timeout of one request. */
  requestMs: 15_000,
  /** Delay before the next replica is tried. */
  moveOnMs: 50,
  /** An operation that no replica has served within this time counts as refused. */
  operationTimeoutMs: 10_000,
  /** The time for replicas to catch up, converge and apply deletes. */
  settleMaxMs: 60_000,
  pollMs: 25,
  /** Requests in flight when final states are read. */
  readsMax: 16,
  /** Maximum number of lost writes that are listed. */
  shownMax: 5,

  /**
   * The number of client sessions during a drill. It is low because the drill shares its machine with the
   * store.
   */
  drillSessions: 6,
  drillRestMs: 40,
  drillRequestMs: 1_000,
  /**
   * A drill waits until all replicas are ready, so a replica that needs longer than this to converge has
   * failed to recover.
   */
  drillSettleMaxMs: 20_000,
} as const;
