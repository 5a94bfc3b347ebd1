export type Balance = 'p2c' | 'round-robin' | 'least-in-flight' | 'ring-hash';

/** How one service is called. Every field has a default. */
export interface UpstreamPolicy {
  /** The load-balancing algorithm. The default is `p2c` (power of two choices). */
  readonly balance?: Balance | undefined;
  /** Calls in flight from this process to one instance, excluding streams: 256 by default, at most 4096. */
  readonly inFlightMax?: number | undefined;
  /** Calls that wait for an instance with capacity: 256 by default, 0 for none, at most 16384. */
  readonly queueLengthMax?: number | undefined;
  /**
   * Timeout of every attempt, even one that cannot be retried. By default only retryable attempts time out,
   * after a time derived from the service's p99.
   */
  readonly attemptTimeoutMs?: number | undefined;
  /** The attempt limit of one call: 3 by default and at most. 1 disables retries. */
  readonly attemptsMax?: number | undefined;
  /** False: no instance is ever ejected, however often it fails. */
  readonly eject?: boolean | undefined;
  /**
   * Ejects an instance after this many consecutive failures, from 1 to 100, even if its peers fail alike.
   * By default an instance is ejected only when it does clearly worse than its peers.
   */
  readonly ejectAfterFailures?: number | undefined;
  /** Sends idempotent calls to a second instance when the first takes longer than the service's p95. */
  readonly hedge?: boolean | undefined;
  /**
   * Routes whose requests may be sent twice, even while the first attempt is still running: a method and a
   * path whose segments may be `:name`, such as `POST /orders/:id/cancel`. They are declared here because
   * idempotency depends on the service deduplicating requests, which a request header cannot prove. A final
   * `/*` matches any rest of the path.
   */
  readonly idempotent?: readonly string[] | undefined;
}
