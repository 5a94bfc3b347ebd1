/**
 * Limits and timeouts of the causal store. Those a deployment may change are options of `openCausalStore`.
 */
export const limits = {
  /** How long a request waits for its token's dependencies. */
  causalWaitMs: 50,
  /** Maximum number of waiting requests. Further ones are refused at once. */
  waitingMax: 10_000,
  /** Maximum total size of the keys and values of waiting requests, in characters. */
  waitingCharactersMax: 64 * 1024 * 1024,
  /** How long a write waits for the local disk. A full disk could otherwise block it for ever. */
  durableWaitMs: 2_000,
  /** A write with `copies` above 1 waits this long for the other disks. */
  copiesWaitMs: 1_000,
  /** Maximum number of writes that wait for other disks. Further writes are reported as unconfirmed. */
  copiesWaitingMax: 10_000,

  /** Interval of anti-entropy, the exchange of version vectors. */
  antiEntropyMs: 3_000,
  /**
   * The first anti-entropy exchange after a partition is delayed by `antiEntropyMs` times a random factor
   * between this minimum and the maximum below.
   */
  healPeriodsMin: 0.9,
  healPeriodsMax: 1.5,
  /** A link that is silent for longer counts as partitioned. */
  cutMs: 750,
  /** A member that is silent for longer is no longer considered alive. */
  deadMs: 3_000,
  /** How long the initial members are considered alive before they have first been heard from. */
  graceMs: 10_000,

  /** The earliest plausible wall-clock time: 2026-01-01. */
  wallMsMin: 1_767_225_600_000,
  /**
   * A record's timestamp may be at most this far ahead of the local wall clock. Later ones could exhaust the
   * range of timestamps.
   */
  stampAheadMsMax: 10 * 365 * 24 * 60 * 60_000,
  /** Maximum entries of a causal token. A longer token is treated as invalid. */
  tokenEntriesMax: 4_096,
  tokenCharactersMax: 128 * 1024,

  /** How many claims are remembered for each pair of reporting replica and origin. */
  claimStepsMax: 8,
  /** Interval at which a member reports newly applied records to its peers, when a report is needed. */
  claimEveryMs: 1_000,

  /** Maximum size of the records kept in memory for lagging peers. A peer further behind gets a snapshot. */
  logBytesMax: 64 * 1024 * 1024,
  logRecordsMax: 400_000,
  /** Maximum size of the records that arrived before their dependencies. */
  heldBytesMax: 16 * 1024 * 1024,
  heldRecordsMax: 50_000,
  heldOriginsMax: 1_024,
  /** Maximum size of the records in one message to a peer. */
  batchBytesMax: 256 * 1024,

  /** A blank replica serves requests once no peer has responded for this long. */
  firstContactMs: 1_000,
  /** What a key costs in memory besides its text and its value, for the quota. */
  keyOverheadBytes: 400,

  /** A join request is repeated after this long without a result. */
  joinMs: 3_000,
  /** A replica that no peer admits says so after this long. */
  stalledMs: 15_000,

  /** Maximum records of one incarnation: 8,900 years at a thousand per second. */
  sequenceMax: 2 ** 48,
  membersMax: 256,
  /** Maximum length of a store's name, which is that of a service's name. */
  nameCharactersMax: 63,
  /**
   * Maximum resubmissions remembered for one origin's records. Each comes from a join of 0.8.0 or
   * earlier.
   */
  standInsMax: 16,
  /** The number of one origin's tombstones at which the superseded ones are dropped. */
  gravesSweptMin: 1_024,
  /** Maximum number of current and former members. */
  addressesMax: 65_536,
  /**
   * Maximum size of a record. A record of this size still fits into one link message after a full batch or a
   * snapshot piece.
   */
  recordBytesMax: 3.5 * 1024 * 1024,
  /** Maximum origins accepted from peers, which is the number of starts of all replicas together. */
  originsTakenMax: 128_000,
  /**
   * A replica refuses to start once all replicas together have started this often. It exceeds
   * `originsTakenMax`, so that no peer can cause the refusal.
   */
  startsMax: 130_000,
  /** Once all replicas together have started this often, each start warns that `startsMax` is approaching. */
  startsWarn: 64_000,
  /** Maximum origins in a vector. It exceeds the limits above, since many replicas may start at once. */
  originsMax: 131_072,
  /**
   * Maximum size of a key, in UTF-16 code units, and of a value, as JSON text. A record must fit one link
   * message.
   */
  keyCharactersMax: 1_024,
  valueCharactersMax: 1_100_000,
  /**
   * If tombstones remain although all members are present, a replica announces again what it has applied
   * after this long, with exponential backoff.
   */
  nudgeMs: 15_000,
  nudgeMsMax: 900_000,
  /** Interval between warnings about a condition that needs an operator, such as an absent member. */
  warnEveryMs: 60_000,
  /** How long a member must have been out of the view before the first warning. */
  absenceWarnMs: 10_000,
  /** Maximum keys in one page of a listing. */
  pageKeysMax: 1_000,

  /** The number of entries scanned for a snapshot in one event-loop turn. */
  scanEntriesPerTurn: 2_000,
  snapshotChunkBytes: 128 * 1024,
  /** Maximum characters of the values that changed during a scan and are sent in its final step. */
  scanRestCharactersMax: 4 * 1024 * 1024,
  /** A snapshot's trailer (the last changes, members and claims) is sent in pieces of this size. */
  snapshotPieceBytes: 256 * 1024,
  /** Maximum size of the whole trailer that a peer may send. */
  snapshotEndBytesMax: 64 * 1024 * 1024,
  /**
   * Maximum size of a snapshot chunk. A chunk and its length prefix fit into one write to a link, and a chunk
   * can hold `snapshotPieceBytes` plus any one value.
   */
  snapshotChunkBytesMax: 4 * 1024 * 1024 - 4,
  /** A snapshot is read from the link only while less than this is queued for the disk. */
  stageQueueBytesMax: 4 * 1024 * 1024,
  /** A disk that has made nothing durable for this long counts as hung, as in the replicated log. */
  flushOverdueMs: 10_000,
  /** Either side aborts a snapshot transfer that makes no progress for this long. */
  snapshotStallMs: 10_000,
  /**
   * Records are sent to a peer only while less than this is queued on its link, so that control messages
   * always fit.
   */
  linkQueueBytesMax: 1024 * 1024,
  /**
   * Maximum keys that changed during a scan and are sent in its final step. With more, the scan makes another
   * pass.
   */
  scanRestMax: 2_000,
  /** Snapshots sent to peers at the same time. */
  snapshotsMax: 2,
  /** The journal is compacted once it has grown by this much, or by twice the last snapshot. */
  journalBytesMin: 64 * 1024 * 1024,
  /** Delay before a failed compaction is retried. */
  shortenRetryMs: 30_000,
} as const;

/** Buffer and batch sizes, which a deployment with much or little memory may change. */
export type BufferLimits = {
  readonly [Name in
    | 'logBytesMax'
    | 'logRecordsMax'
    | 'heldBytesMax'
    | 'heldRecordsMax'
    | 'batchBytesMax'
    | 'scanEntriesPerTurn'
    | 'scanRestMax'
    | 'linkQueueBytesMax'
    | 'journalBytesMin']: number;
};
