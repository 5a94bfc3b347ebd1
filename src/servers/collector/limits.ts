/** Bounds of the collector. */
export const limits = {
  /** Size of a request body, both compressed and decompressed. */
  bodyBytesMax: 16 * 1024 * 1024,
  /**
   * The maximum number of protobuf messages in a request, such as attributes and their values. This bounds
   * the cost of decoding.
   */
  valuesMax: 500_000,
  /**
   * The maximum number of log records, spans or metric data points in a request. This bounds the cost of
   * storing.
   */
  recordsMax: 50_000,
  /**
   * Maximum text that one request expands to, in rows and search terms: two and a half times the largest
   * body.
   */
  expandedCharsMax: 40 * 1024 * 1024,
  /**
   * The characters that each non-empty histogram bucket counts towards `expandedCharsMax`. They cover two
   * bounds, a count, and the time to format them.
   */
  bucketChars: 128,
  /**
   * The heap limit of the writer thread, far above what it needs. Without a limit, V8 lets more garbage
   * accumulate.
   */
  storeHeap: { maxOldGenerationSizeMb: 512, maxYoungGenerationSizeMb: 12 },
  /** Bytes of requests that are accepted but not yet stored. Further requests get 429 with Retry-After. */
  waitingBytesMax: 64 * 1024 * 1024,
  waitingMax: 1_024,
  /**
   * The timeout for receiving a whole request, whose partial body takes up queue capacity. Senders time out
   * by then anyway.
   */
  requestTimeoutMs: 10_000,
  retryAfterMs: 1_000,
  /** Remembered Idempotency-Keys, which cover a few minutes of a fleet's requests. */
  keysKnownMax: 10_000,
  /** A transaction ends at this expanded size, or at `recordsMax`. Its last request may exceed the limit. */
  transactionBytesMax: 8 * 1024 * 1024,

  /** How far a record's timestamp may be ahead of the collector's clock, and how far behind. */
  aheadMs: 10 * 60_000,
  behindMs: 24 * 3_600_000,
  /** Total text of one log record or span, of a series' identifying attributes, or of a resource. */
  recordCharsMax: 256 * 1024,
  /** Length of a service or instance name, which every result repeats. Longer names are truncated. */
  nameCharsMax: 1_024,
  /**
   * The maximum number of buckets in one histogram. More buckets would exceed the size limit of a record when
   * stored as text.
   */
  bucketsMax: 16_384,
  /** Characters of a body, or of all attributes, that are indexed for search. */
  searchableCharsMax: 8 * 1024,
  /** The size of the cache of decoded log attributes. */
  knownFieldsMax: 10_000,
  knownFieldBytesMax: 256,
  /** A source or series with a longer description than this is cached by its hash. */
  knownKeyCharsMax: 512,

  /** The period that one file covers. */
  sliceMs: 3_600_000,
  /** A file is rotated earlier at this share of the disk budget, or of the disk if that is smaller. */
  sliceShare: 1 / 8,
  /**
   * Maximum distinct telemetry sources per file, where each restart counts as a new one. A record id has
   * twelve bits for the source.
   */
  sourcesMax: 4_095,
  seriesMax: 100_000,
  /**
   * A file that has reached `sourcesMax` or `seriesMax` is rotated after this time, which bounds how long a
   * new source is rejected.
   */
  crowdedSliceMs: 5 * 60_000,
  /** Headroom below the disk budget for what one SQLite transaction may add, including its journal. */
  headroomBytes: 96 * 1024 * 1024,
  /** How long to wait for a file lock, which a thread holds while it recovers the file after a crash. */
  busyMs: 5_000,
  /** Log records are counted in time buckets of this length. */
  countStepMs: 10_000,

  /**
   * The maximum number of words and phrases per search. Each excluded term nests the query one level deeper,
   * and SQLite allows at most 256 levels.
   */
  termsMax: 100,
  /** The maximum page size of a query. */
  pageMax: 1_000,
  pageCharsMax: 4 * 1024 * 1024,
  tracesMax: 200,
  spansPerTraceMax: 10_000,
  /** The total size of a trace's fields and events. Spans beyond this or the span limit are omitted. */
  traceCharsMax: 32 * 1024 * 1024,
  countStepsMax: 120,
  seriesStepsMax: 1_500,
  groupsMax: 1_000,
  /** The maximum number of metric data points that one query scans. */
  pointsMax: 500_000,
  /** Queued queries. Further ones get 429. */
  queriesWaitingMax: 100,
  /** The longest gap between a metric's points for which it still has a rate and a last value. */
  pointGapMs: 150_000,

  /** Concurrent live tails, and the records that each receives from one transaction. */
  tailsMax: 64,
  tailBurstMax: 200,
  /** A live log tail whose client leaves more than this many bytes unread is closed. */
  tailUnreadBytesMax: 4 * 1024 * 1024,
  keepAliveMs: 5_000,

  /** The size of the forwarding queue. When it is full, the oldest request is dropped. */
  forwardBytesMax: 32 * 1024 * 1024,
  forwardAtOnce: 4,
  forwardTimeoutMs: 10_000,
  forwardBackoffMs: 500,
  forwardBackoffMaxMs: 30_000,
  /** The time allowed to flush the forwarding queue at shutdown. */
  forwardLastMs: 1_500,

  /** How often the host name of an optional destination is looked up. */
  shippingLookupMs: 5_000,
  /** The maximum number of log records in one batch for Elasticsearch or Logstash. */
  shippedRecordsMax: 2_000,
  shippedCharsMax: 2 * 1024 * 1024,
  /** How often a shipper that has caught up looks for new records. */
  shippingPollMs: 500,
  shippingTimeoutMs: 60_000,
  shippingBackoffMs: 250,
  shippingBackoffMaxMs: 10_000,
  /** Rejected records are all counted, and logged at most this often. */
  rejectionLogMs: 60_000,
} as const;
