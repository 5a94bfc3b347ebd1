/** Defaults and bounds of a service. Every one can be set in its definition. */
export const limits = {
  /** The maximum number of connections from all callers together. Any further one is closed at once. */
  connectionsMax: 10_000,
  /**
   * How many connections may wait to be accepted, if the kernel allows as many. Node accepts one in each turn
   * of the event loop, so a busy process soon exceeds the default of 511. The kernel then drops handshakes,
   * and clients wait for seconds instead of getting a refusal.
   */
  acceptBacklog: 4_096,
  /** The maximum number of requests and gRPC calls in flight. Any further one gets a 503 with Retry-After. */
  requestsInFlightMax: 4_096,
  /**
   * The maximum number of unanswered pipelined requests on one HTTP/1.1 connection. Exceeding it closes the
   * connection.
   */
  pipelinedMax: 100,
  /** The Retry-After of the 503 for exceeding `requestsInFlightMax`. */
  retryAfterS: 1,
  /** A handler whose caller has disconnected counts as in flight until it ends, but for at most this long. */
  abandonedKeptMs: 30_000,

  /**
   * The maximum size of the request line and headers together. It leaves room for 8192 characters of
   * percent-encoded text.
   */
  headBytesMax: 96 * 1024,
  /** The maximum number of headers in one request. */
  headersMax: 200,
  /** The maximum length of one path segment, such as a key. */
  pathPartCharsMax: 96 * 1024,
  bodyBytesMax: 1024 * 1024,

  /** The timeout from a connection's first byte, or its acceptance, to the end of the request headers. */
  headersTimeoutMs: 10_000,
  /** The timeout from the first byte of a request to the last byte of its body. */
  requestTimeoutMs: 60_000,
  /** How often the header and request timeouts are checked. */
  timeoutCheckMs: 1_000,
  /** The idle timeout. It is longer than that of Holdfast's clients, so that they close first. */
  keepAliveTimeoutMs: 65_000,
  /** The timeout for checking whether the port is already in use. */
  portCheckMs: 500,
  /**
   * The maximum number of calls in flight on one external connection, so that one client cannot use all the
   * capacity.
   */
  forwardedCallsMax: 128,
  /** The idle timeout of an HTTP/2 connection. */
  http2IdleTimeoutMs: 10 * 60_000,
  /**
   * After an error, input is still read and discarded for this long, because closing at once would send a
   * reset that destroys the response in transit.
   */
  lingerMs: 1_000,
  /** The idle time before TCP keep-alive probes begin. */
  tcpKeepAliveMs: 60_000,

  /** How long to wait for the registry to record that the service is draining. */
  drainToldMs: 1_000,
  /**
   * The delay between registering as draining and closing the port, so that callers can move their traffic.
   */
  drainNoticeMs: 250,
  /**
   * During a drain, a connection that is idle for this long is closed. A connection that is used ten times a
   * second gets `Connection: close` on a response before that.
   */
  drainQuietMs: 100,
  /**
   * During a drain, the port closes after an event-loop turn shorter than this, when the accept backlog is
   * smallest, or after `closeTurnsMax` turns.
   */
  closeTurnMs: 0.02,
  closeTurnsMax: 200,
  /** For this long, a turn that accepts a connection does not count towards `closeTurnsMax`. */
  closeBacklogMs: 2_000,
  /**
   * How long streams may take to finish during a drain. Requests get at least as long, and longer if the
   * service declares a longer timeout.
   */
  drainTimeoutMs: 10_000,
  /** How long the service's `onClose` hooks, its calls and its deregistration may take. */
  closeTimeoutMs: 2_000,
  /** How long the export of the last spans, log records and metrics may take. */
  telemetryFlushMs: 500,
  /** The limit on the whole drain when the parent process is gone. */
  orphanDrainMs: 900,
  /**
   * When an orphaned process exits even if its drain hangs. A stuck request uses all of `orphanDrainMs`, so
   * this leaves a busy machine time to close, within the two seconds that `holdfast up` relies on.
   */
  orphanExitMs: 1_700,
  /**
   * After a failed assertion, how long the process waits for the error response to be sent before it exits.
   */
  bugAnswerMs: 100,
} as const;

export type ServiceLimits = { readonly [Name in keyof typeof limits]: number };
