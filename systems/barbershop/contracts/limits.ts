// The limits that clients see in the contracts. Each service adds its own.

export const accountLimits = {
  /** Maximum lengths in characters, not UTF-16 code units. */
  usernameLengthMax: 32,
  passwordLengthMax: 128,
  nameLengthMax: 16,
  managedNameLengthMax: 64,
  managedPasswordLengthMin: 8,
} as const;

export const chatLimits = {
  /** Messages in one response: the default and the maximum. */
  historyCount: 50,
  historyCountMax: 200,
  /** The highest sequence number of a message. */
  seqMax: 2_147_483_647,
} as const;

export const bookingLimits = {
  /** The earlier requests whose holds one booking can replace. */
  replacedHoldsMax: 4,
  /** It has room for a first and a last name of 64 characters each. */
  nameLengthMax: 130,
  cancelReasonLengthMax: 200,
  /** It has room for the longest cell of a spreadsheet. */
  staffNotesLengthMax: 40_000,
  servicesPerVisitMax: 10,
  /** Queries for overlaps rely on this, and on no appointment lasting over a day. */
  cleanupMinutesMax: 120,
  seriesWeeksMax: 26,
  seriesVisitsMax: 26,
  logoBytesMax: 500_000,
  coverBytesMax: 160_000,
  portraitBytesMax: 16_000,
  aboutLengthMax: 400,
  codeDigits: 6,
} as const;
