/** Bounds and times of authen. */
export const limits = {
  port: 8200,
  /** What a request may bring: the longest sign-up with room to spare. */
  bodyBytesMax: 16 * 1024,

  /** Characters, as people count them. */
  usernameLengthMax: 32,
  passwordLengthMax: 128,
  nameLengthMax: 16,
  /** Users in one answer; `?after=<id>` has those that follow. */
  usersListedMax: 10_000,
  ratingMax: 5,
  /** Rows that get their username key in one statement. */
  keysFilledMax: 200,

  /**
   * What a password costs to try (RFC 9106; OWASP's choice of 2026: 19 MiB, two passes). Changing it is
   * safe: who signs in gets a hash with the new ones.
   */
  argon2: { memoryKib: 19_456, passes: 2, parallelism: 1 },
  hashBytes: 32,
  saltBytes: 16,
  /** Passwords being hashed or waiting for it; one more is refused with Retry-After. */
  hashesPendingMax: 32,

  /** Failed sign-ins within `attemptsWindowMs`: further ones are refused until it is over. */
  attemptsWindowMs: 10 * 60_000,
  /** By one address at one account: somebody else cannot lock its owner out with these. */
  attemptsAtAccountMax: 20,
  /** By one address at all accounts. */
  attemptsOfAddressMax: 200,
  /** At one account by all addresses. */
  attemptsOnAccountMax: 1_000,

  /** A token is good for so long; a refreshed one goes on from there. */
  tokenLifetimeMs: 15 * 60_000,
  /** After that long somebody has to sign in again. */
  sessionMsMax: 30 * 24 * 3_600_000,

  /** How long a key signs, and how long before that others can already fetch it. */
  keyRotationMs: 7 * 24 * 3_600_000,
  keyAnnouncedMs: 3_600_000,
  /** How often instances look for new keys, and take old ones and old attempts away. */
  upkeepMs: 60_000,

  /** Changed users that are told at once. */
  changesReadMax: 1_000,
  /** How long somebody waits for the next one, and how often it is looked for what other instances change. */
  changesWaitMs: 2_000,
  changesLookMs: 100,

  sleepS: 20,
  sleepSMax: 3_600,
} as const;
