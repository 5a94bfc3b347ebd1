/** Sizes and intervals for the PostgreSQL and Redis clusters that `holdfast up --engines` runs. */
export const limits = {
  postgresNodes: 3,
  /**
   * The number of Redis Cluster nodes. The first half start as primaries, each with one replica in the second
   * half.
   */
  redisNodes: 6,

  /**
   * The start of the range from which ports are chosen. It is below the ephemeral range, because the ports
   * must be free at every later start.
   */
  portMin: 12_000,
  portMax: 19_999,
  /** Redis Cluster's bus listens this far above the client port. */
  busPortOffset: 10_000,

  /** The health check intervals for a node that is starting, and for one that is ready. */
  startingPeriodMs: 200,
  checkPeriodMs: 1_000,
  queryTimeoutMs: 15_000,
  connectTimeoutMs: 1_000,
  /**
   * How long Patroni may take to release its leader lease after PostgreSQL is down. The wait is bounded
   * because it cannot do so while etcd is down.
   */
  releaseWaitMs: 1_000,
  /** How long services wait for PostgreSQL and Redis before they start regardless. */
  startWaitMaxMs: 90_000,
} as const;
