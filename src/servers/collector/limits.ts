/** Bounds of the collector. */
export const limits = {
  /** Size of a request body, both compressed and decompressed. */
  bodyBytesMax: 16 * 1024 * 1024,
  /** Messages in a request, such as attributes and their values. This bounds the cost of decoding. */
  valuesMax: 500_000,
  /** Log records, spans and points in a request. This bounds the cost of storing. */
  recordsMax: 50_000,
  /** Text that one request becomes, in rows and search words: two and a half times the largest body. */
  expandedCharsMax: 40 * 1024 * 1024,
  /** What a non-empty histogram bucket counts as: two bounds, a count, and the time to format them. */
  bucketChars: 128,
  /** Heap of the writing thread, far above what it needs. By default V8 lets more garbage pile up. */
  storeHeap: { maxOldGenerationSizeMb: 512, maxYoungGenerationSizeMb: 12 },
  /** Bytes of requests that are accepted but not yet stored. Further requests get 429 with Retry-After. */
  waitingBytesMax: 64 * 1024 * 1024,
  waitingMax: 1_024,
  /** Timeout for receiving a whole request, whose partial body takes up capacity. Senders wait no longer. */
  requestTimeoutMs: 10_000,
  retryAfterMs: 1_000,
  /** Remembered Idempotency-Keys, which cover a few minutes of a fleet's requests. */
  keysKnownMax: 10_000,
  /** Requests that are stored in one transaction, as they expand, or `recordsMax`; the last may exceed it. */
  transactionBytesMax: 8 * 1024 * 1024,

  /** How far a time may lie ahead of the collector's clock, and how far behind. */
  aheadMs: 10 * 60_000,
  behindMs: 24 * 3_600_000,
  /** Total text of one log record or span, of a series' identifying attributes, or of a resource. */
  recordCharsMax: 256 * 1024,
  /** Length of a service or instance name, which every result repeats. Longer names are truncated. */
  nameCharsMax: 1_024,
  /** Buckets of one histogram. The text of more would exceed the size of a record. */
  bucketsMax: 16_384,
  /** Characters of a body, or of all attributes, that are indexed for search. */
  searchableCharsMax: 8 * 1024,
  /** Fields of log records that are remembered, so that they are read once. */
  knownFieldsMax: 10_000,
  knownFieldBytesMax: 256,
  /** A source or series with a longer description is remembered by its hash. */
  knownKeyCharsMax: 512,

  /** A file holds what came in this time, */
  sliceMs: 3_600_000,
  /** unless it grows to this share of the disk budget before, or of a disk that has less. */
  sliceShare: 1 / 8,
  /** Instances, each start of one counted, that a file knows; an id has twelve bits for them. */
  sourcesMax: 4_095,
  seriesMax: 100_000,
  /** A file at that limit is rotated after this time, which bounds how long a new source is rejected. */
  crowdedSliceMs: 5 * 60_000,
  /** Room below the budget for what one transaction may add, its journal included. */
  headroomBytes: 96 * 1024 * 1024,
  /** How long to wait for a file lock, which a thread holds while it recovers the file after a crash. */
  busyMs: 5_000,
  /** Logs are counted in steps of this length. */
  countStepMs: 10_000,

  /** Words and phrases of a search. SQLite nests those that must not be there, 256 levels deep at most. */
  termsMax: 100,
  /** Of a query. */
  pageMax: 1_000,
  pageCharsMax: 4 * 1024 * 1024,
  tracesMax: 200,
  spansPerTraceMax: 10_000,
  /** Fields and events of a trace; the spans beyond are left out, as are those that are too many. */
  traceCharsMax: 32 * 1024 * 1024,
  countStepsMax: 120,
  seriesStepsMax: 1_500,
  groupsMax: 1_000,
  /** Points that one query scans. */
  pointsMax: 500_000,
  /** Queued queries. Further ones get 429. */
  queriesWaitingMax: 100,
  /** A metric that is reported this rarely still has a rate and a last value. */
  pointGapMs: 150_000,

  /** Live tails at the same time, and records that each gets of one transaction. */
  tailsMax: 64,
  tailBurstMax: 200,
  /** A tail that leaves more than this unread is ended. */
  tailUnreadBytesMax: 4 * 1024 * 1024,
  keepAliveMs: 5_000,

  /** What waits to be forwarded; the oldest is dropped for the newest. */
  forwardBytesMax: 32 * 1024 * 1024,
  forwardAtOnce: 4,
  forwardTimeoutMs: 10_000,
  forwardBackoffMs: 500,
  forwardBackoffMaxMs: 30_000,
  /** For what still waits when the collector stops. */
  forwardLastMs: 1_500,

  /** How often the host name of an optional destination is looked up. */
  shippingLookupMs: 5_000,
  /** One batch for Elasticsearch or Logstash. */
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
