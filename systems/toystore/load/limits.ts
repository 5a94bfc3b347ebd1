/** Limits and defaults of the toy store's load generator. */
export const limits = {
  clients: 5,
  clientsMax: 1_000,
  requests: 1_000,
  requestsMax: 1_000_000,
  /** Lookups of all clients and parts together: what they saw is kept until it is checked. */
  lookupsMax: 5_000_000,
  rateMax: 100_000,
  secondsMax: 3_600,
  /** A majority of them goes on when one is killed. */
  replicasToKill: 3,
  killEveryMinS: 1,
  killEveryMaxS: 600,
  /** Lookups a second while a drill runs; the shop shares its machine with the drill. */
  drillRate: 60,
  /** The quantity of a drill's order, which distinguishes it from a visitor's smaller one. */
  drillQuantity: 3,
  partsMax: 20,

  /** Lookups before each part that are not measured: connections are opened, code is compiled. */
  warmUpLookups: 200,
  /** A purchase may take 10 s before it fails. */
  answerMaxMs: 15_000,
  /** How long a replica may take to say something about itself. */
  replicaAnswerMaxMs: 2_000,
  /** How long the replicas may take to hold the same after the last order. */
  settleMaxMs: 30_000,
  pollMs: 100,
  progressPeriodMs: 100,
  frontEndStartMaxMs: 20_000,

  /** Mismatches and errors that are shown; all are counted. */
  shownMax: 5,
  /** Points of each line of the plot over time. */
  timelinePoints: 240,
} as const;
