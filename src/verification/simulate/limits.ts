/** Bounds of `simulate`. Times are virtual unless they say otherwise. */
export const limits = {
  seeds: 100,
  instances: 2,
  instancesMax: 8,
  /** Faults are injected for this long after the workload has started. */
  faultsMs: 15_000,
  /** The invariant is first checked when nothing was written for longer than a lease or a backoff. */
  quietMs: 6_000,
  /** How long the invariant may take to become true after the faults have ended. */
  settleMs: 120_000,
  /** How long a service may take to start, and the workload or the invariant to finish. */
  waitMsMax: 3_600_000,
  /** Real time for the first start of the services, which loads their modules. */
  loadRealMsMax: 30_000,
  /** The default timeout of the workload's requests, as at the gateway, and of those between services. */
  clientTimeoutMs: 6_000,
  callTimeoutMs: 1_000,
  attemptsMax: 3,
  /** The longest pause, delay, partition and clock error. Each exceeds the lease of a transaction. */
  disturbanceMsMax: 9_000,
  /** Lines of the story before the fault that it turns on, and in all. */
  storyLinesBefore: 8,
  storyLines: 30,
  storyWidth: 140,
} as const;
