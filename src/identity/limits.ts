/** Bounds of tokens and of what is remembered about them. */
export const limits = {
  /** As much as the gateway's header limit lets through: a token that lists groups can be large. */
  tokenCharactersMax: 32 * 1024,
  /** Good tokens that are remembered; those verified longest ago go first. */
  tokensKept: 65_536,
  tokenCharactersKept: 64 * 1024 * 1024,
  /** Bad ones, and for how long: the key of one may have been fetched meanwhile. */
  refusedKept: 1_024,
  refusedKeptMs: 10_000,
  /** Clocks of issuer and verifier may differ by so much. */
  clockToleranceS: 5,
  /** Users whose tokens were revoked, until the last of these has expired. */
  revocationsKept: 65_536,
  /**
   * Keys are fetched again for one that is not known, but no more often than this; and now and then anyway.
   */
  keysRetryMs: 5_000,
  keysKeptMs: 10 * 60_000,
  /** Lifetime of the identity token that a gateway signs for a service. It is renewed before it expires. */
  passLifetimeMs: 60_000,
  passRenewedBeforeMs: 20_000,
  /** How long a gateway may take to respond. */
  gatewayTimeoutMs: 1_000,
  /** An unknown key of a gateway is looked up this many times, at this interval. */
  gatewayKeysAttemptsMax: 3,
  gatewayKeysRetryMs: 100,
} as const;
