import { chatLimits } from '../contracts/limits.ts';

/** Limits and timeouts of the chat service. */
export const limits = {
  ...chatLimits,
  port: 8210,
  /** The body limit is small, because no request needs a body. */
  bodyBytesMax: 16 * 1024,
  /** The maximum number of chats in one response. `?after=<id>` returns the next page. */
  chatsListedMax: 10_000,
  /** Chats in one overview (`?offset=` returns the next page), and the length of a message preview. */
  overviewsMax: 100,
  previewLengthMax: 200,
  /** The maximum number of attempts to generate a random chat identifier that is not in use. */
  identifierTriesMax: 5,

  /** How long a user is cached, unless the user changes. */
  userKeptMs: 3_600_000,
  /** Maximum number of Redis URLs in USER_CACHE. */
  redisShardsMax: 64,
  /** The idle timeout of a long poll to authen, which always sends data more often than this. */
  authenSilenceMs: 4_000,

  /** What customers of a managed shop may store, and what a chat and a message without text count for. */
  dailyBytesPerCustomerMax: 100_000,
  dailyBytesPerNetworkMax: 500_000,
  chatCostBytes: 5_000,
  messageCostBytes: 200,

  ticketBytes: 32,
  ticketLifetimeMs: 30_000,

  /** Maximum number of WebSockets per instance. */
  socketsMax: 20_000,
  /**
   * Maximum size of a client frame. A larger frame gets an error, and one above `frameReadMax` closes the
   * connection.
   */
  frameBytesMax: 16 * 1024,
  frameReadMax: 256 * 1024,
  /** Maximum fragments or socket reads per frame. Each costs about 200 bytes of memory, whatever its size. */
  framePiecesMax: 1_024,
  /** Maximum length of a client-chosen message id, in UTF-16 code units. */
  clientIdLengthMax: 64,
  /** The rate limit of one connection: the burst, and the sustained frames per second. */
  framesBurst: 200,
  framesPerS: 50,
  /** Minimum interval between typing notifications. */
  typingMs: 1_000,
  /** Maximum messages waiting for the database, and maximum messages in one transaction. */
  messagesWaitingMax: 10_000,
  messagesStoredMax: 500,
  /**
   * Once `busyMessagesMin` messages arrive within `busyWindowMs`, database writes are spaced `gatherMs` apart
   * to build larger batches, unless `gatheredMessagesMax` messages are waiting.
   */
  busyMessagesMin: 50,
  busyWindowMs: 50,
  gatherMs: 5,
  gatheredMessagesMax: 32,
  /** Messages read from the database at once. */
  messagesReadMax: 100,
  /** Maximum size of one socket write, unless a single message is larger. */
  batchBytes: 64 * 1024,
  /**
   * Delivery to a member pauses at this backlog, until the member has read half of it. A member whose backlog
   * does not drain is disconnected.
   */
  bufferedBytesMax: 256 * 1024,
  stalledMs: 10_000,
  /** A connection that sends no pong before the next ping is considered dead. */
  pingMs: 30_000,
  /** How long a client has to read its last frame and close. */
  closeTimeoutMs: 1_500,

  peersMax: 64,
  /** Users in one chat: a customer and an employee. */
  membersMax: 2,
  /** How often the database is polled for new messages while another instance is unreachable. */
  catchUpMs: 5_000,
  /** Retry delay after a failed database read. */
  retryMs: 500,
  /** Messages in one `chat.erased` event, which keeps it below the size limit of events. */
  erasedMessagesMax: 5_000,
} as const;
