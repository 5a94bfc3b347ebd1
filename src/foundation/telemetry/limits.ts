import { connectionIdleMs } from '../tls/index.ts';

/** Bounds of telemetry. */
export const limits = {
  /**
   * The maximum number of characters buffered for the log destination. Further lines are dropped and counted.
   */
  logWaitingCharsMax: 4 * 1024 * 1024,
  /**
   * The maximum length of one log field's value, in characters. A longer value is truncated, and its length
   * is noted.
   */
  logValueCharsMax: 32 * 1024,
  /** The time between two lines about the consequences of a `LastingError`. */
  lastingErrorPauseMs: 60_000,
  /** Nested objects in a field are followed this deep. */
  logDepthMax: 5,
  /** Entries of one nested object or array that are shown. */
  logEntriesMax: 100,
  /**
   * The maximum number of field names for which the JSON form, and whether the name denotes a secret, are
   * cached.
   */
  fieldNamesKnownMax: 1_000,
  /** This many writes per second are made without a delay, so that a quiet process logs at once. */
  logPromptWritesPerS: 50,
  /**
   * Further writes are batched for this long, because each wakes a thread and the reader. The pause is
   * skipped once `logPausedCharsMax` characters are waiting.
   */
  logPauseMs: 10,
  logPausedCharsMax: 32 * 1024,
  /** The delay before retrying a destination that accepts no more bytes. */
  logRetryMs: 20,
  /** How long a process that ends waits for a slow destination to take the last lines. */
  logFlushTimeoutMs: 500,
  /** Maximum series of one metric, as in OpenTelemetry. Further ones share an overflow series. */
  seriesMax: 2_000,
  /** Head sampling keeps this fraction of the traces, within a minimum and a maximum number per second. */
  sampledShare: 0.05,
  sampledPerSMin: 10,
  sampledPerSMax: 100,
  /** A request this slow is kept regardless of head sampling. */
  slowMs: 500,
  /**
   * The maximum number of failed, retried and slow requests that are traced per second. If all requests fail,
   * a sample is enough.
   */
  remarkablePerSMax: 100,
  /** The maximum number of outgoing calls that are buffered for one request's trace. */
  callsPerRequestMax: 100,
  /**
   * The maximum number of spans or log records that are serialised together into one string (a row).
   * Serialising this many blocks the event loop for under a millisecond.
   */
  recordsInRowMax: 256,
  /**
   * The maximum number of rows (groups of records serialised together) that may wait for export. Beyond this
   * the oldest row is dropped.
   */
  rowsWaitingMax: 32,
  recordsWaitingCharsMax: 16 * 1024 * 1024,
  /** Serialised records are added to an export request until it has this many characters. */
  requestChars: 512 * 1024,
  /** Requests up to this size, which is almost all, use pooled buffers. */
  requestBytesKeptMax: 1024 * 1024,
  /** How long a record waits for its batch to fill. */
  exportDelayMs: 1_000,
  /** The timeout of an export request, and the longest backoff before a retry. */
  exportTimeoutMs: 5_000,
  /**
   * The idle timeout of an export connection. It is shorter than that of common servers, so that the exporter
   * closes first.
   */
  connectionIdleMs,
  exportBackoffMaxMs: 30_000,
  /** Bytes of a backend's response that are read, and characters of it that are logged. */
  responseBytesMax: 64 * 1024,
  responseCharsLoggedMax: 300,
  /** The minimum interval between warnings about the export of one signal. */
  exportWarningEveryMs: 60_000,
  /**
   * The number of consecutive retryable failures that are tolerated before the first warning, so that a
   * collector's restart causes none.
   */
  exportFailuresQuietMax: 2,
  /** The interval between metric exports. */
  metricsEveryMs: 10_000,
} as const;
