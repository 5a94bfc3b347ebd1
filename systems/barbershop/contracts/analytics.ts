import { defineApi } from 'holdfast';
import { z } from 'zod';
import {
  ErrorDetailBody,
  FirstAndLastNameSchema,
  notFoundErrorSpec,
  statusEndpointDefinition,
  Timestamp,
  UrlIdSchema,
  urlParameterSchema,
} from './schemas.ts';

const DateText = z.iso.date();
const TimeText = z.iso.datetime({ offset: true });

/** A timestamp selects the UTC day that contains it. An unescaped `+` in its offset arrives as a space. */
const day = (name: string) =>
  urlParameterSchema(z.string().describe('A date such as 2027-03-28.'))
    .transform((text) => text.toUpperCase().replace(' ', '+'))
    .transform((text) =>
      TimeText.safeParse(text).success ? new Date(text).toISOString().slice(0, 10) : text,
    )
    .refine(
      (date) => !date || DateText.safeParse(date).success,
      `${name} must be a date such as 2027-03-28.`,
    )
    .transform((date) => date || undefined)
    .optional();

const Query = z
  .object({
    format: urlParameterSchema(z.enum(['json', 'csv', ''], 'format must be json or csv.')).optional(),
    from: day('from'),
    to: day('to'),
    time_zone: urlParameterSchema(
      z.string().describe('The zone whose days the statistics count by. The default is UTC.'),
    ).optional(),
  })
  .refine(({ from, to }) => !from || !to || from <= to, 'from must not be after to.');

export const BarberMetrics = z.object({
  chats: z.int(),
  customers: z.int(),
  messages_sent: z.int(),
  messages_received: z.int(),
  median_response_s: z.number().nullable(),
  appointments: z.int(),
  completed: z.int(),
  cancelled: z.int(),
  no_shows: z.int(),
  revenue: z.number(),
});
export type BarberMetrics = z.infer<typeof BarberMetrics>;

export const BarberMetricsRow = z.object({
  employee_id: z.int(),
  ...FirstAndLastNameSchema.shape,
  rating: z.string(),
  ...BarberMetrics.shape,
});
export type BarberMetricsRow = z.infer<typeof BarberMetricsRow>;

const AsOf = z.object({
  as_of: Timestamp.nullable().describe(
    'All that was committed before is included. Null before the first load.',
  ),
});
const BarbersReport = AsOf.extend({ barbers: z.array(BarberMetricsRow) });
export type BarbersReport = z.infer<typeof BarbersReport>;

const BarberReport = AsOf.extend({
  ...BarberMetricsRow.shape,
  days: z
    .array(z.object({ date: z.string(), ...BarberMetrics.shape }))
    .describe('The days that have facts.'),
});
export type BarberReport = z.infer<typeof BarberReport>;

const report = {
  auth: 'required',
  download: { bytesMax: 100_000_000, types: ['text/csv'] },
  timeoutMs: 10_000,
} as const;

export const AnalyticsApi = defineApi(
  'analytics',
  {
    barbers: { http: 'GET /barbers', ...report, input: Query, output: BarbersReport },
    barber: {
      http: 'GET /barbers/:id',
      ...report,
      input: Query.safeExtend({ id: UrlIdSchema }),
      output: BarberReport,
      errors: notFoundErrorSpec,
    },
    // Runs the ETL. The first run may take long, because it includes the backfill.
    runEtl: {
      http: 'POST /etl/run',
      auth: 'required',
      output: AsOf.extend({ rows: z.int() }),
      timeoutMs: 300_000,
    },
    status: statusEndpointDefinition,
  },
  { prefix: '/analytics', errorBody: ErrorDetailBody },
);
