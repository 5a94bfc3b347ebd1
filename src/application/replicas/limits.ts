export const limits = {
  /** Requests that one `LeaderClient` has in flight or waiting for a leader. */
  requestsMax: 4_096,
  /**
   * The maximum number of requests in flight at the leader. Further requests wait in the client, so that a
   * failover can redirect them.
   */
  atLeaderMax: 250,
  requestTimeoutMs: 10_000,
  /** How long a request waits for another leader when the leader's disk is full. */
  diskFullWaitMs: 4_000,
  /** After a full disk, a request is not sent again when less than this remains of its timeout. */
  diskFullRetryMsMin: 400,
  /** Interval of leader checks while a leader is known, and while none is. */
  leaderCheckMs: 250,
  searchMs: 50,
  checkTimeoutMs: 1_000,
  /**
   * How many redirects and failures cause an immediate retry, before requests wait for the next round of
   * leadership checks.
   */
  immediateRetriesMax: 3,
  /**
   * A repeated refusal of a peer is logged the first time, and after that only once per this many refusals.
   */
  refusalsEach: 100,
  refusedPeersMax: 512,
  replicasMax: 9,
  /** The log's `memberIdMax`, repeated so that reading a list of replicas does not load the log. */
  replicaIdMax: 65_000,
  snapshotChunkBytes: 1024 * 1024,
  /** A state that is nested more deeply is cut there for a snapshot, because V8 would run out of stack. */
  stateDepthMax: 200,
  /** `replicate` warns of a snapshot of this size, which is near the largest state that the guide allows. */
  stateWarningBytes: 30_000_000,
} as const;
