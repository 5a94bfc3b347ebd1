import { defineApi } from 'holdfast';
import { z } from 'zod';
import { deskOperations } from './desk.ts';
import { NewWorkingHoursConfig, WorkingHoursConfig } from './hours.ts';
import {
  ErrorDetailBody,
  IdParameter,
  notFoundErrorSpec,
  parseId,
  statusEndpointDefinition,
  Timestamp,
} from './schemas.ts';
import { shopOperations } from './shop.ts';
import { appointmentStates } from './states.ts';
import { visitOperations } from './visits.ts';

const integer = 'must be an integer';
const Digits = z.string(integer).regex(/^-?\d+$/, integer);
const OfBarber = z.object({ employee_id: Digits.transform(parseId) });
const Start = z.iso.datetime({ offset: true, error: 'must be a time such as 2027-03-28T09:00:00Z' });

const Slot = z.object({ starts_at: Timestamp, ends_at: Timestamp });
const Appointment = z.object({
  id: z.int(),
  employee_id: z.int(),
  customer_id: z.int(),
  ...Slot.shape,
  price: z.number(),
  state: z.enum(appointmentStates),
  transaction_id: z.string(),
});
export type Appointment = z.infer<typeof Appointment>;

const change = {
  auth: 'required',
  inputIn: 'query',
  input: IdParameter,
  output: Appointment,
  errors: { ...notFoundErrorSpec, wrong_state: { status: 409 } },
} as const;

export const BookingApi = defineApi(
  'booking',
  {
    setHours: {
      http: 'PUT /hours',
      idempotencyKey: 'header',
      auth: 'required',
      input: NewWorkingHoursConfig,
      output: WorkingHoursConfig,
    },
    hours: {
      http: 'GET /hours',
      auth: 'required',
      input: OfBarber,
      output: WorkingHoursConfig.partial().describe('Empty for a barber who has set none.'),
      errors: notFoundErrorSpec,
    },
    slots: {
      http: 'GET /slots',
      auth: 'required',
      input: OfBarber.extend({ date: z.iso.date('must be a date such as 2027-03-28') }),
      output: z.array(Slot),
      errors: notFoundErrorSpec,
    },
    book: {
      http: 'POST /appointments',
      status: 201,
      auth: 'required',
      input: z.object({
        employee_id: z.union([z.int(integer), Digits], integer).transform((id) => parseId(String(id))),
        starts_at: z.string().toUpperCase().pipe(Start).meta({ format: 'date-time' }),
      }),
      output: Appointment,
      responseHeaders: z.object({ 'x-transaction-id': z.string() }),
      errors: { ...notFoundErrorSpec, taken: { status: 409 } },
      // This request is not retried, so its only attempt gets the whole timeout.
      timeoutMs: 6_000,
    },
    appointments: { http: 'GET /appointments', auth: 'required', output: z.array(Appointment) },
    confirm: { http: 'POST /appointments/:id/confirm', ...change },
    decline: { http: 'POST /appointments/:id/decline', ...change },
    complete: { http: 'POST /appointments/:id/complete', ...change },
    noShow: { http: 'POST /appointments/:id/no-show', ...change },
    cancel: { http: 'POST /appointments/:id/cancel', ...change },
    ...shopOperations,
    ...visitOperations,
    ...deskOperations,
    status: statusEndpointDefinition,
  },
  { prefix: '/booking', errorBody: ErrorDetailBody },
);
