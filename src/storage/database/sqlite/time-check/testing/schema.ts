/** Tables with times and numbers, and indexes that make SQLite choose other plans for the same statements. */
export const timeTestTables: readonly string[] = [
  `CREATE TABLE users (id {id}, name TEXT, born {date}, created {timestamp}, seen {timestamp},
    seen_ms BIGINT)`,
  `CREATE TABLE tickets (id {id}, user_id BIGINT REFERENCES users ON DELETE CASCADE,
    twice BIGINT AS (cents * 2), cents BIGINT, state TEXT, day {date}, opened {timestamp}, closed {timestamp},
    CHECK (closed >= opened))`,
  `CREATE TABLE sessions (hits BIGINT, expires {timestamp}, token TEXT, user_id BIGINT,
    PRIMARY KEY (user_id, token)) WITHOUT ROWID`,
  `CREATE VIEW spans AS SELECT id, opened AS first, coalesce(closed, opened) AS last,
    datetime(opened) AS shown, unixepoch(opened) AS seconds FROM tickets`,
  'CREATE VIEW activity AS SELECT id, opened AS at FROM tickets UNION ALL SELECT id, created FROM users',
];

export const timeTestIndexes: readonly string[] = [
  'users (created DESC, id)',
  'users (seen_ms)',
  'users (born)',
  'tickets (user_id, opened)',
  'tickets (opened)',
  'tickets (closed) WHERE closed IS NOT NULL',
  'tickets (day, cents)',
  'tickets (unixepoch(closed))',
  'sessions (expires)',
].map((definition, number) => `CREATE INDEX index_${number} ON ${definition}`);
