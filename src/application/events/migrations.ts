import type { Database, Migrations } from '../../storage/database/index.ts';

export async function migrateEventTables<T>(database: Database<T>): Promise<void> {
  await database.migrate('holdfast/events', eventMigrations(database.status().system));
  await database.migrate('holdfast/events/marks', eventMarkMigrations);
}

/**
 * These migrations are recorded under a separate owner, because earlier releases refuse a higher version of
 * `holdfast/events`.
 */
export const eventMarkMigrations: Migrations = [
  [
    'ALTER TABLE holdfast_events ADD COLUMN uid TEXT',
    'ALTER TABLE holdfast_events ADD COLUMN stamp BIGINT',
    'ALTER TABLE holdfast_event_logs ADD COLUMN stamped BIGINT NOT NULL DEFAULT 0',
    'ALTER TABLE holdfast_event_logs ADD COLUMN stamp BIGINT NOT NULL DEFAULT 0',
    "ALTER TABLE holdfast_event_cursors ADD COLUMN mark TEXT NOT NULL DEFAULT ''",
    'ALTER TABLE holdfast_event_cursors ADD COLUMN lost BIGINT NOT NULL DEFAULT 0',
    `CREATE TABLE holdfast_event_receipts (service TEXT NOT NULL, consumer TEXT NOT NULL,
      part INTEGER NOT NULL, oldest BIGINT NOT NULL, newest BIGINT NOT NULL, ids TEXT NOT NULL)`,
    'CREATE INDEX holdfast_event_receipts_newest ON holdfast_event_receipts (service, newest)',
  ],
];

export function eventMigrations(system: 'sqlite' | 'postgresql'): Migrations {
  // Do not change this text: released migrations are checksummed.
  const id = system === 'sqlite' ? '{id}' : 'BIGINT GENERATED ALWAYS AS IDENTITY PRIMARY KEY';
  const partition = 'service TEXT NOT NULL, consumer TEXT NOT NULL, part INTEGER NOT NULL';
  return [
    [
      `CREATE TABLE holdfast_events (id ${id}, service TEXT NOT NULL, position BIGINT NOT NULL DEFAULT 0,
        name TEXT NOT NULL, key TEXT NOT NULL, hash INTEGER NOT NULL, payload TEXT NOT NULL, trace TEXT,
        created BIGINT NOT NULL)`,
      'CREATE INDEX holdfast_events_position ON holdfast_events (service, position, id)',
      `CREATE TABLE holdfast_event_logs (service TEXT PRIMARY KEY, stream TEXT NOT NULL,
        head BIGINT NOT NULL, trimmed BIGINT NOT NULL)`,
      `CREATE TABLE holdfast_event_readers (${partition}, position BIGINT NOT NULL,
        PRIMARY KEY (service, consumer, part))`,
      `CREATE TABLE holdfast_event_cursors (${partition}, parts INTEGER NOT NULL, source TEXT NOT NULL,
        stream TEXT NOT NULL, position BIGINT NOT NULL, version BIGINT NOT NULL,
        PRIMARY KEY (service, consumer, part))`,
      `CREATE TABLE holdfast_event_parked (id ${id}, ${partition}, key TEXT NOT NULL, event TEXT NOT NULL,
        state TEXT NOT NULL, attempts INTEGER NOT NULL, due BIGINT, error TEXT NOT NULL)`,
      'CREATE INDEX holdfast_event_parked_key ON holdfast_event_parked (service, consumer, part, key, id)',
      'CREATE INDEX holdfast_event_parked_due ON holdfast_event_parked (service, consumer, part, due)',
      `CREATE TABLE holdfast_event_members (service TEXT NOT NULL, consumer TEXT NOT NULL,
        member TEXT NOT NULL, expires BIGINT NOT NULL, PRIMARY KEY (service, consumer, member))`,
    ],
  ];
}
