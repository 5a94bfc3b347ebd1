import { z } from 'zod';
import { bookingLimits } from './limits.ts';
import { reports } from './problems.ts';
import {
  DateText,
  Email,
  Id,
  Instant,
  Language,
  LinkToken,
  lineOfText,
  notFoundErrorSpec,
  Phone,
  paragraphsOfText,
  RequiredName,
  Timestamp,
} from './schemas.ts';
import { appointmentStates } from './states.ts';

/** An appointment with all that a page shows of it. */
export const Visit = z.object({
  id: z.int(),
  employee_id: z.int(),
  barber: z.string(),
  customer_id: z.int().describe('Negative for a customer without an account.'),
  customer: z.string(),
  starts_at: Timestamp,
  ends_at: Timestamp,
  cleanup_minutes: z.int(),
  services: z.array(z.object({ id: z.int(), name: z.string(), price: z.number() })),
  price: z.number(),
  currency: z.string(),
  state: z.enum(appointmentStates),
  held_until: Timestamp.nullable().describe('Set while the customer has yet to accept it.'),
  note: z.string(),
  staff_note: z.string().optional().describe('Only in responses to the staff, and if there is one.'),
  cancel_reason: z.string(),
  stars: z.int().nullable(),
  series_id: z.int().nullable().describe('The same for visits that staff have booked as a series.'),
});
export type Visit = z.infer<typeof Visit>;

/** A booking whose customer cannot be reached by mail. */
export const PhoneCall = Visit.pick({ id: true, customer: true, starts_at: true }).extend({
  phone: z.string(),
});
export type PhoneCall = z.infer<typeof PhoneCall>;

export const CancelReason = lineOfText(bookingLimits.cancelReasonLengthMax)
  .optional()
  .describe('The customer reads it.');

const FreeTimes = z.object({
  days: z.array(z.object({ date: z.string(), is_full: z.boolean(), times: z.array(Timestamp) })),
  next_date: z.string().nullable().describe('The first day with a free time, also after these days.'),
});
export type FreeTimes = z.infer<typeof FreeTimes>;

export const Choice = z.object({
  service_ids: z.array(Id).max(bookingLimits.servicesPerVisitMax).default([]),
  employee_id: Id.optional().describe('Without it, any barber.'),
});
export const NewVisit = Choice.extend({
  starts_at: Instant,
  note: paragraphsOfText(500).default(''),
  request_id: z
    .string()
    .min(16)
    .max(64)
    .optional()
    .describe('A repeated request with the same id books nothing more.'),
});

/** That of the customer's page, such as en-US. */
const Locale = z
  .string()
  .regex(/^[\w-]{1,100}$/)
  .optional();

const Booker = z.object({
  guest: z.object({ name: RequiredName, email: Email }).optional().describe('Needed without an account.'),
  phone: Phone.default(''),
  language: Language.optional().describe("For the customer's mails."),
  locale: Locale,
  for_name: RequiredName.optional().describe('With an account: a child or other person to book for.'),
});
export type Booker = z.infer<typeof Booker>;

const Quote = z.object({
  employee_id: z.int(),
  minutes: z.number(),
  price: z.number(),
  currency: z.string(),
});
/** The barber and the exact terms that a booking would get now. */
export type Quote = z.infer<typeof Quote>;

export const Expected = Quote.pick({ minutes: true, price: true })
  .optional()
  .describe('The terms that the customer saw. Any others are refused.');
export type ExpectedTerms = z.infer<typeof Expected>;

export const BookingRequest = NewVisit.extend({ ...Booker.shape, expected: Expected });
export type BookingRequest = z.input<typeof BookingRequest>;

const Replacing = z.object({
  replaces: z
    .array(BookingRequest)
    .max(bookingLimits.replacedHoldsMax)
    .optional()
    .describe('Earlier requests of a guest. Their holds are released if, and only if, this one succeeds.'),
});

/** A guest who has not opened the link proves by the request that made a hold that it is theirs. */
const OfRequest = z.object({ request: BookingRequest });

/** A signed-in customer needs no token for their own appointment. */
const Access = z.object({ id: Id, token: LinkToken.optional() });
export type Access = z.infer<typeof Access>;

const Move = Access.extend({ starts_at: Instant, employee_id: Id.optional() });
const MailChoice = z.object({ is_on: z.boolean() });

const WaitingEntry = z.object({ id: z.int(), date: z.string(), is_confirmed: z.boolean() });
const NamedWaitingEntry = WaitingEntry.extend({
  ...Visit.pick({ customer: true }).shape,
  is_closed: z.boolean().optional().describe('Set while that day has no times, free or taken.'),
});
export type NamedWaitingEntry = z.infer<typeof NamedWaitingEntry>;

/** A person without an account whose bookings an account manages. */
const Relative = z.object({ id: z.int(), name: z.string() });
export type Relative = z.infer<typeof Relative>;

export const bookingErrors = {
  ...notFoundErrorSpec,
  taken: { status: 409 },
  closed: { status: 409 },
  wrong_state: { status: 409 },
} as const;
const own = { auth: 'optional', input: Access, errors: bookingErrors, timeoutMs: 6_000 } as const;

const readByRequest = {
  idempotent: true,
  input: OfRequest,
  output: Visit,
  errors: notFoundErrorSpec,
} as const;

/** A remembered guest, with the services and the barber of their latest visit. */
const Regular = z.object({
  name: z.string(),
  has_phone: z.boolean(),
  service_ids: z.array(z.int()),
  employee_id: z.int().optional(),
});
export type Regular = z.infer<typeof Regular>;

// Declaring the cookie makes the platform refuse a write with cookies from any other origin.
const byDevice = { cookies: z.object({ barbershop_regular: z.string().optional() }) } as const;

/** The operations of customers. Reads with a token are POSTs, which keeps the token out of URLs. */
export const visitOperations = {
  times: {
    http: 'GET /times',
    input: Choice.extend({ from: DateText }),
    output: FreeTimes,
    errors: notFoundErrorSpec,
  },
  nextTimes: {
    http: 'GET /next-times',
    input: Choice.pick({ service_ids: true }),
    output: z.array(z.object({ employee_id: z.int(), starts_at: Timestamp.nullable() })),
    errors: notFoundErrorSpec,
  },
  quote: {
    http: 'GET /quote',
    input: Choice.extend({ starts_at: Instant }),
    output: Quote,
    errors: bookingErrors,
  },
  reserve: {
    http: 'POST /visits',
    status: 201,
    ...own,
    input: BookingRequest.extend(Replacing.shape),
    output: Visit,
  },
  // A guest who has mistyped their address has no link. The request that made the hold is their proof.
  releaseHold: { http: 'POST /visits/release', input: BookingRequest },
  holdStatus: {
    http: 'POST /visits/status',
    idempotent: true,
    input: OfRequest,
    output: z.object({ status: z.enum(['held', 'accepted', 'gone']) }),
  },
  requestedVisit: { http: 'POST /visits/requested', ...readByRequest },
  acceptByCode: {
    http: 'POST /visits/code',
    ...byDevice,
    input: OfRequest.extend({
      code: z.string().regex(/^\d{6}$/, reports('bad_code')),
      remembers_device: z.boolean().default(false),
    }),
    output: Visit,
    errors: bookingErrors,
    timeoutMs: own.timeoutMs,
  },
  myVisits: {
    http: 'GET /visits',
    auth: 'required',
    output: z.object({ visits: z.array(Visit), waiting: z.array(NamedWaitingEntry) }),
  },
  myRelatives: { http: 'GET /relatives', auth: 'required', output: z.array(Relative) },
  relativesOf: {
    input: z.object({ id: Id }),
    output: z.array(Relative),
    idempotent: true,
    callers: ['authen'],
  },
  visit: { http: 'POST /visits/:id/read', ...own, idempotent: true, output: Visit },
  otherTimes: {
    http: 'POST /visits/:id/times',
    ...own,
    idempotent: true,
    input: Access.extend({ from: DateText, employee_id: Id.optional() }),
    output: FreeTimes,
  },
  accept: { http: 'POST /visits/:id/accept', ...own },
  declineHold: {
    http: 'POST /visits/:id/decline',
    ...own,
    output: z.object({ is_released: z.boolean().describe('False if it was confirmed meanwhile.') }),
  },
  quoteMove: { http: 'POST /visits/:id/quote', ...own, idempotent: true, input: Move, output: Quote },
  reschedule: {
    http: 'POST /visits/:id/reschedule',
    ...own,
    input: Move.extend({ expected: Expected }),
  },
  withdraw: { http: 'POST /visits/:id/cancel', ...own },
  rate: { http: 'POST /visits/:id/rating', ...own, input: Access.extend({ stars: z.int().min(1).max(5) }) },
  ratingMails: { http: 'POST /visits/:id/rating-mails/read', ...own, idempotent: true, output: MailChoice },
  setRatingMails: { http: 'POST /visits/:id/rating-mails', ...own, input: Access.extend(MailChoice.shape) },
  forgetGuest: { http: 'POST /visits/:id/forget', ...own },
  setGuestLanguage: {
    http: 'POST /visits/:id/language',
    ...own,
    input: Access.extend({ language: Language, locale: Locale }),
  },

  rememberGuest: { http: 'POST /visits/:id/remember', ...own, ...byDevice },
  regular: { http: 'GET /regular', ...byDevice, output: z.object({ regular: Regular.nullable() }) },
  reserveAsRegular: {
    http: 'POST /regular/visits',
    status: 201,
    ...own,
    ...byDevice,
    input: BookingRequest.omit({ guest: true, for_name: true }).extend(Replacing.shape),
    output: Visit,
  },
  visitRequestedAsRegular: { http: 'POST /regular/visits/requested', ...readByRequest, ...byDevice },
  forgetDevice: { http: 'DELETE /regular', ...byDevice },

  joinWaitingList: {
    http: 'POST /waiting',
    status: 201,
    ...own,
    input: Choice.extend({ ...Booker.shape, date: DateText }),
    output: WaitingEntry,
  },
  waitingEntry: { http: 'POST /waiting/:id/read', ...own, idempotent: true, output: NamedWaitingEntry },
  confirmWaiting: { http: 'POST /waiting/:id/confirm', ...own },
  leaveWaitingList: { http: 'POST /waiting/:id/leave', ...own },
} as const;
