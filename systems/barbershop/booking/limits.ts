import { bookingLimits } from '../contracts/limits.ts';

/** Limits and defaults of the booking service. */
export const limits = {
  /** The years before and after this one for which pages get the zone's offsets: the longest horizon. */
  offsetTableYears: 10,
  ...bookingLimits,
  port: 8220,
  bodyBytesMax: 64 * 1024,
  /** How long a barber has to confirm. */
  confirmS: 86_400,
  confirmSMax: 365 * 86_400,
  /** How long the response to a booking waits for the booking's system message to be posted in the chat. */
  noticeWaitMs: 500,
  /** How long before an appointment its customer is reminded. */
  reminderMs: 86_400_000,
  /** The least time that a reminder leaves until the cut-off. */
  reminderBeforeCutoffMs: 12 * 3_600_000,
  /** Reminders that one transaction moves after a change of the cut-off. */
  remindersMovedAtOnceMax: 25,
  /** Unmarked visits that one request completes, and the age from which they get no rating mail. */
  completedAtOnceMax: 200,
  ratingMailAgeMsMax: 86_400_000,
  /** How often a reminder checks whether a pending account deletion was cancelled. */
  reminderPauseMs: 600_000,
  appointmentsListedMax: 1_000,
  customersListedMax: 50,
  idsPerQueryMax: 500,

  /** The time that is offered after another appointment is rounded up to a multiple of this. */
  offeredStepMs: 5 * 60_000,
  /** How far the next free time is searched for. */
  searchedWeeksMax: 9,

  /** How long a time is held after its mail was sent, and at most while that cannot be sent. */
  holdMs: 30 * 60_000,
  unmailedHoldMs: 86_400_000,
  /** The longest pause between two attempts to offer free times to the waiting list. */
  offerBackoffMsMax: 5 * 60_000,
  /** An offer that would run out in the night lasts until the morning. The hours are the shop's. */
  nightFromHour: 21,
  nightUntilHour: 9,
  /** Unconfirmed bookings of guests, in all and for one network address. */
  holdsMax: 200,
  holdsPerClientMax: 3,
  /** Bookings and waiting list entries in a day. */
  requestsPerMailboxMax: 5,
  requestsPerClientMax: 30,
  /** Wrong confirmation codes in a day. */
  wrongCodesPerMailboxMax: 5,
  /** Upcoming appointments of a guest, unless the owner sets a limit. */
  guestUpcomingMax: 3,
  /** A household may have as many upcoming appointments as this many people. */
  householdSize: 4,
  /** The upcoming time that one household can book online, and one network without verified addresses. */
  bookedHoursMax: 16,
  customerRevisionsMax: 20,
  /** With less free space, the owner is told that the disk is full. */
  diskFreeBytesMin: 50 * 2 ** 20,
  waitingPerCustomerMax: 5,
  /** The entries at the head of the waiting list to which free times are offered. */
  waitingServedMax: 500,
  /** How long after an appointment its link works. */
  linkKeptMs: 30 * 86_400_000,

  /** How long the address of a blocked customer stays blocked after their deletion. */
  blockKeptMs: 365 * 86_400_000,
  /** How long a guest's device is remembered, and how many of their devices. */
  deviceKeptMs: 365 * 86_400_000,
  devicesPerGuestMax: 5,
  phoneDigitsMin: 5,

  /** Texts wait from `nightFromHour` until this hour. */
  textsFromHour: 8,
  textsPerNumberMax: 2,
  textsPerDayDefault: 100,
  /** It covers the longest month. */
  textKeptMs: 32 * 86_400_000,
  textsListedMax: 200,

  calendarHostsMax: 100,
  /** The time from one fetch of a private calendar to the next. */
  calendarPeriodMs: 5 * 60_000,
  /** Each reading has a thread, and the process keeps much of the memory that they have needed at once. */
  calendarsReadAtOnceMax: 1,
  /** How far ahead busy periods are kept in a shop without a horizon. */
  busyDaysDefault: 731,
  /** How long a calendar has a problem before the owner is told. */
  calendarProblemAgeMsMax: 86_400_000,
  calendarRedirectsMax: 5,
  /** How long the check of a new address waits for its name to resolve. */
  calendarLookupMs: 1_000,
  /** For the download, and again for the reading. */
  calendarTimeoutMs: 60_000,
  /** Ten years with ten events a day make 36,500 events, and about 25 MB. */
  calendarBytesMax: 50_000_000,
  calendarRepetitionsMax: 500_000,
  busyPeriodsMax: 50_000,
  calendarHeapMb: 512,
  calendarYoungHeapMb: 8,
  /** Bookings go on between the transactions that store a calendar. */
  busyPeriodsPerWriteMax: 200,

  /** A nightly backup may be missed once before the owner is told. */
  backupAgeMsMax: 2 * 86_400_000,

  feedPastMs: 30 * 86_400_000,
  feedEntriesMax: 5_000,
  reportDaysMax: 370,
  reportRowsMax: 100_000,
} as const;
