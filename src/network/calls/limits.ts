/** Defaults and bounds of calls. All are on without configuration. */
export const limits = {
  /**
   * The default timeout of a whole call, including retries. The caller or an inherited deadline can override
   * it.
   */
  callTimeoutMs: 1_000,
  /** The longest timeout that a caller may set. */
  callTimeoutMsMax: 3_600_000,
  /** The first attempt and at most two more. */
  attemptsMax: 3,
  /**
   * A retryable attempt times out after this multiple of the service's p99 latency, but no sooner than
   * `attemptTimeoutMinMs` (a GC pause is not a failure), and no later than `attemptShareMax` of the call's
   * remaining time.
   */
  attemptTimeoutFactor: 3,
  attemptTimeoutMinMs: 100,
  attemptShareMax: 0.5,
  /**
   * A hedged call goes to a second instance after the service's p95, but no sooner than this. If the p95 is
   * unknown, the delay is `hedgeShare` of the remaining time.
   */
  hedgeAfterMinMs: 10,
  hedgeShare: 0.25,
  /** The samples needed before a latency quantile is used. */
  latencySamplesMin: 20,
  /** How often the latency histogram is rotated. A latency sample is kept for one to two of these periods. */
  latencyGenerationMs: 30_000,
  /** How long a computed quantile is cached. */
  quantileKeptMs: 250,
  /**
   * The retry tokens added to an upstream service's budget per call, and (next field) per second. Retrying a
   * request that was provably not sent costs no token.
   */
  retryBudgetShare: 0.2,
  retryBudgetPerS: 10,
  /**
   * The retry budget is capped at this constant plus the tokens that calls earned in the current and the
   * previous period.
   */
  retryBudgetSavedMin: 50,
  retryBudgetPeriodMs: 1_000,
  /**
   * Full-jitter backoff before retrying a request that may have been sent: random below base x 2^n, up to the
   * cap.
   */
  backoffBaseMs: 10,
  backoffMaxMs: 200,
  /** The maximum number of calls that wait while a service is looked up for the first time. */
  callsWaitingMax: 1_000,
  /**
   * The time constant with which a measured latency decays, and so stops affecting the choice of an instance.
   */
  latencyDecayMs: 10_000,
  /** Latencies below this count as equal, so that a tenth of a millisecond does not decide every choice. */
  latencyToldApartMs: 5,
  /** Caps a latency sample, so that a stream that fails after an hour does not record an hour. */
  latencyLearntMaxMs: 10_000,
  /**
   * The latency penalty for a failure, so that an instance that fails fast attracts no traffic, and the time
   * constant of the penalty's decay. It is tracked apart from the measured latency, whose slower decay would
   * keep an instance idle for most of a minute after one failure.
   */
  failurePenaltyMs: 1_000,
  penaltyDecayMs: 1_000,
  /**
   * For least-in-flight balancing, which ignores latency: the fraction of its weight that an instance loses
   * after a failure, and for how long.
   */
  penaltyAppetite: 0.9,
  penaltyFeltMs: 5_000,
  /**
   * After refusing a connection, an instance is skipped for this time, which doubles with each refusal up to
   * `unreachableMaxMs`. It is skipped only if the service has other instances.
   */
  unreachableBaseMs: 250,
  unreachableMaxMs: 4_000,
  /**
   * How many bytes of a gRPC stream's first messages are buffered for a retry, in case the instance refuses
   * the stream.
   */
  streamReplayBytesMax: 64 * 1024,
  /** The cap on how long an instance is skipped after it sends Retry-After. */
  retryAfterMaxMs: 10_000,
  /** Calls in flight from this process to one instance, excluding streams. */
  inFlightMax: 256,
  /** How many calls of one service may wait for capacity, and for how long. */
  queueLengthMax: 256,
  queueWaitMs: 250,
  /**
   * The largest `queueLengthMax` that a policy may set, because every waiting call holds its request and a
   * timer.
   */
  queueLengthAskedMax: 16_384,
  /**
   * A timer this late means that the process was paused. Pending input is then read for a grace period before
   * any timeout is applied.
   */
  lateWakeMs: 20,
  lateGraceMs: 5,
  /** The Retry-After of a call that is rejected for lack of capacity. */
  tooBusyRetryAfterMs: 1_000,
  /**
   * The length of the sliding window of an instance's successes and failures, and its number of time buckets.
   */
  outcomesWindowMs: 10_000,
  outcomesSlices: 10,
  /**
   * An instance is ejected after `failuresInARow` consecutive failures or `silencesInARow` consecutive
   * attempt timeouts, if the probability of such a run for an instance as healthy as its peers is below
   * `rowChanceMax`.
   */
  failuresInARow: 5,
  silencesInARow: 3,
  /** The largest `ejectAfterFailures` of a policy. */
  ejectAfterFailuresMax: 100,
  rowChanceMax: 1e-6,
  /**
   * An instance is also ejected if it has at least this many attempts in the window, its success rate is
   * below `ejectionGoodShare`, and its failure rate exceeds its peers' by `failureDifferenceMin` and by
   * `failureDeviationsMin` standard deviations.
   */
  ejectionSamplesMin: 20,
  ejectionGoodShare: 0.5,
  failureDifferenceMin: 0.25,
  failureDeviationsMin: 4.5,
  /**
   * The statistical prior for the failure rate of an instance's peers: a few successes and half a failure.
   */
  peersGoodPrior: 3,
  peersBadPrior: 0.5,
  /**
   * An ejection lasts this time x 2^n plus up to 25 % jitter, capped at `ejectionMaxMs`, where n counts the
   * earlier ejections. Each minute without failures lowers n by 1.
   */
  ejectionBaseMs: 5_000,
  ejectionMaxMs: 300_000,
  ejectionJitter: 0.25,
  ejectionForgivenMs: 60_000,
  /**
   * A non-retryable call is used to probe an ejected instance only if no other call has come for this long.
   */
  probePatienceMs: 5_000,
  /** The pause after a probe that was abandoned without a result. */
  probePauseMs: 1_000,
  /** How many instances that have left service discovery keep their state, in case they come back. */
  departedKept: 256,
  /** Slow start: the duration of the ramp, and the share of a full load at which a new instance begins. */
  slowStartMs: 5_000,
  slowStartMin: 0.1,
  /** Ring hash: an instance takes at most this multiple of its fair share of the calls in flight. */
  ringLoadFactor: 1.25,
  /**
   * The local zone is preferred if it has at least `zoneShareMin` of a fair share of the total weight, and at
   * least `zoneUsableMin` of its own weight is usable.
   */
  zoneShareMin: 0.5,
  zoneUsableMin: 0.5,
  /** The local zone is not preferred for a while after this many failures, if most calls to it failed. */
  zoneFailuresMin: 10,
  zoneAvoidedMs: 10_000,
  /** The maximum number of instances skipped by the load balancer that one attempt's event lists. */
  passedOverToldMax: 8,
  /** How many recent load-balancing choices `explain` reports. */
  choicesKept: 8,
  /**
   * HTTP/1.1 connections from this process to one instance, and the cap on a policy's `inFlightMax`, which is
   * the effective limit. Transfers that outlive their call, such as the body of a failure response, use extra
   * connections. Beyond this limit a request waits for a connection until its deadline.
   */
  connectionsPerInstanceMax: 4_096,
  /**
   * An idle connection is closed after this time, sooner than a service would close it. It equals
   * `connectionIdleMs` in foundation/tls.
   */
  connectionIdleMs: 4_000,
  /**
   * A gRPC connection with this many calls in flight counts as busy, so another connection is opened. At
   * `grpcConnectionsPerInstanceMax` connections, this number may be exceeded.
   */
  grpcCallsPerConnection: 16,
  grpcConnectionsPerInstanceMax: 4,
  /**
   * How often a retryable request is resent within one attempt because an idle connection closed while it was
   * in transit. Each resend may hit another such connection.
   */
  closedOnUsMax: 8,
  /**
   * The connect timeout. It is below the default deadline of a call, so that there is time left to try
   * another instance.
   */
  connectTimeoutMs: 500,
  /**
   * The maximum number of services that one process calls. Service names come from its code, not from
   * incoming requests.
   */
  upstreamsMax: 1_000,
  /**
   * The maximum size of a response body that is buffered or decompressed, unless the call sets
   * `responseBytesMax`.
   */
  answerBytesMax: 16 * 1024 * 1024,
  /** The maximum size of a response's headers. It is twice the size that the gateway forwards. */
  responseHeaderBytesMax: 64 * 1024,
  /**
   * The maximum number of content codings (compression layers) on one body. Each needs a decoder and its
   * window buffer.
   */
  contentCodingsMax: 5,
  /** Redirects that `fetch` follows, as the Fetch standard has it. */
  redirectsMax: 20,
  /** `fetch` buffers a body of unknown length for this long, so that it can retry, and then streams it. */
  fetchBufferMs: 50,
  /** Silence after which `fetch` gives up on an event stream; the same as in Node's fetch. */
  eventStreamSilenceMs: 300_000,
  /** Unread messages of a streamed response before backpressure applies. */
  messagesUnreadMax: 16,
  /**
   * How many notices of replaced attempts (another attempt of the same call has succeeded) an instance
   * remembers. This is several times the number of requests that it has in flight.
   */
  replacedAttemptsMax: 10_000,
  /**
   * The timeout for telling an instance that another attempt of a call has succeeded, so that a hung instance
   * does not hold the connection.
   */
  replacedNoticeTimeoutMs: 2_000,
} as const;
