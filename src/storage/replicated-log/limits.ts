/**
 * Limits and timeouts of a replicated log. Those a deployment may change are options of `openReplicatedLog`.
 */
export const limits = {
  /** Interval of the leader's heartbeats. */
  heartbeatMs: 100,
  /** The election timeout. A leader also steps down after this long without hearing from a majority. */
  electionMs: 500,
  /**
   * Added to the election timeout once for each voter with a higher id, so that those voters start an
   * election first. A random jitter of up to one more step is added too.
   */
  electionStepMs: 100,
  /**
   * Replaces `electionStepMs` when the link to the leader has broken. The leader has then probably exited; if
   * not, it reconnects soon.
   */
  lostLeaderStepMs: 30,
  /**
   * After this many failed elections, the timeout doubles with each further one. Otherwise, if persisting a
   * vote takes longer than an election, each election would replace the previous one before it completes.
   */
  candidaciesAtOnce: 2,
  /** The maximum number of times that the election timeout is doubled after failed elections. */
  candidacyDoublingsMax: 4,
  /** A candidate gives its voters time for their flushes, assuming that one takes at most this long. */
  voteFlushMsMax: 2_000,

  /**
   * A disk that has made nothing durable for this long counts as hung. With flushes of 600 ms, records can
   * wait about six seconds for a new segment.
   */
  flushOverdueMs: 10_000,
  /**
   * A learner is promoted once a round of catching up takes at most this long. The thesis suggests an
   * election timeout, which two flushes of a slow disk would always exceed.
   */
  catchUpRoundMs: 2_000,

  /** Leadership is transferred to a voter with a higher id once it has kept up for this long. */
  steadyMs: 3_000,
  /**
   * The interval at which the leader checks for a voter with a higher id, to which it could transfer
   * leadership.
   */
  preferenceEveryMs: 1_000,
  /** A leadership transfer is abandoned after `electionMs`, and retried after this long. */
  handoverRetryMs: 10_000,

  /**
   * A starting member asks the others about votes and entries that its disk may have lost, at this interval
   * until all have responded.
   */
  recallEveryMs: 200,
  /**
   * The longest that a starting member with an intact disk waits for the other members' responses to its
   * recovery request.
   */
  recallPatienceMs: 500,
  /**
   * For this much longer, such a member votes only for the best log that was reported. The wait is bounded,
   * because the holder of that log may be unable to lead, as on a full disk.
   */
  intactFloorMs: 3_000,
  /** How long a member that has lost data waits for replicas that only its configuration names. */
  listedPatienceMs: 5_000,
  recoveryMarkerBytesMax: 64 * 1024,
  /**
   * Once a member has made this many votes and entries durable, its peers must have a record of it, unless
   * they started their log without it. Peers persist such counts ten times a second.
   */
  promisesHeardMin: 20,
  /** A peer's count of durable votes and entries is persisted after this delay. */
  marksDelayMs: 100,

  /** A replica without a leader asks its peers at this interval whether it is still a member. */
  inquiryEveryMs: 1_000,

  /** Interval of progress reports to the observer. */
  progressEveryMs: 1_000,
  /** A problem is reported once it has lasted this long, which an ordinary start or election does not. */
  stalledMs: 5_000,
  stalledEveryMs: 60_000,

  /** Maximum size of a command. */
  commandBytesMax: 1024 * 1024,
  requestCharactersMax: 64,
  resultBytesMax: 64 * 1024,
  /** Maximum commands proposed but not yet applied. Further ones are refused as `busy`. */
  proposalsMax: 8_192,
  proposalBytesMax: 32 * 1024 * 1024,
  readsMax: 8_192,
  /**
   * Maximum keys that are remembered, so that a repeated proposal is applied once. This limit and the next
   * apply to generated keys and to all others separately.
   */
  requestsMax: 65_536,
  /** Maximum size of the results that are remembered with those keys. */
  requestBytesMax: 16 * 1024 * 1024,

  /** Maximum size of the entries in one message or journal record, unless a single entry is larger. */
  batchBytesMax: 128 * 1024,
  /** Maximum messages with entries in flight to one follower. */
  messagesInFlightMax: 24,
  /**
   * Maximum number of responses to other replicas that wait for the local disk, excluding acknowledgements of
   * entries.
   */
  promisesMax: 1_000,
  /** The number of entries kept in memory for lagging followers, even though a snapshot covers them. */
  trailingEntriesMax: 16_384,
  trailingBytesMax: 16 * 1024 * 1024,

  /**
   * The journal is compacted when the records after its last snapshot exceed both this size and twice the
   * snapshot's size.
   */
  journalBytesMin: 4 * 1024 * 1024,
  shortenRetryMs: 5_000,
  /** While the state machine can make no snapshot, commands are refused at this size of the entries. */
  uncompactedBytesMax: 64 * 1024 * 1024,
  /** Between snapshots, a changed state is checked at most this often. */
  stateCheckMsMin: 1_000,
  /** A check is followed by a pause this many times as long, which bounds its share of the CPU. */
  stateCheckSpacing: 200,
  snapshotChunkBytesMax: 1024 * 1024 + 64,
  /** Maximum size of a snapshot received from the leader. It is held in memory until it is complete. */
  snapshotBytesMax: 1024 * 1024 * 1024,
  snapshotStallMs: 10_000,
  membersMax: 15,
  memberIdMax: 65_000,
  /** The id of a log is a random number from 1 to this. */
  logIdMax: 2 ** 48,
} as const;

/** @internal Sizes that a simulation reduces, so that rare paths are taken often. */
export type LogBuffers = {
  readonly [Name in
    | 'batchBytesMax'
    | 'messagesInFlightMax'
    | 'trailingEntriesMax'
    | 'trailingBytesMax'
    | 'journalBytesMin'
    | 'uncompactedBytesMax'
    | 'requestsMax'
    | 'requestBytesMax']: number;
};
