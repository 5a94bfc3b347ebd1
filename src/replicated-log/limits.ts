/** Bounds and times of a replicated log. Those a deployment may change are options of `openReplicatedLog`. */
export const limits = {
  /** A leader is heard at least this often. */
  heartbeatMs: 100,
  /** A leader not heard for so long may be replaced, and steps down when it does not hear a majority. */
  electionMs: 500,
  /** Added for each voter with a higher id, which is preferred; and up to so much again at random. */
  electionStepMs: 100,
  /**
   * The same where the link to the leader has broken off: its process is gone, or will say that it is not.
   */
  lostLeaderStepMs: 30,
  /**
   * Where a vote takes a disk longer than an election, each candidacy replaces the last before it is done:
   * from this one on that came to nothing, the next waits twice as long.
   */
  candidaciesAtOnce: 2,
  /** As often at most. */
  candidacyDoublingsMax: 4,

  /** A voter with a higher id is handed the lead when it has kept up for so long. */
  steadyMs: 3_000,
  /** How often that is looked at. */
  preferenceEveryMs: 1_000,
  /** A handover that was not taken up is given up after `electionMs`, and tried again after so long. */
  handoverRetryMs: 10_000,

  /**
   * A starting member queries the others for promises it may have forgotten, at this interval until all have
   * responded.
   */
  recallEveryMs: 200,
  /** The longest that a member with an intact disk waits for those responses. */
  recallPatienceMs: 500,
  /**
   * How long a member with an empty disk waits for the rest, when it finds only a majority of members with
   * empty disks.
   */
  firstStartPatienceMs: 5_000,
  /**
   * A member that has made this many promises is known to the others, unless they began their log without it.
   * They persist what they hear ten times a second.
   */
  promisesHeardMin: 20,
  /** A peer's count of durable promises is persisted after this delay, unless another write comes first. */
  marksDelayMs: 100,

  /** How often an observer hears how far the log and its followers are. */
  progressEveryMs: 1_000,

  /** One command. */
  commandBytesMax: 1024 * 1024,
  requestCharactersMax: 64,
  resultBytesMax: 64 * 1024,
  /** Commands proposed and not yet applied; one more is refused as `busy`. */
  proposalsMax: 8_192,
  proposalBytesMax: 32 * 1024 * 1024,
  readsMax: 8_192,
  /** Requests whose results are remembered, so that what is proposed again takes effect once. */
  requestsMax: 65_536,
  requestBytesMax: 16 * 1024 * 1024,

  /** Entries of one message and of one record of the journal, unless a single one is larger. */
  batchBytesMax: 128 * 1024,
  /** Messages with entries on their way to a follower. */
  messagesInFlightMax: 24,
  /**
   * Maximum number of responses to other replicas that wait for the local disk, excluding acknowledgements of
   * entries.
   */
  promisesMax: 1_000,
  /** Entries kept behind what a snapshot covers, for followers that lag. */
  trailingEntriesMax: 16_384,
  trailingBytesMax: 16 * 1024 * 1024,

  /**
   * A journal is cut short when there is more behind its last snapshot than this, and than twice its size.
   */
  journalBytesMin: 4 * 1024 * 1024,
  shortenRetryMs: 5_000,
  snapshotChunkBytesMax: 1024 * 1024 + 64,
  /** Maximum size of a snapshot received from the leader. It is held in memory until it is complete. */
  snapshotBytesMax: 1024 * 1024 * 1024,
  snapshotStallMs: 10_000,
  membersMax: 15,
  memberIdMax: 65_000,
} as const;

/** @internal Sizes that a simulation reduces, so that rare paths are taken often. */
export type LogBuffers = {
  readonly [Name in
    | 'batchBytesMax'
    | 'messagesInFlightMax'
    | 'trailingEntriesMax'
    | 'trailingBytesMax'
    | 'journalBytesMin'
    | 'requestsMax']: number;
};
