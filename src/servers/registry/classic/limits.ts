/**
 * Bounds of registration through `POST /register`. Those of the health probes are in
 * network/registry/limits.ts.
 */
export const limits = {
  /** The port of a registration that names none, which is the HTTP default. */
  portDefault: 80,
  /** A longer id is shortened with a hash, because the registry accepts at most 128 characters. */
  idCharsMax: 128,
  /** The maximum number of hosts, addresses and CIDRs in REGISTER_ALLOW. */
  allowedMax: 256,

  /** Bytes read of a probe's response. The rest is not awaited. */
  probeResponseBytesMax: 16 * 1024,
  /** Bytes of the headers of a probe's response. */
  probeHeadBytesMax: 16 * 1024,

  /** The maximum number of registration changes that are queued while earlier changes are being stored. */
  changesWaitingMax: 256,
  /** Retry-After for a full queue, and for registrations that cannot be stored. */
  retryAfterMs: 1_000,
  /**
   * How often the stored registrations are reloaded, so that registries that share them learn of each other's
   * changes.
   */
  refreshMs: 5_000,
  /**
   * Rejected registrations that may have been stored anyway and await rollback. The oldest is evicted first.
   */
  rollbacksMax: 256,

  /** Large enough for 1000 registrations with the longest names. */
  enrolmentsFileBytesMax: 1024 * 1024,
  /** Maximum number of the data folder's ancestors that are synced when it is created. */
  foldersAboveMax: 32,
} as const;
