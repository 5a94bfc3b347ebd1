import type { Migrations } from 'holdfast';
import type { BookingTables } from './schema.ts';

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
  [
    "ALTER TABLE appointments ADD COLUMN services TEXT NOT NULL DEFAULT '[]'",
    'ALTER TABLE appointments ADD COLUMN cleanup_ms BIGINT NOT NULL DEFAULT 0',
    'ALTER TABLE appointments ADD COLUMN currency TEXT',
    "ALTER TABLE appointments ADD COLUMN note TEXT NOT NULL DEFAULT ''",
    'ALTER TABLE appointments ADD COLUMN revision INTEGER NOT NULL DEFAULT 0',
    'ALTER TABLE appointments ADD COLUMN token TEXT',
    'ALTER TABLE appointments ADD COLUMN held_until_ms BIGINT',
    'ALTER TABLE appointments ADD COLUMN held_by TEXT',
    'ALTER TABLE appointments ADD COLUMN stars INTEGER',
    'ALTER TABLE appointments ADD COLUMN request_key TEXT',
    'CREATE INDEX appointments_by_start ON appointments (starts_at_ms)',
    'CREATE INDEX appointments_by_holder ON appointments (held_by) WHERE held_by IS NOT NULL',
    'CREATE INDEX appointments_by_request ON appointments (request_key) WHERE request_key IS NOT NULL',
    `CREATE TABLE customers (
      id INTEGER PRIMARY KEY,
      name TEXT NOT NULL DEFAULT '',
      email TEXT,
      mailbox TEXT,
      phone TEXT NOT NULL DEFAULT '',
      notes TEXT NOT NULL DEFAULT '',
      search TEXT NOT NULL DEFAULT '',
      is_provisional INTEGER NOT NULL DEFAULT 0
    )`,
    'CREATE INDEX customers_by_mailbox ON customers (mailbox)',
    'CREATE INDEX customers_by_name ON customers (name, id)',
    'INSERT INTO customers (id) SELECT DISTINCT customer_id FROM appointments',
    'CREATE TABLE hours_history (employee_id INTEGER NOT NULL, from_ms BIGINT NOT NULL, hours TEXT)',
    'CREATE INDEX hours_history_by_employee ON hours_history (employee_id, from_ms)',
    'INSERT INTO hours_history SELECT employee_id, 0, hours FROM working_hours',
    'CREATE TABLE guest_numbers (id {id})',
    'CREATE TABLE shop_settings (id INTEGER PRIMARY KEY, settings TEXT NOT NULL)',
    'CREATE TABLE shop_identity (id INTEGER PRIMARY KEY, uid TEXT NOT NULL)',
    `CREATE TABLE services (
      id {id},
      name TEXT NOT NULL,
      minutes INTEGER NOT NULL,
      cleanup_minutes INTEGER NOT NULL,
      price DOUBLE PRECISION NOT NULL,
      barber_ids TEXT NOT NULL
    )`,
    `CREATE TABLE blocks (
      id {id},
      employee_id INTEGER,
      starts_at_ms BIGINT NOT NULL,
      ends_at_ms BIGINT NOT NULL,
      reason TEXT NOT NULL
    )`,
    'CREATE INDEX blocks_by_end ON blocks (ends_at_ms)',
    `CREATE TABLE waiting (
      id {id},
      customer_id INTEGER NOT NULL,
      date TEXT NOT NULL,
      choice TEXT NOT NULL,
      token TEXT NOT NULL,
      is_confirmed INTEGER NOT NULL
    )`,
    'CREATE TABLE feeds (employee_id INTEGER PRIMARY KEY, token TEXT NOT NULL UNIQUE)',
    'CREATE TABLE ratings (employee_id INTEGER PRIMARY KEY, sum INTEGER NOT NULL, count INTEGER NOT NULL)',
    `CREATE TABLE booking_quotas (
      subject TEXT PRIMARY KEY,
      count INTEGER NOT NULL,
      ends_at_ms BIGINT NOT NULL
    )`,
  ],
  [
    'ALTER TABLE appointments ADD COLUMN booked_from TEXT',
    "ALTER TABLE appointments ADD COLUMN cancel_reason TEXT NOT NULL DEFAULT ''",
    'ALTER TABLE appointments ADD COLUMN planned_length_ms BIGINT',
    'ALTER TABLE appointments ADD COLUMN planned_cleanup_ms BIGINT',
    'ALTER TABLE customers ADD COLUMN guardian_id INTEGER',
    'ALTER TABLE customers ADD COLUMN is_blocked INTEGER NOT NULL DEFAULT 0',
    'CREATE INDEX customers_by_guardian ON customers (guardian_id)',
    'CREATE INDEX customers_by_email ON customers (email)',
    'ALTER TABLE waiting ADD COLUMN offer_id INTEGER',
    'ALTER TABLE waiting ADD COLUMN withdrawn_start_ms BIGINT',
    'CREATE TABLE muted_barbers (employee_id INTEGER PRIMARY KEY)',
    `CREATE TABLE booking_failed_mails (
      id {id},
      job_id TEXT NOT NULL UNIQUE,
      request TEXT NOT NULL,
      person_id INTEGER,
      address TEXT NOT NULL,
      subject TEXT NOT NULL,
      problem TEXT NOT NULL,
      failed_at_ms BIGINT NOT NULL,
      state TEXT NOT NULL
    )`,
  ],
  [
    'ALTER TABLE appointments ADD COLUMN import_key TEXT',
    'ALTER TABLE customers ADD COLUMN imported_number TEXT',
    'CREATE TABLE former_barbers (id {id}, name TEXT NOT NULL)',
  ],
  [
    'ALTER TABLE appointments ADD COLUMN series_id INTEGER',
    'ALTER TABLE customers ADD COLUMN language TEXT',
    "ALTER TABLE services ADD COLUMN description TEXT NOT NULL DEFAULT ''",
    'ALTER TABLE services ADD COLUMN position INTEGER NOT NULL DEFAULT 0',
    `CREATE TABLE shop_face (
      id INTEGER PRIMARY KEY,
      title TEXT NOT NULL DEFAULT '',
      colour TEXT NOT NULL DEFAULT 'null',
      logo_version TEXT,
      privacy TEXT NOT NULL DEFAULT '',
      imprint TEXT NOT NULL DEFAULT '',
      logo TEXT NOT NULL DEFAULT ''
    )`,
    'INSERT INTO shop_face (id) VALUES (1)',
    `CREATE TABLE guest_devices (
      digest TEXT PRIMARY KEY,
      customer_id INTEGER NOT NULL,
      ends_at_ms BIGINT NOT NULL
    )`,
    'CREATE INDEX guest_devices_by_customer ON guest_devices (customer_id)',
    'CREATE TABLE kept_blocks (id {id}, digest TEXT NOT NULL)',
  ],
  [
    // Bookings with a verified address do not count against their network.
    `UPDATE appointments SET booked_from = NULL WHERE booked_from IS NOT NULL
      AND customer_id IN (SELECT id FROM customers WHERE email IS NOT NULL AND is_provisional = 0)`,
    'ALTER TABLE booking_failed_mails ADD COLUMN problem_json TEXT',
  ],
  [
    "ALTER TABLE services ADD COLUMN group_name TEXT NOT NULL DEFAULT ''",
    "ALTER TABLE shop_face ADD COLUMN about TEXT NOT NULL DEFAULT ''",
    `CREATE TABLE barber_terms (
      service_id INTEGER NOT NULL,
      employee_id INTEGER NOT NULL,
      minutes INTEGER,
      price DOUBLE PRECISION,
      PRIMARY KEY (service_id, employee_id)
    )`,
    'CREATE TABLE pictures (id INTEGER PRIMARY KEY, version TEXT NOT NULL, content TEXT NOT NULL)',
    'CREATE TABLE rating_opt_outs (customer_id INTEGER PRIMARY KEY)',
    "CREATE INDEX appointments_confirmed ON appointments (ends_at_ms) WHERE state = 'confirmed'",
  ],
  [
    "ALTER TABLE appointments ADD COLUMN staff_note TEXT NOT NULL DEFAULT ''",
    `CREATE TABLE customer_aliases (
      customer_id INTEGER NOT NULL,
      former_id INTEGER NOT NULL,
      name TEXT NOT NULL,
      email TEXT,
      phone TEXT NOT NULL,
      imported_number TEXT
    )`,
    'CREATE INDEX customer_aliases_by_customer ON customer_aliases (customer_id)',
  ],
  [
    'ALTER TABLE appointments ADD COLUMN has_reminder INTEGER',
    'ALTER TABLE customers ADD COLUMN locale TEXT',
    'ALTER TABLE services ADD COLUMN colour TEXT',
    `CREATE TABLE mail_tests (
      id INTEGER PRIMARY KEY,
      settings_digest TEXT NOT NULL,
      tested_at_ms BIGINT NOT NULL,
      is_sent INTEGER NOT NULL
    )`,
  ],
  [
    'CREATE TABLE text_opt_outs (customer_id INTEGER PRIMARY KEY)',
    'CREATE TABLE text_settings (id INTEGER PRIMARY KEY, daily_max INTEGER NOT NULL)',
    `CREATE TABLE texts (
      id {id},
      appointment_id INTEGER,
      customer_id INTEGER,
      starts_at_ms BIGINT,
      state TEXT NOT NULL,
      changed_at_ms BIGINT NOT NULL,
      counted_as TEXT,
      problem_json TEXT
    )`,
    `CREATE TABLE private_calendars (
      id {id},
      employee_id INTEGER NOT NULL,
      url TEXT NOT NULL,
      host TEXT NOT NULL,
      requested_at_ms BIGINT,
      fetched_at_ms BIGINT,
      known_until_ms BIGINT,
      problem_json TEXT,
      problem_since_ms BIGINT
    )`,
    `CREATE TABLE busy_periods (
      calendar_id INTEGER NOT NULL,
      starts_at_ms BIGINT NOT NULL,
      ends_at_ms BIGINT NOT NULL,
      PRIMARY KEY (calendar_id, ends_at_ms, starts_at_ms)
    )`,
  ],
  ['ALTER TABLE appointments ADD COLUMN quiet_revisions INTEGER NOT NULL DEFAULT 0'],
];
