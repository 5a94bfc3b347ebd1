import { accountLimits } from '../contracts/limits.ts';

/** Limits and timeouts of the authen service. */
export const limits = {
  ...accountLimits,
  port: 8200,
  /** The body limit, which fits the longest sign-up with a margin. */
  bodyBytesMax: 16 * 1024,

  linkLifetimeMs: {
    setup: 7 * 86_400_000,
    invitation: 7 * 86_400_000,
    email: 86_400_000,
    'sign-in': 86_400_000,
    reset: 3_600_000,
  },
  /** An expired link stays until the job of its unsent mail has seen it. */
  expiredLinkKeptMs: 10 * 60_000,
  /** The mails that users can cause in a day. */
  mailsPerMailboxMax: 5,
  mailsPerClientMax: 30,
  /** The sign-ups from one network in a day, in a managed shop. */
  signUpsPerClientMax: 30,
  /** The maximum number of users in one response. `?after=<id>` returns the next page. */
  usersListedMax: 10_000,
  /** The maximum rows whose username key is backfilled in one statement. */
  keysFilledMax: 200,

  /** The cost of a password hash. Changing it is safe: a password is rehashed at the next sign-in. */
  argon2: { memoryKib: 19_456, passes: 2, parallelism: 1 },

  /** The window in which failed sign-ins are counted. Beyond a limit, sign-ins are refused until it ends. */
  attemptsWindowMs: 10 * 60_000,
  /**
   * Attempts per pair of address and account. Counting per address keeps another client from locking the
   * owner out.
   */
  attemptsAtAccountMax: 20,
  /** Attempts per address, across all accounts. */
  attemptsOfAddressMax: 200,
  /** Attempts per account, across all addresses. */
  attemptsOnAccountMax: 1_000,

  /** The lifetime of a token. A refresh issues a new token with a full lifetime. */
  tokenLifetimeMs: 15 * 60_000,
  /** After this time a user has to sign in again. */
  sessionMsMax: 30 * 24 * 3_600_000,
  devicesPerUserMax: 20,

  /** How often instances load new signing keys, and delete expired keys and sign-in attempt counters. */
  upkeepMs: 60_000,

  /** The maximum number of changed users in one response. */
  changesReadMax: 1_000,
  revocationsInFlightMax: 32,
  /** How long a request waits for a change. */
  changesWaitMs: 2_000,
  /** How often changes by other instances are polled, where those cannot send a notification. */
  changesLookMs: 100,

  sleepS: 20,
  sleepSMax: 3_600,
} as const;
