import { sql } from 'kysely';
import { beforeAll, describe } from 'vitest';
import { ScratchPostgres } from '../scratch/postgres.ts';
import { compares } from '../testing/compares.ts';

// PostgreSQL starts once, which takes seconds.
beforeAll(async () => (await ScratchPostgres.open(import.meta.dirname)).close());

describe('migrations', () => {
  const first = `CREATE TABLE "notes" (id {id}, text VARCHAR(9) NOT NULL DEFAULT 'a, b; c', n INTEGER)`;
  const rebuild = (columns, copied = '*') => [
    `CREATE TABLE copy (${columns})`,
    `INSERT INTO copy SELECT ${copied} FROM notes`,
    'DROP TABLE notes',
    'ALTER TABLE copy RENAME TO notes',
  ];
  const alter = (action) => [first, `ALTER TABLE notes ${action}`];
  compares(
    (migrations) => ({ database: { migrations } }),
    [
      [
        'drop a column that is named in brackets',
        [first],
        alter('DROP COLUMN [n]'),
        /column:shop.notes.n .*dropped/,
      ],
      [
        'add a required column with a condition and a foreign key',
        [first],
        alter('ADD a INT CHECK (a > 0) NOT NULL REFERENCES other (a) ON DELETE SET DEFAULT'),
        /^breaking column:shop.notes.a It needs a value/,
      ],
      [
        'only add',
        [first],
        [
          ...alter('ADD COLUMN a TEXT, ADD b INT NOT NULL DEFAULT 0'),
          'CREATE TABLE t (a INT NOT NULL UNIQUE)',
        ],
      ],
      ['change their layout', [first], [`-- Notes\n${first};`]],
      ['widen types', [first], alter('ALTER n TYPE BIGINT, ALTER COLUMN text TYPE TEXT')],
      [
        'rebuild a table as it was',
        [first],
        [first, rebuild("id {id}, text TEXT NOT NULL DEFAULT 'a, b; c', n INTEGER")],
      ],
      [
        'are edited',
        [first],
        [first.replace('9', '8')],
        /^breaking migration:shop.1 It is edited.*replaces/,
      ],
      ['are reordered', [first], ['SELECT 1', first], /moves to position 2/],
      ['are removed', [first], [], /It is removed/],
      [
        'rename a column',
        [first],
        alter('RENAME COLUMN n TO m'),
        /^breaking column:shop.notes.n .* renamed/,
      ],
      ['quote names with backticks', [first], [first, 'ALTER TABLE `notes` DROP COLUMN `n`'], /notes.n/],
      ['rename a table', [first], alter('RENAME TO memos'), /^breaking table:shop.notes/],
      [
        'lose a column in a rebuild',
        [first],
        [first, rebuild("id {id}, text TEXT NOT NULL DEFAULT 'a, b; c'", 'id, text')],
        /column:shop.notes.n/,
      ],
      ['add a required column', [first], alter('ADD a TEXT NOT NULL'), /notes.a It needs a value/],
      ['forbid NULL', [first], alter('ALTER COLUMN n SET NOT NULL'), /notes.n It needs a value/],
      ['drop a default', [first], alter('ALTER COLUMN text DROP DEFAULT'), /notes.text It needs a value/],
      ['change a type', [first], alter('ALTER n TYPE NUMERIC(9, 2) USING n'), /to numeric\(9,2\) under/],
      [
        'add a unique index',
        [first],
        [first, 'CREATE UNIQUE INDEX i ON notes (n)'],
        /^warning .*"unique \(n\)"/,
      ],
      ['are marked as breaking', [first], [first, { up: 'SELECT 1', breaking: true }], /no rollback/],
      [
        'drop a column in a function',
        [first],
        [first, (tx) => tx.schema.alterTable('notes').dropColumn('n').execute()],
        /notes.n/,
      ],
      [
        'edit a function',
        [(tx) => sql`SELECT 1`.execute(tx)],
        [(tx) => sql`SELECT 2`.execute(tx)],
        /other statements/,
      ],
      [
        'have a function that needs rows',
        [],
        [(tx) => tx.selectFrom('a').selectAll().executeTakeFirstOrThrow()],
        /^warning/,
      ],
    ],
  );
});

/** Each row has a new migration, and a pattern for each change that is expected. */
function migrates(schema, rows) {
  compares(
    (added) => ({ database: { migrations: [schema, ...added] } }),
    rows.map(([migration, ...expected]) => [migration, [], [migration], ...expected]),
  );
}

describe.each([
  ['SQLite', 'PRAGMA legacy_alter_table = OFF'],
  ['PostgreSQL', 'CREATE SCHEMA other'],
])('the catalog of %s', (_, ownStatement) => {
  const columns = 'a TEXT, b TEXT, n INT DEFAULT 1 CHECK (n > 0)';
  const rebuild = (definitions, copy = 'INSERT INTO c SELECT * FROM t') =>
    `CREATE TABLE c (${definitions}); ${copy}; DROP TABLE t; ALTER TABLE c RENAME TO t`;

  migrates(
    [
      ownStatement,
      `CREATE TABLE t (${columns})`,
      'CREATE TABLE u (id {id}, größe INT, j {json}, at {timestamp} DEFAULT {now})',
      'CREATE UNIQUE INDEX i ON u (größe)',
      'CREATE VIEW v AS SELECT id, j FROM u',
    ],
    [
      ['ALTER TABLE t DROP a; ALTER TABLE t ADD a TEXT', /^breaking column:shop.t.a Another/],
      [
        'ALTER TABLE t RENAME a TO x; ALTER TABLE t RENAME b TO a; ALTER TABLE t RENAME x TO b',
        /^breaking .*t.a /,
        /^breaking .*t.b /,
      ],
      ['ALTER TABLE t RENAME TO x; ALTER TABLE x RENAME TO t'],
      ['ALTER TABLE t ADD x TEXT; UPDATE t SET x = a; ALTER TABLE t DROP a; ALTER TABLE t RENAME x TO a'],
      [rebuild(columns)],
      [rebuild(columns, ''), /^breaking table:shop.t .* not copied/],
      [rebuild(columns, 'INSERT INTO c (a, n) SELECT b, n FROM t'), /^warning .*t.a /, /^breaking .*t.b /],
      [
        rebuild('a TEXT, b TEXT, n INT DEFAULT 2'),
        /default changes from 1 to 2/,
        /check \(n > 0\)" is gone/i,
      ],
      ['DROP INDEX i', /^warning table:shop.u .*unique .* is gone/],
      ['DROP INDEX i; CREATE UNIQUE INDEX CONCURRENTLY k ON "u" ("größe"); CREATE INDEX l ON t (a)'],
      ['DROP VIEW v; CREATE VIEW v AS SELECT id FROM u', /^breaking column:shop.v.j/, /query changes/],
      ['UPDATE u SET größe = größe * 100', /^warning column:shop.u.größe Its stored values/],
      ['DELETE FROM t WHERE n > 1', /^warning table:shop.t Stored rows/],
      ["INSERT INTO t (a) VALUES ('drop')"],
      ['WITH x AS (SELECT 1) DELETE FROM t', /^warning migration:shop.2 .* not checked/],
      ['CREATE INDEX k ON t (typo)', /fails on an empty/],
      ['INSERT INTO t (typo) VALUES (1)', /fails on an empty/],
      ['ALTER TABLE t ADD x TEXT; UPDATE t SET x = typo', /fails on an empty/],
      ['ALTER TABLE t ADD x VARCHAR(5) NOT NULL DEFAULT NULL', /^breaking .*needs a value/],
      [rebuild(columns, 'WITH x AS (SELECT 1) INSERT INTO c SELECT * FROM t')],
      ['ALTER TABLE elsewhere DROP a', /^warning migration:shop.2 .* fails on an empty/],
    ],
  );
});

describe('what only PostgreSQL has', () => {
  migrates(
    `CREATE EXTENSION vector; CREATE TYPE mood AS ENUM ('up', 'down'); CREATE DOMAIN cents AS int;
    CREATE FUNCTION f() RETURNS int RETURN 1;
    CREATE TABLE t (id serial PRIMARY KEY, m mood, s text, e vector(3),
      u uuid DEFAULT auth.uid() REFERENCES auth.users)`,
    [
      ["ALTER TYPE mood ADD VALUE 'flat'; ALTER TABLE t ALTER id TYPE int8 USING id::int8"],
      ["ALTER TYPE mood RENAME VALUE 'up' TO 'high'", /^breaking column:shop.t.m .* loses 'up'/],
      ['DROP TYPE mood CASCADE', /^breaking column:shop.t.m/, /^warning object:shop.mood/],
      ['ALTER TABLE t ALTER e TYPE vector(4)', /^breaking column:shop.t.e Its type/],
      ['ALTER TABLE t ALTER s TYPE int', /^breaking migration:shop.2 .* cannot be cast/],
      ['ALTER TABLE t ALTER id TYPE int8 USING id * 2', /^warning column:shop.t.id Its stored/],
      ['CREATE SCHEMA x; ALTER TABLE t SET SCHEMA x', /^breaking table:shop.t/],
      ['CREATE SCHEMA x; SET LOCAL search_path = x; CREATE TABLE t (); DROP TABLE t'],
      ['CREATE TABLE c (LIKE t); INSERT INTO c SELECT * FROM t; CREATE EXTENSION citext'],
      ['ALTER TABLE t RENAME CONSTRAINT t_pkey TO k', /loses the name t_pkey/],
      [
        'ALTER TABLE t ENABLE ROW LEVEL SECURITY; CREATE POLICY p ON t TO app USING (true)',
        /policy/,
        /row level/,
      ],
      ['ALTER DOMAIN cents ADD CHECK (VALUE > 0)', /^warning object:shop.cents/],
      ['CREATE OR REPLACE FUNCTION f() RETURNS int RETURN 2', /^warning object:shop.f/],
      ['ALTER SEQUENCE t_id_seq RESTART; SELECT f()', /not checked/, /not checked/],
      [
        'DO $$ BEGIN INSERT INTO t DEFAULT VALUES; END $$; ALTER TABLE t ALTER s SET NOT NULL',
        /^breaking column:shop.t.s/,
      ],
      ['DO $$ BEGIN TRUNCATE t; END $$', /Stored rows/],
    ],
  );
});

describe('a NUMERIC column', () => {
  const created = 'CREATE TABLE prices (amount NUMERIC(9, 2))';
  const changed = /^breaking column:shop.prices.amount Its type changes/;
  compares(
    (types) => {
      const changes = types.map((type) => `ALTER TABLE prices ALTER amount SET DATA TYPE ${type}`);
      return { database: { migrations: [created, ...changes] } };
    },
    [
      ['gains precision', [], ['numeric(12,2)']],
      ['gains precision as a DECIMAL without a scale', ['NUMERIC(9, 0)'], ['NUMERIC(9, 0)', 'DECIMAL(12)']],
      ['loses precision', [], ['NUMERIC(8, 2)'], changed],
      ['changes its scale', [], ['NUMERIC(12, 4)'], changed],
      ['loses its scale', [], ['NUMERIC'], changed],
    ],
  );
});

describe('a DO block', () => {
  const created = 'CREATE TABLE notes (id INT, n INT); CREATE TABLE users (id INT PRIMARY KEY)';
  const dropped = /^breaking column:shop.notes.n .*dropped/;
  const unchecked = /^warning migration:shop.2 .* not checked/;
  compares(
    (blocks) => ({ database: { migrations: [created, ...blocks] } }),
    [
      [
        'adds a foreign key as drizzle-kit does',
        [],
        [
          `DO $$ BEGIN
            ALTER TABLE "notes" ADD CONSTRAINT "fk" FOREIGN KEY ("n") REFERENCES "public"."users"("id");
          EXCEPTION
            WHEN duplicate_object THEN null;
          END $$;`,
        ],
        /^warning table:shop.notes The new constraint "FOREIGN KEY \(n\)/,
      ],
      [
        'drops a column under a condition',
        [],
        ['DO $x$ DECLARE a INT; BEGIN IF a > 0 THEN ALTER TABLE notes DROP n; END IF; END $x$'],
        dropped,
      ],
      ['precedes a statement', [], ['DO $$ BEGIN NULL; END $$; ALTER TABLE notes DROP n'], dropped],
      ['mentions a statement', [], ["DO $$ BEGIN RAISE NOTICE 'then drop table notes'; END $$"]],
      [
        'creates a trigger',
        [],
        [
          'CREATE FUNCTION f() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RETURN NEW; END $$',
          'DO LANGUAGE plpgsql $$ BEGIN CREATE TRIGGER t AFTER INSERT ON notes EXECUTE FUNCTION f(); END $$',
        ],
        /^warning table:shop.notes The new trigger/,
      ],
      [
        'builds a statement',
        [],
        ["DO $$ BEGIN EXECUTE 'DROP TABLE ' || 'notes'; END $$"],
        unchecked,
        /^breaking table/,
      ],
      ['is in another language', [], ['DO $$ pass $$ LANGUAGE plpython3u'], unchecked],
      ['is in single quotes', [], ["DO 'BEGIN DROP TABLE notes; END'"], unchecked, /^breaking table/],
    ],
  );
});

describe('a schema for PostgreSQL that SQLite also accepts', () => {
  const restarts = /^warning column:shop.t.id Another sequence/;
  migrates('CREATE TABLE t (id SERIAL PRIMARY KEY, a TEXT, n INT)', [
    ['ALTER TABLE t ADD b BOOLEAN DEFAULT 0', /^breaking migration:shop.2/],
    ['ALTER TABLE t ADD b TIMESTAMP DEFAULT CURRENT_TIMESTAMP'],
    ["CREATE SEQUENCE s; ALTER TABLE t ALTER id SET DEFAULT nextval('s')", restarts],
    [
      'DROP SEQUENCE t_id_seq CASCADE; ALTER TABLE t ALTER id ADD GENERATED BY DEFAULT AS IDENTITY',
      restarts,
    ],
    ['ALTER TABLE t ALTER a TYPE text USING a::varchar(3)', /stored values may change/],
    ['ALTER TABLE t ALTER n TYPE bigint USING CAST(n AS bigint)'],
    ["DO $$ DECLARE x int; BEGIN x := setval('t_id_seq', 1); END $$", /not checked/],
    ['CREATE TABLE old AS WITH d AS (DELETE FROM t RETURNING *) SELECT * FROM d', /not checked/],
  ]);
});

describe('what only SQLite has', () => {
  const rebuild = (columns) =>
    `CREATE TABLE c (${columns}); INSERT INTO c SELECT * FROM t; DROP TABLE t; ALTER TABLE c RENAME TO t`;
  migrates('CREATE TABLE T (id INTEGER PRIMARY KEY AUTOINCREMENT, a FLOAT)', [
    ['ALTER TABLE t ADD b TEXT DEFAULT CURRENT_TIMESTAMP'],
    ["ALTER TABLE t ADD b TEXT DEFAULT (datetime('now'))"],
    ['ALTER TABLE t ADD b {timestamp} NOT NULL DEFAULT {now}'],
    ['ALTER TABLE t ADD b TEXT UNIQUE', /Cannot add a UNIQUE column/],
    [rebuild('id INTEGER PRIMARY KEY AUTOINCREMENT, a DOUBLE')],
    [rebuild('id INTEGER PRIMARY KEY, a FLOAT'), /autoincrement" is gone/],
  ]);
});
