import { hash } from 'node:crypto';
import { describe, expect, it, onTestFinished } from 'vitest';
import { createFolderWith } from '../../../../foundation/typescript/testing/index.ts';
import { migrationsIn, sql } from '../../index.ts';
import { selectRows } from '../../testing/open.ts';
import { askPostgres } from '../../testing/postgres/index.ts';
import { alone, newDatabase, schemaOf, served, users } from './testing/services.ts';

describe('services in processes of their own', () => {
  it("share the default schema while their names differ, and read each other's tables", async () => {
    const url = await newDatabase();
    await alone('staff', url);
    const forum = await alone('forum', url, ['CREATE VIEW authors AS TABLE users']);
    expect([await schemaOf(forum), forum.warnings]).toEqual(['public', []]);
  });

  it.each([
    'CREATE TABLE users (name TEXT)',
    'create /* again */ unlogged table if not exists "users" (name TEXT)',
    'DO $$ BEGIN CREATE TABLE IF NOT EXISTS USERS (name TEXT); END $$',
    'DROP TABLE IF EXISTS public.other, users',
  ])('are separated if both start at once and one runs: %s', async (statement) => {
    const url = await newDatabase();
    const both = await Promise.all([
      alone('staff', url),
      alone('forum', `${url}?application_name=x`, [statement]),
    ]);
    expect(new Set(await Promise.all(both.map(schemaOf))).size).toBe(2);
  });

  it("refuse to take or drop another's table later, unless they mean to share it", async () => {
    const url = await newDatabase();
    const build = (tx) => tx.schema.createTable('users').ifNotExists().addColumn('name', 'text').execute();
    await alone('staff', url, [build]);
    await alone('forum', url, []);

    for (const migration of [
      users,
      build,
      'DROP TABLE IF EXISTS users',
      { up: users, transaction: false },
    ]) {
      for (const option of ['', '?schema=public']) {
        const starting = alone('forum', url + option, [migration]);
        await expect(starting).rejects.toThrow('public.users belongs to staff');
      }
    }
    await expect(alone('new', `${url}?schema=public`)).rejects.toThrow('-- holdfast: run');

    const sharing = await alone('forum', `${url}?schema=public`, [`-- holdfast: run\n${users}`]);
    await alone('forum', `${url}?schema=public`, [users]);
    expect(sharing.warnings).toEqual([expect.stringContaining('adopts the existing table public.users')]);
  });

  it("adopt another program's table with a warning, but do not clear it", async () => {
    const url = await newDatabase(`${users}; CREATE TABLE sessions (id TEXT)`);
    const staff = await alone('staff', url);
    expect(await schemaOf(staff)).toBe('public');
    expect(staff.warnings).toEqual([expect.stringContaining('adopts')]);

    await alone('agenda', url, ['DROP TABLE IF EXISTS sessions', 'CREATE TABLE sessions (talk TEXT)']);
    expect(await askPostgres('SELECT id FROM public.sessions', url)).toEqual([]);
  });
});

describe('a change of the URL', () => {
  it('does not lead a service away from its own schema', async () => {
    const url = await newDatabase('CREATE SCHEMA tenant');
    await served('staff', url);

    const withPublic = await served('staff', `${url}?schema=public`);
    expect(await schemaOf(withPublic)).toBe('staff');
    expect(withPublic.warnings).toEqual([expect.stringContaining('schema=public in DATABASE_URL has no')]);
    expect(await schemaOf(await alone('staff', `${url}?schema=staff`))).toBe('staff');
    await expect(served('staff', `${url}?options=-csearch_path%3Dtenant`)).rejects.toThrow(
      'add schema=staff',
    );
  });

  it('is refused if it drops the schema, and starts a second tenant with a warning', async () => {
    const url = await newDatabase();
    await alone('staff', `${url}?schema=first`);
    await expect(served('staff', url)).rejects.toThrow('add schema=first to use them');

    await askPostgres('CREATE SCHEMA second', url);
    const byPath = alone('staff', `${url}?options=-csearch_path%3Dsecond`);
    await expect(byPath).rejects.toThrow('or schema=second to start with empty ones');

    const second = await alone('staff', `${url}?schema=second`);
    expect(await schemaOf(second)).toBe('second');
    expect(second.warnings).toEqual([expect.stringContaining('a second, empty set')]);
    expect((await alone('staff', `${url}?schema=second`)).warnings).toEqual([]);
  });

  it('takes effect after a first start that failed', async () => {
    const url = await newDatabase();
    await expect(served('staff', url, ['CREATE TABEL'])).rejects.toThrow('syntax');
    expect(await schemaOf(await served('staff', `${url}?schema=public`))).toBe('public');
    expect(await schemaOf(await served('staff', url))).toBe('public');
  });

  it('to a user with few rights finds the tables, or is refused', async () => {
    const role = `holdfast_test_${process.pid}`;
    onTestFinished(() => askPostgres(`DROP ROLE IF EXISTS ${role}`));
    const url = await newDatabase(`CREATE ROLE ${role}`);
    await served('staff', url);
    await askPostgres(`GRANT SELECT ON staff.schema_versions, staff.holdfast_migrations TO ${role}`, url);

    const limited = `${url}?options=-crole%3D${role}`;
    expect(await schemaOf(await served('staff', limited))).toBe('staff');
    await askPostgres('REVOKE USAGE ON SCHEMA staff FROM PUBLIC', url);
    await expect(served('staff', limited)).rejects.toThrow('Grant it USAGE');
  });
});

describe("DROP in a service's own schema", () => {
  const ofHost = `CREATE TYPE mood AS ENUM ('ok'); CREATE SEQUENCE tickets;
    CREATE TABLE sessions (id TEXT CONSTRAINT known CHECK (id <> ''), note TEXT);
    CREATE INDEX by_note ON sessions (note); CREATE VIEW recent AS SELECT id FROM sessions;
    CREATE POLICY own ON sessions USING (true); CREATE FUNCTION rate(mood) RETURNS int RETURN 1`;
  const usesAll = `SELECT note, public.rate('ok'), 'public.by_note'::regclass, 'public.tickets'::regclass
    FROM public.sessions, public.recent;
    COMMENT ON CONSTRAINT known ON sessions IS ''; ALTER POLICY own ON sessions`;
  const drops = [
    '/* first */ DROP TABLE IF EXISTS "sessions" CASCADE',
    'DROP VIEW IF EXISTS recent',
    'DROP INDEX IF EXISTS by_note',
    'DROP SEQUENCE IF EXISTS tickets',
    'DROP TYPE IF EXISTS mood CASCADE',
    'DROP FUNCTION IF EXISTS rate(mood)',
    'ALTER TABLE IF EXISTS sessions DROP COLUMN note',
    'ALTER TABLE IF EXISTS ONLY sessions DROP CONSTRAINT known',
    'ALTER TABLE IF EXISTS sessions RENAME TO old_sessions',
    'DO $$ BEGIN DROP TABLE IF EXISTS sessions; END $$',
    "DO $$ BEGIN EXECUTE 'DROP VIEW IF EXISTS ' || 'recent'; END $$",
  ];

  it("leaves the host's objects, in a migration and in a handler", async () => {
    const url = await newDatabase(ofHost);
    const concurrently = 'DROP INDEX CONCURRENTLY IF EXISTS by_note';
    const built = (tx) => tx.schema.dropTable('sessions').ifExists().cascade().execute();
    const db = await served('agenda', url, [
      drops,
      built,
      { up: [...drops, concurrently], transaction: false },
    ]);

    await selectRows(db, concurrently);
    for (const drop of drops) {
      await selectRows(db, drop);
      await db.transaction().execute((tx) => selectRows(tx, drop));
      await db.connection().execute((connection) => selectRows(connection, drop));
    }
    await expect(selectRows(db, 'DROP VIEW recent')).rejects.toThrow('looks only in the schema agenda');
    expect(await askPostgres(usesAll, url)).toEqual([]);
    expect(await selectRows(db, 'TABLE sessions')).toEqual([]);
  });

  it('warns with the qualified name of each object that it leaves', async () => {
    const url = await newDatabase(`${ofHost}; CREATE COLLATION "Plain" FROM "C"`);
    const cases = [
      ['DROP TABLE IF EXISTS absent, public.gone, sessions', 'sessions'],
      ['DROP TYPE IF EXISTS mood', 'mood'],
      ['DROP FUNCTION IF EXISTS rate(mood)', 'rate'],
      ['DROP COLLATION IF EXISTS "Plain"', '"Plain"'],
      ["DO $$ BEGIN EXECUTE 'DROP VIEW IF EXISTS ' || 'recent'; END $$", 'recent'],
      ['DO $$ BEGIN DROP SEQUENCE IF EXISTS tickets; END $$', 'tickets'],
    ];
    const up = cases.map(([statement]) => statement);
    const warningOf = (name) => expect.stringContaining(`write public.${name}.`);
    const warnings = cases.map(([, name]) => warningOf(name));
    const outside = { up: [...up, 'DROP INDEX CONCURRENTLY IF EXISTS by_note'], transaction: false };

    expect((await served('inside', url, [up])).warnings).toEqual(warnings);
    expect((await served('outside', url, [outside])).warnings).toEqual([...warnings, warningOf('by_note')]);
  });

  it.each([true, false])(
    "replaces the policies, triggers and rules of the host's table, with transaction: %s",
    async (transaction) => {
      const url =
        await newDatabase(`${ofHost}; CREATE RULE quiet AS ON DELETE TO sessions DO INSTEAD NOTHING;
      CREATE TRIGGER same BEFORE UPDATE ON sessions FOR EACH ROW
        EXECUTE FUNCTION suppress_redundant_updates_trigger()`);
      const up = [
        'DROP POLICY IF EXISTS own ON sessions',
        'DROP RULE quiet ON sessions',
        'DO $$ BEGIN DROP TRIGGER IF EXISTS same ON sessions; END $$',
      ];
      const db = await served('agenda', url, [{ up, transaction }]);

      const remaining = `SELECT polname FROM pg_policy UNION SELECT tgname FROM pg_trigger
      UNION SELECT rulename FROM pg_rewrite WHERE rulename = 'quiet'`;
      expect([await askPostgres(remaining, url), db.warnings]).toEqual([[], []]);
    },
  );

  it.each([
    ['its own schema', served, ''],
    ['a shared schema', alone, '?options=-csearch_path%3Db,public'],
  ])('drops what a service in %s has created in a later schema', async (_, open, options) => {
    const url = await newDatabase(`${ofHost}; CREATE SCHEMA b`);
    const creating = [
      ['CREATE INDEX mine_a ON sessions (id)', 'CREATE TABLE public.mine_b (id SERIAL PRIMARY KEY)'],
      { up: 'CREATE INDEX CONCURRENTLY mine_c ON sessions (id)', transaction: false },
      'ALTER TABLE sessions ADD COLUMN mine_d TEXT NOT NULL DEFAULT 1',
    ];
    await open('agenda', url + options, creating);

    const db = await open('agenda', url + options, [
      ...creating,
      ['DROP INDEX mine_a', 'DROP TABLE IF EXISTS mine_b', 'ALTER TABLE IF EXISTS sessions DROP mine_d'],
      { up: 'DROP INDEX CONCURRENTLY IF EXISTS mine_c', transaction: false },
      ['CREATE INDEX mine_e ON sessions (id)', 'DROP INDEX IF EXISTS mine_e'],
    ]);
    const remaining = `SELECT relname FROM pg_class WHERE relname LIKE 'mine%'
      UNION SELECT attname FROM pg_attribute WHERE attname LIKE 'mine%'`;
    expect([await askPostgres(remaining, url), db.warnings]).toEqual([[], []]);
  });

  it("does not own what it has renamed or overloaded of the host's", async () => {
    const url = await newDatabase(ofHost);
    await served('agenda', url, [
      ['ALTER TABLE sessions RENAME note TO remark', 'ALTER TABLE IF EXISTS sessions DROP remark'],
      ['ALTER TABLE sessions RENAME TO old_sessions', 'DROP TABLE IF EXISTS old_sessions CASCADE'],
      ['CREATE FUNCTION public.rate(int, int) RETURNS int RETURN 2', 'DROP FUNCTION IF EXISTS rate(mood)'],
    ]);
    expect(await askPostgres("SELECT remark, rate('ok') FROM old_sessions", url)).toEqual([]);
  });

  it("leaves the properties of the host's columns and types", async () => {
    const url = await newDatabase(`
      CREATE DOMAIN code AS TEXT NOT NULL DEFAULT '' CONSTRAINT short CHECK (true);
      CREATE TYPE mood AS ENUM ('ok');
      CREATE TABLE h (a INT NOT NULL DEFAULT 1 CONSTRAINT known CHECK (a > 0),
        b INT GENERATED ALWAYS AS IDENTITY, c INT GENERATED ALWAYS AS (a) STORED);
      CREATE RULE quiet AS ON DELETE TO h DO INSTEAD NOTHING`);
    const db = await served('agenda', url, []);

    for (const change of ['ALTER a DROP NOT NULL', 'ALTER a DROP DEFAULT', 'ALTER c DROP EXPRESSION']) {
      await selectRows(db, `ALTER TABLE IF EXISTS h ${change}`);
    }
    expect(await askPostgres('INSERT INTO h DEFAULT VALUES RETURNING a, c', url)).toEqual([{ a: 1, c: 1 }]);
    await expect(askPostgres('INSERT INTO h VALUES (NULL)', url)).rejects.toThrow('not-null');

    for (const statement of [
      'ALTER TABLE h ALTER b DROP IDENTITY',
      'ALTER TABLE h RENAME CONSTRAINT known TO other',
      'ALTER DOMAIN code DROP NOT NULL',
      'ALTER DOMAIN code DROP DEFAULT',
      'ALTER DOMAIN code DROP CONSTRAINT short',
      "ALTER TYPE mood RENAME VALUE 'ok' TO 'fine'",
    ]) {
      await expect(selectRows(db, `DO $$ BEGIN ${statement}; END $$`)).rejects.toThrow('looks only in');
    }
  });

  it('reaches the tables of a Prisma history that the service continues', async () => {
    const first = 'CREATE TABLE "Old" ();';
    const url = await newDatabase(`${first} CREATE TABLE _prisma_migrations AS SELECT now() AS finished_at,
      NULL AS rolled_back_at, '0_init' AS migration_name, '${hash('sha256', first)}' AS checksum`);
    const folder = createFolderWith({
      '0_init/migration.sql': first,
      '1_drop/migration.sql': 'DROP TABLE "public"."Old";',
    });

    const db = await served('agenda', url, migrationsIn(folder));
    expect(await selectRows(db, "SELECT 1 FROM pg_tables WHERE tablename = 'Old'")).toEqual([]);
  });

  it("drops the service's own objects, and those that it names with their schema", async () => {
    const db = await served('agenda', await newDatabase(ofHost), [
      [
        'CREATE TABLE talks (title TEXT)',
        'CREATE FUNCTION score(mood) RETURNS int RETURN 2',
        'DROP FUNCTION IF EXISTS score(mood)',
        'ALTER TABLE talks DROP COLUMN title, ADD COLUMN felt mood',
        'DO $$ BEGIN PERFORM FROM sessions; DROP TABLE talks; END $$',
        'DROP VIEW public.recent',
        'ALTER TABLE sessions ADD COLUMN talk TEXT',
      ],
    ]);
    const select = sql`SELECT to_regproc('score') AS a, to_regclass('talks') AS b,
      to_regclass('recent') AS c`;
    expect((await select.execute(db)).rows).toEqual([{ a: null, b: null, c: null }]);
  });
});
