import { limits } from '../limits.ts';

/** The store's limits, with those that earlier releases exported. */
export const causalStoreLimits = {
  ...limits,
  /** @deprecated Admission no longer has this timer. */
  outdatedMs: 2_000,
  /** @deprecated Admission no longer has this timer. */
  lostMs: 10_000,
  /** @deprecated Admission no longer has this timer. */
  separatedMs: 15_000,
  /** Interval between attempts to save the writes that an earlier release has quarantined. */
  quarantineRetryMs: 5_000,
} as const;
