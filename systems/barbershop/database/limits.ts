/** Bounds of a service's database. */
export const limits = {
  /** For another process to finish its write to the same SQLite file. */
  busyMs: 2_000,
  /** Between two tries to write: 1 ms at first, doubled up to this. */
  busyRetryMaxMs: 32,
  /** Connections of one instance to PostgreSQL. */
  connectionsMax: 10,
  /** For a connection to PostgreSQL, and for the answer to a statement. */
  connectTimeoutMs: 1_500,
  statementTimeoutMs: 5_000,
  /** Then PostgreSQL ends the transaction of an instance that hangs: before those who wait for it give up. */
  idleInTransactionMaxMs: 2_000,
} as const;
