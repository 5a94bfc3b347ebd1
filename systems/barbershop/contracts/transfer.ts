import { defineApi } from 'holdfast';
import { z } from 'zod';
import { BookingApi } from './booking.ts';
import { limits } from './files/limits.ts';
import { problemCodes } from './files/problems.ts';
import { privateCalendarOperations } from './private-calendars.ts';
import { withRepeatedWrites } from './repeated-writes.ts';
import { DateText, ErrorDetailBody, Id, notFoundErrorSpec, Timestamp } from './schemas.ts';
import { textOperations } from './texts.ts';
import { Visit } from './visits.ts';

const personFields = [
  'name',
  'first_name',
  'middle_name',
  'last_name',
  'email',
  'phone',
  'customer_number',
  'email_unconfirmed',
] as const;

/** What a column can mean in each kind of file. */
export const importFields = {
  customers: [...personFields, 'notes', 'language', 'blocked', 'no_rating_mails', 'no_texts'],
  appointments: [
    'date',
    'start',
    'end',
    'minutes',
    'time_zone',
    'barber',
    ...personFields,
    'services',
    'price',
    'currency',
    'state',
    'cancelled',
    'no_show',
    'notes',
    'customer_note',
    'stars',
    'cancel_reason',
    'service_prices',
    'cleanup_minutes',
  ],
} as const;
export type ImportKind = keyof typeof importFields;

const ImportField = z.enum([...importFields.customers, ...importFields.appointments]);
export type ImportField = z.infer<typeof ImportField>;

const ImportRequest = z.object({
  kind: z.enum(['customers', 'appointments']),
  file: z.file(),
  header_row: z.int().min(0).max(limits.headerRowMax).optional().describe('0 if the file has no header.'),
  columns: z
    .array(z.enum([...ImportField.options, 'ignored']))
    .max(limits.columnsMax)
    .optional()
    .describe('The meaning of each column. Without it, the headings decide.'),
  answers: z.record(z.string(), z.string()).default({}).describe('By the id of the question.'),
  completes_past: z.boolean().default(false).describe('Counts past confirmed visits as completed.'),
  sends_reminders: z.boolean().default(false).describe('Also for the rows that were imported before.'),
  usual_minutes: z.int().min(1).max(1_440).optional().describe('For rows whose length is not known.'),
  agreed_namesakes: z
    .array(z.string())
    .max(limits.rowsMax)
    .default([])
    .describe("The keys of the preview's namesakes who get the visits under their names."),
});
export type ImportRequest = z.infer<typeof ImportRequest>;

const Problem = z.object({
  code: z.enum(problemCodes),
  values: z.record(z.string(), z.union([z.string(), z.number()])),
  message: z.string(),
});
export type Problem = z.infer<typeof Problem>;

const Question = z.object({
  id: z.string(),
  topic: z.enum([
    'sheet',
    'encoding',
    'date_order',
    'decimal_mark',
    'time_zone',
    'afternoon',
    'barber',
    'service',
    'state',
  ]),
  text: z.string().describe('The text in the file that it is about.'),
  options: z.array(z.object({ value: z.string(), label: z.string().optional() })),
  answer: z.string().nullable().describe('The given or the evident answer. Null while it is open.'),
});
export type Question = z.infer<typeof Question>;

const SampleRow = z.object({
  row: z.int(),
  name: z.string(),
  email: z.string().nullable(),
  phone: z.string(),
  notes: z.string().describe('Only the staff see them.'),
  customer_note: z.string().optional(),
  visit: Visit.pick({
    barber: true,
    starts_at: true,
    ends_at: true,
    services: true,
    price: true,
    currency: true,
    state: true,
  }).optional(),
});
export type SampleRow = z.infer<typeof SampleRow>;

const RejectedRow = Problem.extend({
  row: z.int().describe('As a spreadsheet counts it, or the number of the vCard.'),
  cells: z.array(z.string()).describe('Empty once the rows before it have a million cells.'),
  is_upcoming: z.boolean(),
});

const Namesake = z.object({
  key: z.string(),
  name: z.string(),
  email: z.string().nullable(),
  has_account: z.boolean(),
  visits: z.int(),
});
export type Namesake = z.infer<typeof Namesake>;

const ImportOutcome = z.object({
  added: z.int(),
  extended: z.int().describe('Rows that give a known customer further details.'),
  known: z.int().describe('Rows that the shop has already.'),
  new_customers: z.int(),
  ambiguous: z.int().describe('Visits that fit several customers, and so get a separate record.'),
  namesakes: z.array(Namesake).describe('Those who would gain access to visits that have only their name.'),
  outside_hours: z.int().describe("New upcoming visits outside their barber's working hours."),
  outside_hours_sample: z.array(SampleRow),
  unreminded: z.int().describe('Known rows whose visits were imported without a reminder.'),
  unread_details: z.int().describe("Details that cannot be read, and so go into the staff's notes."),
  unread_sample: z.array(z.object({ row: z.int(), text: z.string() })),
  sample: z.array(SampleRow).describe('The first rows that are added, as they were understood.'),
  rejected: z.array(RejectedRow).describe('The upcoming visits come first.'),
});
export type ImportOutcome = z.infer<typeof ImportOutcome>;

const ImportReport = z.object({
  is_stored: z.boolean(),
  refusal: Problem.nullable().describe('Why no row can be taken, such as an open question.'),
  header_row: z.int().nullable(),
  columns: z.array(z.object({ heading: z.string(), example: z.string(), field: ImportField.nullable() })),
  unused_columns: z
    .array(z.object({ index: z.int(), heading: z.string(), samples: z.array(z.string()) }))
    .describe('The filled columns that are not imported.'),
  questions: z.array(Question),
  outcome: ImportOutcome.nullable(),
});
export type ImportReport = z.infer<typeof ImportReport>;

const CustomerData = z.object({
  name: z.string(),
  email: z.string().nullable(),
  phone: z.string(),
  notes: z.string(),
  language: z.string().nullable(),
  locale: z.string().nullable(),
  customer_number: z.string(),
  is_blocked: z.boolean(),
  wants_rating_mails: z.boolean(),
  wants_texts: z.boolean(),
  texts: z.array(z.object({ at: Timestamp, state: z.enum(['pending', 'sent', 'unsent']) })),
  visits: z.array(Visit),
  merged_records: z.array(z.object({ name: z.string(), email: z.string().nullable(), phone: z.string() })),
  devices_remembered_until: z.array(Timestamp),
  waiting_for: z.array(z.string()),
  undelivered_mails: z.array(z.object({ address: z.string(), subject: z.string(), failed_at: Timestamp })),
});

const upload = {
  auth: 'required',
  form: { bytesMax: limits.fileBytesMax + limits.choicesBytesMax },
  input: ImportRequest,
  output: ImportReport,
  timeoutMs: limits.timeoutMs,
} as const;

const download = {
  auth: 'required',
  download: { bytesMax: limits.fileBytesMax, types: ['text/csv'] },
  timeoutMs: limits.timeoutMs,
} as const;
const Part = z.object({
  after: z.int32().optional().describe('The header x-next-after of the previous file, if it had one.'),
});

export const transferOperations = {
  previewImport: { http: 'POST /imports/preview', ...upload },
  runImport: { http: 'POST /imports', ...upload },
  importedNotes: {
    http: 'GET /imports/notes',
    auth: 'required',
    output: z.object({
      count: z.int().describe('Imported visits with text that their customers can read.'),
    }),
  },
  hideImportedNotes: { http: 'POST /imports/notes/hide', auth: 'required', timeoutMs: limits.timeoutMs },
  unremindedImports: {
    http: 'GET /imports/reminders',
    auth: 'required',
    output: z.object({ count: z.int().describe('Upcoming imported visits that may have no reminder.') }),
  },
  remindImports: { http: 'POST /imports/reminders', auth: 'required', timeoutMs: limits.timeoutMs },
  exportCustomers: { http: 'GET /exports/customers.csv', input: Part, ...download },
  exportAppointments: {
    http: 'GET /exports/appointments.csv',
    input: Part.extend({ from: DateText.optional(), to: DateText.optional() }),
    ...download,
  },
  exportCustomer: {
    http: 'GET /exports/customers/:id',
    auth: 'required',
    input: z.object({ id: z.int32() }),
    output: CustomerData,
    errors: notFoundErrorSpec,
  },
  formerBarbers: {
    http: 'GET /former-barbers',
    auth: 'required',
    output: z.array(z.object({ id: z.int(), name: z.string() })),
  },
  forgetFormerBarber: { http: 'DELETE /former-barbers/:id', auth: 'required', input: z.object({ id: Id }) },
} as const;

/** All that the booking service serves. `BookingApi` omits what a customer's page should not have to load. */
export const BookingWithTransferApi = defineApi(
  'booking',
  withRepeatedWrites({
    ...BookingApi.operations,
    ...transferOperations,
    ...textOperations,
    ...privateCalendarOperations,
  }),
  { prefix: '/booking', errorBody: ErrorDetailBody },
);
