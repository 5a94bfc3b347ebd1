/** Limits of tokens and their caches. */
export const limits = {
  /** Equal to the gateway's header limit, because a token that lists groups can be large. */
  tokenCharactersMax: 32 * 1024,
  /** Maximum valid tokens cached. The least recently verified are evicted first. */
  tokensKept: 65_536,
  tokenCharactersKept: 64 * 1024 * 1024,
  /** Maximum invalid tokens cached, and for how long. */
  refusedKept: 1_024,
  refusedKeptMs: 10_000,
  /** Tolerated clock skew between issuer and verifier. */
  clockToleranceS: 5,
  /** Maximum users whose revocation is remembered, each until their last token has expired. */
  revocationsKept: 65_536,
  /** Minimum interval between fetches for an unknown key. Keys are also refreshed periodically. */
  keysRetryMs: 5_000,
  /** The maximum number of distinct unknown keys that may each cause a fetch within `keysRetryMs`. */
  unknownKeysMax: 8,
  keysKeptMs: 10 * 60_000,
  /** Lifetime of the identity token that a gateway signs for a service. It is renewed before it expires. */
  passLifetimeMs: 60_000,
  passRenewedBeforeMs: 20_000,
  /** How long a gateway may take to respond. */
  gatewayTimeoutMs: 1_000,
  /** An unknown key of a gateway is looked up this many times, at this interval. */
  gatewayKeysAttemptsMax: 3,
  gatewayKeysRetryMs: 100,

  /**
   * The cost of a password hash (RFC 9106; OWASP's choice of 2026: 19 MiB, two passes). Changing it is safe:
   * a password is rehashed at the next sign-in.
   */
  argon2: { memoryKib: 19_456, passes: 2, parallelism: 1 },
  hashBytes: 32,
  saltBytes: 16,
  /**
   * The maximum number of passwords being hashed or queued for hashing. Further requests are refused with
   * Retry-After.
   */
  hashesPendingMax: 32,

  /** How long a key is used for signing, and how long before that it is published. */
  keyRotationMs: 7 * 24 * 3_600_000,
  keyAnnouncedMs: 3_600_000,
  /** How often an issuer loads the keys that other instances have made. */
  keysReloadMs: 60_000,
  tokenLifetimeMs: 15 * 60_000,
} as const;
