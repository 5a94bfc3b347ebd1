export const limits = {
  /** Certificate files are read again for a new connection once the last read is this old. */
  reloadMs: 1_000,
  handshakeTimeoutMs: 10_000,
  /** At most one warning about refused certificates per port in this time. */
  warnEveryMs: 5_000,
} as const;
