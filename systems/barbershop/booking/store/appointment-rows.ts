import { type Selectable, sql } from 'holdfast';
import type { Appointment } from '../core/appointment.ts';
import type { BookingDatabaseReader } from './database.ts';
import type { BookingTables } from './schema.ts';

type Row = Selectable<BookingTables['appointments']>;

/** The one mapping between a row and an appointment. A new field does not compile until it has a column. */
const columnOfField = {
  id: 'id',
  employeeId: 'employee_id',
  customerId: 'customer_id',
  startsAtMs: 'starts_at_ms',
  endsAtMs: 'ends_at_ms',
  timeZone: 'time_zone',
  price: 'price',
  state: 'state',
  transactionId: 'transaction_id',
  servicesJson: 'services',
  cleanupMs: 'cleanup_ms',
  currency: 'currency',
  note: 'note',
  staffNote: 'staff_note',
  revision: 'revision',
  quietRevisions: 'quiet_revisions',
  token: 'token',
  heldUntilMs: 'held_until_ms',
  stars: 'stars',
  cancelReason: 'cancel_reason',
  plannedLengthMs: 'planned_length_ms',
  plannedCleanupMs: 'planned_cleanup_ms',
  seriesId: 'series_id',
  heldBy: 'held_by',
  bookedFrom: 'booked_from',
  requestKey: 'request_key',
  importKey: 'import_key',
  hasReminder: 'has_reminder',
} as const satisfies Record<keyof Appointment, keyof Row>;

type Columns = typeof columnOfField;
type Field = keyof Columns;
type Selection = { [Each in Field]: `${Columns[Each]} as ${Each}` }[Field];
type RowOf<Values> = { [Each in keyof Values as Columns[Each & Field]]: Values[Each] };

const fields = Object.keys(columnOfField) as Field[];

export const appointmentColumns = fields.map((field) => `${columnOfField[field]} as ${field}` as Selection);

/** Gives the fields the names of their columns, and leaves out any other property. */
export function rowOf<Values extends Partial<Appointment>>(values: Values): RowOf<Values> {
  const given = fields.filter((field) => values[field] !== undefined);
  return Object.fromEntries(given.map((field) => [columnOfField[field], values[field]])) as RowOf<Values>;
}

export const allAppointments = (from: BookingDatabaseReader) =>
  from.selectFrom('appointments').select(appointmentColumns);

/** The opposite of `isHold`, as a condition. */
export const isNoHold = sql<boolean>`held_until_ms IS NULL`;

export const involves = (userId: number) =>
  sql<boolean>`(customer_id = ${userId} OR employee_id = ${userId})`;

/** The conditions under which an import has filled the columns that a customer can read. */
export const hasImportedText = {
  note: sql<boolean>`import_key IS NOT NULL AND note != ''`,
  // If the visit was cancelled after its import, the reason was written for the customer.
  cancel_reason: sql<boolean>`import_key IS NOT NULL AND cancel_reason != ''
    AND (lower(import_key) LIKE '% free' OR state NOT IN ('cancelled', 'declined'))`,
};
