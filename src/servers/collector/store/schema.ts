/**
 * Each SQLite file holds the telemetry of one period. Retention deletes whole files, which is cheap and frees
 * the space at once.
 */

/**
 * The schema version, stored in SQLite's `user_version`. Files of another version are left alone until they
 * expire.
 */
export const telemetrySchemaVersion = 2;

export const telemetrySchemaSql = `
  CREATE TABLE sources (
    id INTEGER PRIMARY KEY, service TEXT, instance TEXT, resource TEXT, first INTEGER, last INTEGER,
    UNIQUE (service, instance, resource)
  );

  CREATE TABLE logs (id INTEGER PRIMARY KEY, trace BLOB, span BLOB, body TEXT, fields TEXT);
  -- The index alone: the texts are in logs.
  CREATE VIRTUAL TABLE logs_text USING fts5 (
    body, words, content = '', columnsize = 0, tokenize = 'unicode61 remove_diacritics 2'
  );
  -- How many there are in each step of time, so that nobody has to count them.
  CREATE TABLE log_counts (
    step INTEGER, origin INTEGER, count INTEGER, PRIMARY KEY (step, origin)
  ) WITHOUT ROWID;

  CREATE TABLE spans (
    id INTEGER PRIMARY KEY, trace BLOB, span BLOB, parent BLOB, name TEXT, kind INTEGER,
    start_us INTEGER, duration_us REAL, status TEXT, fields TEXT, events TEXT
  );
  CREATE INDEX spans_of_trace ON spans (trace);

  CREATE TABLE series (
    id INTEGER PRIMARY KEY, source INTEGER, name TEXT, unit TEXT, kind TEXT, is_delta INTEGER, fields TEXT,
    UNIQUE (name, source, unit, kind, is_delta, fields)
  );
  CREATE TABLE points (
    -- A count may be any number of 64 bits, which no reader here could take as a whole one.
    series INTEGER, time INTEGER, start INTEGER, value REAL, count REAL, buckets TEXT,
    PRIMARY KEY (series, time)
  ) WITHOUT ROWID;

  -- Parts of the index are merged sixteen at a time: a quarter less work than four at a time, and words are
  -- still found in a few dozen places.
  INSERT INTO logs_text (logs_text, rank) VALUES ('automerge', 16);

  PRAGMA user_version = ${telemetrySchemaVersion};
`;

/**
 * Additions to the schema, applied to new telemetry files and to files written by the previous release. That
 * release can still read the files afterwards.
 */
export const telemetrySchemaAdditionsSql = `
  -- Ids follow the senders' clocks, so a cursor needs the order of arrival.
  CREATE TABLE log_order (seq INTEGER PRIMARY KEY, id INTEGER);
  INSERT INTO log_order SELECT id, id FROM logs;
  -- Stored requests with logs. One whose response a crash has lost comes again.
  CREATE TABLE log_requests (key TEXT PRIMARY KEY) WITHOUT ROWID;
`;
