/** Limits and timeouts of the web front end. */
export const limits = {
  /** A token that expires within this time is refreshed before it is used. */
  tokenLeftMs: 5 * 60_000,
  /** How often the token's age is checked while no request is sent. */
  tokenCheckMs: 60_000,
  /** It is longer than the 15 seconds that the gateway of `serve` allows an attempt. */
  requestMs: 16_000,

  /** How often the chat list is reloaded while the page is visible. */
  chatsRefreshMs: 10_000,
  appointmentsRefreshMs: 10_000,
  /** How often the page asks whether a hold's link was opened. */
  holdRefreshMs: 3_000,
  /** A longer list of services gets shortcuts to its groups and to the barbers. */
  servicesWithoutShortcutsMax: 8,
  shortcutPortraitsMax: 3,
  /** How often the page asks whether a private calendar has been read. */
  calendarFetchPollMs: 1_000,
  calendarReconnectMs: 3_000,
  /** Known customers that are suggested while a name is typed. */
  suggestionsMax: 4,
  /** A typed phone number is looked up from this length on. */
  phoneLengthMin: 7,

  /** The grace period before a deferred deletion erases the account. */
  graceDays: 30,
  /** How often the page checks whether a deletion, or its cancellation, has taken effect. */
  deletionPollMs: 500,
  /** Messages per history request. */
  historyCount: 50,
  /** Maximum characters in a message. It fits into a frame even if all of them are escaped. */
  messageLengthMax: 2_500,
  /**
   * A message that is not delivered or acknowledged within this time is fetched or resent on a new
   * connection.
   */
  receiptMs: 8_000,
  /** Delay between connection attempts. */
  reconnectMs: 500,
  reconnectMsMax: 8_000,
  /** A disconnect is shown after this time. */
  lostMs: 1_500,

  /** How often a typing notification is sent, and how long it is shown. */
  typingEveryMs: 2_500,
  typingMs: 5_000,
  /** A scroll position within this distance of the top or the bottom is treated as being at that edge. */
  nearPx: 120,
  /** The dashboard's initial date range, and how often the dashboard is refreshed. */
  dashboardDays: 28,
  dashboardRefreshMs: 10_000,
  /** A range of more days takes the shop long to compute, and is refreshed rarely. */
  shortRangeDaysMax: 31,
  longRangeRefreshMs: 15 * 60_000,
  /** How often a save is tried while others keep changing the shop. */
  saveAttemptsMax: 3,
  /** Maximum barbers in a chart, which is the number of line styles. */
  chartedBarbersMax: 5,
} as const;
