/** Limits and defaults of the toy store's load generator. */
export const limits = {
  clients: 5,
  clientsMax: 1_000,
  requests: 1_000,
  requestsMax: 1_000_000,
  /**
   * The maximum number of lookups across all clients and phases of a load run. Their results stay in memory
   * until they are checked.
   */
  lookupsMax: 5_000_000,
  rateMax: 100_000,
  secondsMax: 3_600,
  /** Replicas needed for `--kill`, so that a majority survives each kill. */
  replicasToKill: 3,
  killEveryMinS: 1,
  killEveryMaxS: 600,
  /** Lookups per second during a drill, which shares its machine with the shop. */
  drillRate: 60,
  /**
   * The quantity of each order that a drill places, which distinguishes it from the smaller orders of other
   * clients.
   */
  drillQuantity: 3,
  partsMax: 20,

  /** The unmeasured lookups at each front end, unless a part has fewer. Few buy, which saves the stock. */
  warmUpLookups: 2_000,
  warmUpChanceMax: 0.1,
  /** The parts of a run take turns in this many rounds, or in fewer if a client's turn would be too short. */
  roundsMax: 20,
  roundVisitsMin: 10,
  privateReplicas: 3,
  /** The stock of each toy in a private store. It exceeds `lookupsMax`, so none sells out. */
  privateStock: 10_000_000,
  /** The timeout of a response. It exceeds the 10 s that a purchase may take before it fails. */
  responseTimeoutMs: 15_000,
  /** Timeout of a status request to a replica. */
  replicaTimeoutMs: 2_000,
  /** How long the replicas may take to converge after the last order. */
  settleMaxMs: 30_000,
  pollMs: 100,
  progressPeriodMs: 100,
  processStartMaxMs: 60_000,

  /** The maximum number of mismatches and errors that are shown; all are counted. */
  shownMax: 5,
  /** The number of points in each series of the latency-over-time plot. */
  timelinePoints: 240,
  /** How long to watch for other clients, and how long if they may be waiting for a restock. */
  otherClientsWaitMs: 1_500,
  restockWaitMs: 12_000,
} as const;
