/** Limits that the services share. */
export const limits = {
  /** Ids are 32-bit whole numbers from 1 on. */
  idMax: 2_147_483_647,
  /** Retry delay after user changes could not be fetched or delivered. */
  followRetryMs: 500,
  /** The longest grace period of an account deletion. */
  graceSMax: 90 * 86_400,
  /** How long a request that must work while authen is down waits for it. */
  optionalCallTimeoutMs: 1_000,
  /** Timeout for looking up a user at authen. */
  checkTimeoutMs: 1_500,
  /** Rows in one response of an export endpoint. Reading them blocks a SQLite source. */
  pageRowsMax: 5_000,
  /** How long a session is fresh after its password was given. */
  freshSessionMs: 15 * 60_000,
  /** How long after a deletion a SQLite file is rewritten. */
  scrubDelayMs: 3_600_000,
  quotaWindowMs: 86_400_000,
  /** How long a mail server may take to accept a connection, and to greet. */
  smtpTimeoutMs: 10_000,
  /** How long a mail is retried after a refusal that may be about its recipient. */
  unclearRefusalRetryMs: 86_400_000,
  failedMailsListedMax: 200,
  failedMailKeptMs: 30 * 86_400_000,
} as const;
