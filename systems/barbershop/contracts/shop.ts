import { z } from 'zod';
import { ShopMode } from './account-forms.ts';
import { faceOperations, ShopFace } from './face.ts';
import { NewWorkingHoursConfig, WorkingHoursConfig } from './hours.ts';
import { bookingLimits } from './limits.ts';
import { mailOperations, SendingOutcome } from './mails.ts';
import {
  DateRange,
  Email,
  Id,
  Instant,
  Language,
  LinkToken,
  lineOfText,
  notFoundErrorSpec,
  OfRevision,
  Phone,
  Price,
  RequiredName,
  Timestamp,
} from './schemas.ts';
import { serviceColours } from './services.ts';
import { CancelReason, PhoneCall, Visit } from './visits.ts';

/** An optional setting that a request leaves out stays as it is. */
export const ShopSettings = z.object({
  name: RequiredName,
  address: lineOfText(200),
  phone: Phone,
  country: z
    .string()
    .length(2)
    .optional()
    .describe('Such as GB, for phone numbers. If absent, it is unchanged.'),
  time_zone: WorkingHoursConfig.shape.time_zone,
  currency: z.enum(Intl.supportedValuesOf('currency'), 'Choose a currency such as EUR.'),
  notice_minutes: z
    .int()
    .min(0)
    .max(43_200)
    .describe('How long before its start a time can still be booked.'),
  horizon_days: z.int().min(1).max(3_650).nullable().describe('How far ahead a time can be booked.'),
  upcoming_max: z.int().min(1).max(100).nullable().describe('Upcoming appointments of one customer.'),
  auto_confirm: z.boolean(),
  language: Language.optional().describe('For those who have chosen none. If absent, it is unchanged.'),
  phone_required: z.boolean().optional().describe('For online bookings. If absent, it is unchanged.'),
  verified_email_required: z
    .boolean()
    .optional()
    .describe('For online bookings. If absent, it is unchanged.'),
  cutoff_hours: z
    .int()
    .min(0)
    .max(720)
    .optional()
    .describe("How long before its start a customer's changes end. If absent, it is unchanged."),
  books_locked: z
    .boolean()
    .optional()
    .describe(
      'Only owners change finished visits of earlier days, or backdate one. If absent, it is unchanged.',
    ),
  rating_mails: z.boolean().optional().describe('On unless set to false. If absent, it is unchanged.'),
});
export type ShopSettings = z.infer<typeof ShopSettings>;

const ServiceMinutes = z.int().min(1).max(480);

const BarberTerms = z.object({
  employee_id: Id,
  minutes: ServiceMinutes.nullable().default(null),
  price: Price.nullable().default(null),
});

const Service = z.object({
  id: Id,
  name: RequiredName,
  description: lineOfText(300),
  group: lineOfText(60).describe('The heading under which it is listed.'),
  colour: z.enum(serviceColours),
  minutes: ServiceMinutes,
  cleanup_minutes: z.int().min(0).max(bookingLimits.cleanupMinutesMax),
  price: Price,
  barber_ids: z.array(Id).max(500).nullable().describe('Null if every barber offers it.'),
  barber_terms: z
    .array(BarberTerms)
    .max(500)
    .refine(
      (all) => new Set(all.map((each) => each.employee_id)).size === all.length,
      'must name each barber once',
    )
    .describe("Barbers' own durations and prices. Null stands for that of the service."),
});
export type Service = z.infer<typeof Service>;

const ShopBarber = z.object({
  id: z.int(),
  name: z.string(),
  rating: z.string(),
  hours: WorkingHoursConfig,
});
export type ShopBarber = z.infer<typeof ShopBarber>;

const OffsetTable = z.object({
  offsets: z
    .array(z.object({ from: Timestamp, minutes: z.number().describe('Ahead of UTC.') }))
    .describe('Each holds until the next one.'),
  until: Timestamp,
});
export type OffsetTable = z.infer<typeof OffsetTable>;

const Shop = z.object({
  settings: ShopSettings,
  clock: OffsetTable.describe("The shop's time zone by the server's rules, which its mails follow too."),
  face: ShopFace,
  is_set_up: z.boolean(),
  is_data_gone: z.boolean().describe('Whether its database was deleted or moved while it runs.'),
  has_owner: z.boolean(),
  mode: ShopMode,
  mail: z.enum(['smtp', 'folder', 'off']),
  public_url: z.string(),
  calendar_uid: z.string(),
  services: z.array(Service),
  barbers: z.array(ShopBarber).describe('Those who can be booked.'),
});
export type Shop = z.infer<typeof Shop>;

const Readiness = z.object({
  is_address_public: z
    .boolean()
    .describe('Whether links use HTTPS, and name another host than this machine.'),
  untrusted_proxy: z
    .string()
    .nullable()
    .describe('A peer that has forwarded requests without being trusted.'),
  is_request_forwarded: z.boolean(),
  mail: z.enum(['off', 'unprotected', 'local', 'encrypted']),
  mail_test: z.object({ tested_at: Timestamp, is_sent: z.boolean() }).nullable(),
  last_backup_at: Timestamp.nullable(),
  is_backup_recent: z.boolean(),
  holdfast_command: z
    .string()
    .describe('The words that run Holdfast on the server, such as `npx holdfast`.'),
});
export type Readiness = z.infer<typeof Readiness>;

/** What to do with each booking that a change collides with. */
const Resolution = z.object({
  keep_ids: z.array(Id).default([]),
  cancel_ids: z.array(Id).default([]),
  cancel_reason: CancelReason,
});
export type Resolution = z.infer<typeof Resolution>;

const Replacement = Resolution.extend(OfRevision.shape);

const ChangeResult = z.object({
  is_saved: z.boolean().describe('False until every collision is in keep_ids or cancel_ids.'),
  collisions: z.array(Visit),
  to_phone: z.array(PhoneCall).describe('Among the collisions or, once saved, the cancelled bookings.'),
});
export type ChangeResult = z.infer<typeof ChangeResult>;

const change = {
  auth: 'required',
  output: ChangeResult,
  errors: notFoundErrorSpec,
  timeoutMs: 10_000,
} as const;
const csvExport = {
  auth: 'required',
  input: DateRange,
  download: { bytesMax: 200_000_000, types: ['text/csv'] },
  timeoutMs: 30_000,
} as const;
const OfId = z.object({ id: Id });
const MailChoice = z.object({ is_on: z.boolean() });
const Feed = z.object({ url: z.string().nullable() });

const Revenue = z.array(z.object({ currency: z.string(), amount: z.number() }));
const Takings = z.object({ completed: z.int(), cancelled: z.int(), no_shows: z.int(), revenue: Revenue });
const Report = z.object({
  total: Takings,
  days: z.array(z.object({ date: z.string(), revenue: Revenue })),
  services: z.array(z.object({ name: z.string(), booked: z.int(), completed: z.int(), revenue: Revenue })),
  barbers: z.array(
    z.object({
      id: z.int(),
      name: z.string(),
      open_minutes: z.int(),
      booked_minutes: z.int(),
      ...Takings.shape,
    }),
  ),
});
export type Report = z.infer<typeof Report>;

/** The operations of booking that describe the shop, and that change what can be booked. */
export const shopOperations = {
  shop: { http: 'GET /shop', output: Shop },
  readiness: { http: 'GET /shop/readiness', auth: 'required', output: Readiness },
  disk: {
    http: 'GET /shop/disk',
    auth: 'required',
    output: z.object({ is_full: z.boolean(), is_data_gone: z.boolean().optional() }),
  },
  shopRevision: {
    http: 'GET /shop/revision',
    auth: 'required',
    output: z.object({ revision: z.string() }),
  },
  saveSettings: {
    http: 'POST /shop',
    input: Replacement.extend({ ...ShopSettings.shape, time_zone: NewWorkingHoursConfig.shape.time_zone }),
    ...change,
  },
  saveService: {
    http: 'POST /services',
    input: Replacement.extend(
      Service.partial({ id: true, description: true, group: true, colour: true, barber_terms: true }).shape,
    ),
    ...change,
  },
  orderServices: {
    http: 'PUT /services/order',
    idempotencyKey: 'header',
    auth: 'required',
    input: OfRevision.extend({ ids: z.array(Id).max(1_000).describe('Any other services follow these.') }),
  },
  removeService: { http: 'POST /services/:id/remove', input: Resolution.extend(OfId.shape), ...change },
  saveHours: {
    http: 'POST /barbers/:id/hours',
    input: Replacement.extend({ id: Id, hours: NewWorkingHoursConfig }),
    ...change,
  },
  depart: { http: 'POST /barbers/:id/depart', input: Resolution.extend(OfId.shape), ...change },
  addBlock: {
    http: 'POST /blocks',
    input: Resolution.extend({
      employee_id: Id.nullable().describe('Null closes the shop.'),
      starts_at: Instant,
      ends_at: Instant,
      reason: lineOfText(100).default(''),
    }),
    ...change,
  },
  removeBlock: { http: 'DELETE /blocks/:id', auth: 'required', input: OfId },
  testMail: {
    http: 'POST /shop/test-mail',
    auth: 'required',
    input: z.object({ email: Email }),
    output: SendingOutcome,
    timeoutMs: 60_000,
  },

  ...faceOperations,
  ...mailOperations,
  barberMails: { http: 'GET /barbers/:id/mails', auth: 'required', input: OfId, output: MailChoice },
  setBarberMails: {
    http: 'PUT /barbers/:id/mails',
    idempotencyKey: 'header',
    auth: 'required',
    input: MailChoice.extend(OfId.shape),
  },

  feedAddress: { http: 'GET /barbers/:id/feed', auth: 'required', input: OfId, output: Feed },
  renewFeed: { http: 'POST /barbers/:id/feed', auth: 'required', input: OfId, output: Feed },
  revokeFeed: { http: 'DELETE /barbers/:id/feed', idempotencyKey: 'header', auth: 'required', input: OfId },
  feed: {
    http: 'GET /calendar.ics',
    input: z.object({ token: LinkToken }),
    download: { bytesMax: 20_000_000, types: ['text/calendar'] },
    errors: notFoundErrorSpec,
  },

  report: { http: 'GET /report', auth: 'required', input: DateRange, output: Report, timeoutMs: 10_000 },
  exportReport: { http: 'GET /report.csv', ...csvExport },
  exportVisits: { http: 'GET /appointments.csv', ...csvExport },
} as const;
