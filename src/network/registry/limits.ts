/** Defaults and bounds of the registry and its client. */
export const limits = {
  /** Default time for which an instance stays listed without a renewal. */
  leaseMs: 6_000,
  leaseMsMin: 1_000,
  leaseMsMax: 60_000,
  /**
   * A lease is renewed after a third of its length, and at least this often, so that a restarted registry
   * hears from all instances while it warms up.
   */
  renewMsMax: 2_000,
  /**
   * After its start a registry's list counts as incomplete for this long: three renewals of every instance.
   */
  warmingMs: 6_000,
  /** The warm-up is extended while instances keep registering again late, up to this long after the start. */
  warmingMsMax: 60_000,
  /** How often the registry looks for leases that ran out. */
  tickMs: 250,
  /**
   * A registry that was not running for longer than this (paused, swapped out) adds the gap to every lease.
   */
  stallMs: 1_000,
  /**
   * If more than half of all leases, and at least this many, expire together, the registry suspects its own
   * connectivity and keeps them for a while.
   */
  massExpiryMin: 4,
  massExpiryHoldMs: 30_000,
  /**
   * The grace period for the remaining instances once most have renewed: the longest backoff plus a renewal.
   */
  massExpiryRecoverMs: 4_000,
  instancesMax: 10_000,
  /** The maximum size of one instance as JSON. The largest valid metadata fits, if it is plain text. */
  instanceBytesMax: 12 * 1024,
  /**
   * The size limit of all listed instances as JSON. Beyond it no instance is added, so that any client can
   * read a snapshot.
   */
  listBytesMax: 8 * 1024 * 1024,
  /**
   * The minimum number of changes kept for watchers that resume; up to twice as many are kept between trims.
   * A watcher that is further behind gets a snapshot. The longest replay, at `instanceBytesMax` per change,
   * must fit in `watchersUnreadBytesMax`.
   */
  historyMax: 2_048,
  /**
   * A watcher that missed more changes than this, and more than there are instances, gets a snapshot, which
   * is then shorter than the replay.
   */
  replayMax: 64,
  /** How many removed incarnations are remembered, so that they cannot register again. */
  fencesMax: 10_000,

  bodyBytesMax: 16 * 1024,
  incarnationCharsMax: 64,
  zoneCharsMax: 64,
  hostCharsMax: 253,
  weightMax: 1_000,
  metadataEntriesMax: 32,
  metadataKeyCharsMax: 64,
  metadataValueCharsMax: 256,

  watchersMax: 2_000,
  /**
   * A watcher with more unread bytes than this, not counting its initial frames, is disconnected. It can
   * resume later.
   */
  watcherQueueBytesMax: 256 * 1024,
  /** A watcher that has not read its data, such as its snapshot, within this time is disconnected. */
  watcherTakeMs: 10_000,
  /**
   * Maximum unread bytes of all watchers together, counting each frame once. Beyond it, the watcher that has
   * been behind for longest is disconnected.
   */
  watchersUnreadBytesMax: 64 * 1024 * 1024,
  /** Interval of keep-alives on an idle stream. */
  keepAliveMs: 2_000,
  /** A stream silent for this long is dead: three keep-alives were missed. */
  silenceMs: 7_000,

  /** Timeout from opening a watch stream to the first byte of its response. */
  openTimeoutMs: 1_000,
  /**
   * How long a watcher without a list waits for any registry before it reports `unreachable`. It is well
   * above `openTimeoutMs`, because a busy process may read no input in its first second.
   */
  askingMs: 3_000,
  /**
   * After a reconnect, a watcher keeps the instances that the registry does not list yet until this many
   * keep-alives have arrived. Counting keep-alives instead of local time gives those instances three renewal
   * intervals to register again, even if the stream is delayed.
   */
  confirmBeats: 5,
  /** A timer that fires this late means that the process was paused. */
  lateWakeMs: 200,
  /** Timeout of one PUT or DELETE, including the connection. */
  requestTimeoutMs: 1_000,
  /** Timeout of deregistration during a drain, including retries. */
  withdrawMs: 1_000,
  /**
   * The backoff ceiling doubles from the minimum up to the maximum. The actual delay is random, between half
   * of the ceiling and the ceiling.
   */
  backoffMinMs: 100,
  backoffMaxMs: 2_000,
  /** Delay after a response that a quick retry will not change: key refused, superseded, rejected. */
  refusedRetryMs: 2_000,

  /**
   * The maximum number of instances that the registry health-checks because they do not renew a lease. Each
   * step of the probing state machine scans them all.
   */
  enrolmentsMax: 1_000,
  /** Maximum delay between a response and the next probe. Jitter shortens it by up to `probeSpread`. */
  probeIntervalMs: 2_000,
  probeSpread: 0.2,
  /** Timeout of one probe, including the connection and the response body. */
  probeTimeoutMs: 1_000,
  /** Failures in a row that take an instance off the list. */
  probeFailuresMax: 2,
  /** Delay after the first failed probe. It doubles with each further failure. */
  probeBackoffMinMs: 1_000,
  probeBackoffMaxMs: 30_000,
  /** Maximum probes in flight. Even 1000 hanging instances are all probed within 16 s. */
  probesUnderWayMax: 64,
  /**
   * The lease that a successful probe renews. It matters only when no registry probes any more, and must
   * outlast the longest wait for a probe slot.
   */
  probeLeaseMs: 20_000,
  /** An instance is no longer probed after this long without a success. */
  probeForgetMs: 24 * 60 * 60_000,

  /**
   * Timeout of one Redis command, including its reply. It is shorter than `requestTimeoutMs`, so that the
   * client gets a response.
   */
  storeCommandMs: 800,
  /** Timeout from connecting to Redis to its first useful reply. */
  storeConnectMs: 2_000,
  /** Maximum Redis commands in flight. Beyond it the registry reports that it is busy. */
  storeCommandsMax: 2_000,
  /** How long one read of new changes blocks in Redis, and how many changes it returns at most. */
  storeFollowMs: 250,
  storeFollowMax: 256,
  /** A registry that stays behind Redis for this long reloads the whole list. */
  storeBehindMs: 1_000,
  /**
   * Watch streams end when Redis has not responded for this long, because another registry may still reach
   * it.
   */
  storeAwayMs: 3_000,
  /** Maximum length of an unexpected Redis reply that is quoted in a message. */
  storeReplyCharsMax: 200,
  storePrefixCharsMax: 128,

  /**
   * The size limit of one line, and of one event, of a watch stream. A snapshot of `listBytesMax` fits, with
   * room to spare.
   */
  sseLineCharsMax: 16 * 1024 * 1024,
  answerBytesMax: 64 * 1024,
} as const;
