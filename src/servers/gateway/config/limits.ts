/** The settings that apply unless the config or the environment overrides them. */
export const gatewayConfigDefaults = {
  /**
   * The timeout until an attempt's response begins. The timeout of a whole request is a multiple of this
   * value.
   */
  attemptTimeoutMs: 2_000,
  timeoutFactor: 3,
  attemptsMax: 3,
  /** Requests in flight at one instance. */
  inFlightMax: 256,
  /**
   * The default rate limit. It applies per user, or per address for anonymous requests, and is shared by all
   * routes without a limit of their own.
   */
  rateLimit: { perS: 1_000, burst: 2_000, by: 'user' },
  audience: 'gateway',
  bodyBytesMax: 16 * 1024 * 1024,
  /** The idle timeout between requests, which is longer than that of most clients and load balancers. */
  idleTimeoutMs: 65_000,
} as const;

export const limits = {
  timeoutMsMax: 3_600_000,
  idleTimeoutMsMin: 1_000,
  idleTimeoutMsMax: 86_400_000,
  /** The debounce delay after a change event, because editors write in several steps. */
  settleMs: 50,
  /** An invalid file is read again after this delay, because it may have been half written. */
  secondLookMs: 250,
  /** The polling interval, because some file systems send no change events. */
  lookMs: 5_000,
  fileBytesMax: 4 * 1024 * 1024,
  /**
   * The fraction of a service's capacity that routes of each priority may use. The rest is reserved for
   * routes of higher priority.
   */
  sheddableShare: 0.7,
  normalShare: 0.9,
} as const;
