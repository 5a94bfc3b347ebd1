import type { Generated, Migrations } from 'holdfast';
import type { AppointmentState } from './states.ts';

export interface BookingTables {
  working_hours: { employee_id: number; hours: string };
  appointments: {
    id: Generated<number>;
    employee_id: number;
    customer_id: number;
    starts_at_ms: number;
    ends_at_ms: number;
    time_zone: string;
    price: number;
    state: AppointmentState;
    transaction_id: string;
  };
  booking_stops: { user_id: number; transaction_id: string };
  erased_users: { user_id: number };
}

/** Each entry advances the schema by one version. Released entries must not change. */
export const migrations: Migrations<BookingTables> = [
  [
    'CREATE TABLE working_hours (employee_id INTEGER PRIMARY KEY, hours TEXT NOT NULL)',
    `CREATE TABLE appointments (
      id {id},
      employee_id INTEGER NOT NULL,
      customer_id INTEGER NOT NULL,
      starts_at_ms BIGINT NOT NULL,
      ends_at_ms BIGINT NOT NULL,
      time_zone TEXT NOT NULL,
      price DOUBLE PRECISION NOT NULL,
      state TEXT NOT NULL,
      transaction_id TEXT NOT NULL
    )`,
    'CREATE INDEX appointments_by_employee ON appointments (employee_id, ends_at_ms)',
    'CREATE INDEX appointments_by_customer ON appointments (customer_id)',
    // One row for each pending deletion, so that cancelling one does not undo another.
    `CREATE TABLE booking_stops (
      user_id INTEGER NOT NULL,
      transaction_id TEXT NOT NULL,
      PRIMARY KEY (user_id, transaction_id)
    )`,
    // Tombstones of erased users, because a request that was authorized before a deletion may try to write
    // after it.
    'CREATE TABLE erased_users (user_id INTEGER PRIMARY KEY)',
  ],
];
