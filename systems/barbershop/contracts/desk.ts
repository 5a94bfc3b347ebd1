import { z } from 'zod';
import { bookingLimits } from './limits.ts';
import {
  DateText,
  Email,
  Id,
  Instant,
  lineOfText,
  notFoundErrorSpec,
  Phone,
  Price,
  paragraphsOfText,
  RequiredName,
  Timestamp,
} from './schemas.ts';
import { bookingErrors, CancelReason, Choice, Expected, NewVisit, PhoneCall, Visit } from './visits.ts';

const Period = z.object({ starts_at: Timestamp, ends_at: Timestamp });
const Block = Period.extend({ id: z.int(), employee_id: z.int().nullable(), reason: z.string() });
export type Block = z.infer<typeof Block>;

const Calendar = z.object({
  barbers: z.array(
    z.object({ id: z.int(), name: z.string(), open: z.array(Period), busy: z.array(Period).default([]) }),
  ),
  visits: z.array(Visit),
  blocks: z.array(Block),
  requests: z.array(Visit).describe('Those of any day that wait for a confirmation by the shop.'),
  unmailed_holds: z.array(Visit).describe('Those of any day whose link could not be mailed.'),
  without_barber: z.array(Visit).describe('Upcoming bookings of barbers who have left, or are leaving.'),
  waiting: z.array(z.object({ id: z.int(), date: z.string(), customer_id: z.int(), customer: z.string() })),
});
export type Calendar = z.infer<typeof Calendar>;

const Customer = z.object({
  id: z.int(),
  name: z.string(),
  email: z.string().nullable(),
  phone: z.string(),
  notes: z.string(),
  is_blocked: z.boolean(),
});
export type Customer = z.infer<typeof Customer>;

const SeenCustomer = Customer.pick({ name: true, email: true, phone: true, notes: true });
export type SeenCustomer = z.infer<typeof SeenCustomer>;

const StaffNotes = paragraphsOfText(bookingLimits.staffNotesLengthMax);
const MergeCandidates = z.array(Customer).describe('Records with an equal name, and phone or address.');

const MergePair = z.object({
  id: z.int32().describe('Its name and address stay, unless only the other is an account, or confirmed.'),
  other_id: z.int32(),
});

const MergePreview = z.object({
  customer: Customer.describe('The record after the merge. Its address gains access to all of its visits.'),
  account: z
    .object({ id: z.int(), name: z.string(), username: z.string().optional() })
    .nullable()
    .describe('The account that gains that access.'),
  access: z.string().describe('Names that address and account. It is empty if there is neither.'),
  dropped_email: z.string().nullable().describe('Its links and devices end.'),
  uninvited_barbers: z
    .array(z.string())
    .describe('They have one of its visits, and so can read the record.'),
  visit_count: z.int(),
});
export type MergePreview = z.infer<typeof MergePreview>;

const Details = z.object({
  name: RequiredName,
  email: Email.nullable().default(null),
  phone: Phone.default(''),
});
const OfCustomer = z.object({ id: z.int32() });
const Placement = z.object({
  employee_id: Id,
  starts_at: Instant,
  outside_hours: z
    .boolean()
    .default(false)
    .describe('Allows closed and blocked times, but never an overlap.'),
});

/** A change is refused unless the visit is still as the caller saw it. A note depends only on the note. */
const SeenVisit = z.object({
  employee_id: z.int(),
  starts_at: Instant,
  ends_at: Instant,
  price: z.number(),
  services: z.array(z.object({ id: z.int() })).optional(),
  staff_note: z.string().optional(),
});
export type SeenVisit = z.infer<typeof SeenVisit>;

const TellCustomer = z.boolean().default(true).describe('False holds back the mail about this change.');

const SwappedVisit = z.object({
  id: Id,
  seen: SeenVisit.optional(),
  to_starts_at: Placement.shape.starts_at.optional().describe('The start that the preview has shown.'),
  tell_customer: TellCustomer,
});
export type SwappedVisit = z.infer<typeof SwappedVisit>;

const SwappedPlace = Period.extend({ employee_id: z.int() });

const StaffAction = z.enum(['confirm', 'confirmHold', 'decline', 'complete', 'noShow', 'cancel', 'undo']);
export type StaffAction = z.infer<typeof StaffAction>;

const Repetition = z.object({
  id: Id,
  every_weeks: z.int().min(1).max(bookingLimits.seriesWeeksMax),
  count: z.int().min(1).max(bookingLimits.seriesVisitsMax).describe('The visits that follow this one.'),
});
export type Repetition = z.infer<typeof Repetition>;

const SeriesDate = z.object({
  starts_at: Timestamp,
  collision: z.enum(['taken', 'closed', 'past']).nullable(),
});
export type SeriesDate = z.infer<typeof SeriesDate>;

const BlockRequest = OfCustomer.extend({
  cancel_upcoming: z.boolean().default(true).describe("Cancels this customer's own bookings."),
  cancel_ids: z.array(Id).default([]).describe('The collisions to cancel.'),
  cancel_reason: CancelReason,
});
export type BlockRequest = z.infer<typeof BlockRequest>;

const write = { auth: 'required', errors: bookingErrors, timeoutMs: 6_000 } as const;

/** The operations of barbers and the owner at the front desk. */
export const deskOperations = {
  calendar: {
    http: 'GET /desk/calendar',
    auth: 'required',
    input: z.object({ from: DateText, days: z.int().min(1).max(7).default(1) }),
    output: Calendar,
  },
  // An open stream outlives its token, so it only says when to read again.
  changes: { http: 'GET /desk/changes', auth: 'required', stream: z.literal('changed') },
  blocks: { http: 'GET /blocks', auth: 'required', output: z.array(Block) },
  enter: {
    http: 'POST /desk/visits',
    status: 201,
    ...write,
    input: NewVisit.extend({
      ...Placement.shape,
      customer_id: z.int32().optional(),
      customer: Details.optional(),
      form_id: NewVisit.shape.request_id.describe(
        'Of all requests with this id, only one books, whatever they ask for. The others get its visit.',
      ),
      replaces_phone: z
        .boolean()
        .optional()
        .describe('Needed if the customer is known with another phone.'),
    }),
    output: Visit.extend({
      is_earlier: z.literal(true).optional().describe('Set if an earlier request has booked it.'),
    }),
  },
  move: {
    http: 'POST /desk/visits/:id/move',
    ...write,
    input: Placement.extend({
      id: Id,
      seen: SeenVisit.optional(),
      barber_terms: Expected,
      tell_customer: TellCustomer,
    }),
  },
  previewSwap: {
    http: 'GET /desk/visits/:id/swap',
    ...write,
    input: z.object({ id: Id, other_id: Id }),
    output: z.object({ visit: SwappedPlace, other: SwappedPlace }),
  },
  swap: {
    http: 'POST /desk/visits/:id/swap',
    ...write,
    input: SwappedVisit.extend({ other: SwappedVisit, outside_hours: Placement.shape.outside_hours }),
  },
  mark: {
    http: 'POST /desk/visits/:id/mark',
    ...write,
    input: z.object({
      id: Id,
      action: StaffAction,
      seen: SeenVisit.optional(),
      reason: CancelReason,
      tell_customer: TellCustomer,
    }),
  },
  unmarked: {
    http: 'GET /desk/unmarked',
    auth: 'required',
    output: z.object({
      count: z.int().describe('Visits of earlier days that are still confirmed.'),
      first_starts_at: Timestamp.nullable(),
      until: Timestamp,
    }),
  },
  completeUnmarked: {
    http: 'POST /desk/unmarked/complete',
    ...write,
    input: z.object({ until: Instant }),
    output: z.object({ completed: z.int(), remaining: z.int().describe('Repeat the request for these.') }),
    timeoutMs: 15_000,
  },
  amend: {
    http: 'POST /desk/visits/:id/amend',
    ...write,
    input: z.object({
      id: Id,
      service_ids: Choice.shape.service_ids
        .unwrap()
        .optional()
        .describe('They also set the length and the price.'),
      minutes: z.int().min(1).max(1_440).optional(),
      price: Price.optional(),
      seen: SeenVisit.optional(),
      tell_customer: TellCustomer,
    }),
  },
  saveStaffNote: {
    http: 'PUT /desk/visits/:id/staff-note',
    ...write,
    input: z.object({ id: Id, staff_note: StaffNotes, seen: SeenVisit.optional() }),
  },
  seriesDates: {
    http: 'GET /desk/visits/:id/series',
    ...write,
    input: Repetition,
    output: z.array(SeriesDate),
  },
  bookSeries: {
    http: 'POST /desk/visits/:id/series',
    status: 201,
    ...write,
    input: Repetition.extend({
      seen: SeenVisit.optional(),
      price: Price.optional().describe('Of each new visit. Without it, that of the first.'),
      skip: z
        .array(Instant)
        .max(bookingLimits.seriesVisitsMax)
        .default([])
        .describe('If any other date collides, nothing is booked.'),
    }),
    output: z.array(Visit),
  },
  cancelSeries: {
    http: 'POST /desk/visits/:id/series/cancel',
    ...write,
    input: z.object({
      id: Id,
      seen: SeenVisit.optional(),
      reason: CancelReason,
      tell_customer: TellCustomer,
    }),
  },
  deskTimes: {
    http: 'GET /desk/times',
    auth: 'required',
    input: Choice.extend({
      employee_id: Id,
      date: DateText,
      visit_id: Id.optional().describe('The visit to move.'),
    }),
    output: z.array(Timestamp),
    errors: notFoundErrorSpec,
  },
  deskNextTime: {
    http: 'GET /desk/next-time',
    auth: 'required',
    input: Choice.extend({ employee_id: Id }),
    output: z.object({ starts_at: Timestamp.nullable().describe('Null if nine weeks have no free time.') }),
    errors: notFoundErrorSpec,
  },
  customers: {
    http: 'POST /desk/customers/search',
    auth: 'required',
    idempotent: true,
    input: z.object({ text: lineOfText(254).default('') }),
    output: z.array(Customer),
  },
  customer: {
    http: 'GET /desk/customers/:id',
    auth: 'required',
    input: OfCustomer,
    output: Customer.extend({
      visits: z.array(Visit),
      gets_mail: z.boolean(),
      merge_candidates: MergeCandidates,
    }),
    errors: notFoundErrorSpec,
  },
  saveCustomer: {
    http: 'PUT /desk/customers/:id',
    ...write,
    input: Details.extend({ ...OfCustomer.shape, notes: StaffNotes, seen: SeenCustomer.optional() }),
    output: z.object({ merge_candidates: MergeCandidates }).optional(),
  },
  duplicates: { http: 'GET /desk/duplicates', ...write, output: z.array(z.tuple([Customer, Customer])) },
  previewMerge: { http: 'GET /desk/customers/:id/merge', ...write, input: MergePair, output: MergePreview },
  mergeCustomers: {
    http: 'POST /desk/customers/:id/merge',
    ...write,
    input: MergePair.extend({
      known_access: z
        .string()
        .default('')
        .describe("The preview's `access`, once staff know it as theirs."),
    }),
    output: Customer,
  },
  blockCustomer: {
    http: 'POST /desk/customers/:id/block',
    ...write,
    input: BlockRequest,
    output: z.object({
      collisions: z
        .array(Visit)
        .describe("Other people's bookings with this address or account, which stay."),
      to_phone: z.array(PhoneCall).describe('Among the cancelled bookings.'),
    }),
  },
  unblockCustomer: {
    http: 'DELETE /desk/customers/:id/block',
    idempotencyKey: 'header',
    ...write,
    input: OfCustomer,
  },
  eraseGuest: { http: 'DELETE /desk/customers/:id', ...write, input: OfCustomer },
} as const;
