/** Bounds and defaults of the key-value store as a service. */
export const limits = {
  /** Maximum length of a key, in code points after percent-decoding. */
  keyCharactersMax: 50,
  /** The default and maximum number of keys in a page of a listing. */
  pageKeys: 100,
  pageKeysMax: 1_000,
  /** The Retry-After values for missing causal dependencies, and for a full disk. */
  retryAfterS: 1,
  fullRetryAfterS: 5,
  /** How long an instance in proxy mode waits for the upstream instance. */
  forwardTimeoutMs: 3_000,
  /** The allowed ranges of `CAUSAL_WAIT_MS` and `ANTI_ENTROPY_MS`. */
  causalWaitMsMax: 60_000,
  antiEntropyMsMin: 100,
  antiEntropyMsMax: 600_000,
  /**
   * The default quota's share of the memory limit. The rest is for a second copy during a merge, and for
   * what the other side of a partition has accepted.
   */
  quotaShare: 0.25,
  quotaMiBMax: 1024 * 1024,
  /** Maximum number of addresses in `VIEW`, including the local one. */
  viewMax: 256,
} as const;
