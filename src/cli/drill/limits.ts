/** Periods and bounds of a drill. */
export const limits = {
  /** Clients at work before anything is broken, and after all is healed: what is usual shows beside it. */
  calmMs: 2000,
  /** How long something stays broken that does not mend itself. */
  brokenMs: 6000,
  /** Longer than leases last (6 s): what the registry knew is no longer held against its word. */
  outageMs: 9000,
  /** Between two instances that are broken in turn. */
  betweenMs: 1000,
  /** Until a service has a leader to break. */
  leaderWaitMaxMs: 10_000,
  pollMs: 100,
  /** Until an engine has failed over, or a node has rejoined. */
  engineWaitMaxMs: 50_000,
  enginePollMs: 300,
  /** Prepared records must be released within this time after the coordinator and participants are back. */
  releaseMaxMs: 10_000,
  /** Participants sample the age of their oldest lock about this often. */
  lockSampleMs: 1_200,
  /** A lock of this age belongs to a transaction that waits for a vote. */
  preparedMs: 100,
  metricsTimeoutMs: 2_000,

  slowLinkMs: 150,
  /** A lossy link takes nothing for so long, then everything for so long, again and again. */
  lossMs: 250,
  soundMs: 500,
  clockJumpMs: 60 * 60_000,

  /** Until the clients have what they need to begin. */
  clientsStartMaxMs: 30_000,
  /** Of each step: a drill has more of them the more instances there are. The last healing is up to `up`. */
  stepMaxMs: 60_000,
  /** Of what the clients do when they have left: waiting for a settled system, and checking. */
  checksMaxMs: 180_000,
  /** Until they have taken away what they have brought along. */
  cleanUpMaxMs: 60_000,
  /** The same when the drill was stopped: somebody may wait for it to end. */
  leaveMaxMs: 30_000,

  figuresPeriodMs: 500,
  /** While clients check; well below the silence after which `up` takes a drill for one that hangs. */
  reminderPeriodMs: 5_000,
  /** Errors that are shown; all are counted. */
  errorsShownMax: 5,
  errorCharactersMax: 300,
  /** Of what a system says of a promise. */
  linesShownMax: 40,
  lineCharactersMax: 1_000,
} as const;
