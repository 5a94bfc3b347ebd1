/** Bounds of clients that use the store and check it. */
export const limits = {
  /** The timeout of one request. */
  requestMs: 15_000,
  /** Waiting before the next replica is tried. */
  moveOnMs: 50,
  /** A client that no replica has served for so long has been refused. */
  patienceMs: 10_000,
  /** The time for replicas to catch up, converge and apply deletes. */
  settleMaxMs: 60_000,
  pollMs: 25,
  /** Requests in flight when final states are read. */
  readsMax: 16,
  /** Of what is lost, so much is shown. */
  shownMax: 5,

  /** While a drill runs, which the store shares its machine with. */
  drillSessions: 6,
  drillRestMs: 40,
  drillRequestMs: 1_000,
  /** All were ready before: a replica that needs longer has not come back. */
  drillSettleMaxMs: 20_000,
} as const;
