import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import * as z from 'zod';
import { defineApi, implement } from '../../application/api/index.ts';
import { startServices } from '../../application/api/testing/index.ts';
import { defineJob } from '../../application/jobs/index.ts';
import { createFolderWith } from '../../foundation/typescript/testing/index.ts';
import { migrationsIn, sql } from '../../storage/database/index.ts';
import { askPostgres, newPostgres, startPgBouncer } from '../../storage/database/testing/postgres/index.ts';
import { serveForTest } from './testing/embedded.ts';

async function newDatabase() {
  const { place, remove } = await newPostgres();
  onTestFinished(remove);
  return place.url;
}

const served = (services, url) => serveForTest(services, { env: { DATABASE_URL: url } });

/** Runs a service as `holdfast up` and `holdfast run` do: on its own, with the database URL unchanged. */
async function alone(service, url) {
  const database = async () => ({ place: { url }, env: { DATABASE_URL: url }, remove: async () => {} });
  const services = await startServices([service], { database });
  onTestFinished(() => services.stop());
  return services;
}

const tablesNamed = async (name, url) =>
  (await askPostgres(`SELECT schemaname FROM pg_tables WHERE tablename = '${name}' ORDER BY 1`, url)).map(
    ({ schemaname }) => schemaname,
  );

/**
 * Defines a test service. All services from this function have a table `items`, and run the same SQL
 * statements.
 */
function keeper(name, { migrations = [], next, ...database } = {}) {
  const Text = z.object({ text: z.string() });
  const Api = defineApi(name, {
    add: { input: Text, idempotencyKey: ({ text }) => text, timeoutMs: 15_000 },
    addExclusively: { input: Text, timeoutMs: 15_000 },
    list: { output: z.array(z.string()) },
  });
  return implement(Api, {
    ...(next && { uses: { next: next.api } }),
    database: { migrations: ['CREATE TABLE items (text TEXT NOT NULL)', ...migrations], ...database },
    handlers: {
      async add(item, { tx, next }) {
        await tx.insertInto('items').values(item).execute();
        await next?.add(item);
      },
      addExclusively: (item, { database, next }) =>
        database.exclusively(async (tx) => {
          await sql`LOCK TABLE items`.execute(tx);
          await tx.insertInto('items').values(item).execute();
          await next?.addExclusively(item);
        }),
      list: async (_, { database }) =>
        (await database.selectFrom('items').select('text').orderBy('text').execute()).map(
          ({ text }) => text,
        ),
    },
  });
}

const ways = {
  directly: async (url) => url,
  async 'behind PgBouncer in transaction mode'(url) {
    const pooler = await startPgBouncer(url, ['pool_mode = transaction', 'default_pool_size = 8']);
    onTestFinished(pooler.remove);
    return pooler.place.url;
  },
};

describe.each(Object.entries(ways))('%s', (_name, reach) => {
  it('gives each new service a schema, which the service also finds when it runs alone', async () => {
    const direct = await newDatabase();
    const url = await reach(direct);
    const [one, other] = [keeper('one'), keeper('public')];
    const holdfast = await served([one, other], url);

    const texts = Array.from({ length: 20 }, (_, index) => String(index + 10));
    await Promise.all(texts.map((text) => holdfast.client(one.api).add({ text })));
    await Promise.all(texts.map((text) => holdfast.client(other.api).add({ text: `other ${text}` })));
    await sql`CREATE TABLE later (text TEXT)`.execute(holdfast.database('one'));

    expect(await tablesNamed('items', direct)).toEqual(['holdfast_public', 'one']);
    expect(await tablesNamed('later', direct)).toEqual(['one']);
    expect(await holdfast.client(one.api).list()).toEqual(texts);
    expect(await (await alone(one, url)).client(one.api).list()).toEqual(texts);
  });

  it('serves a chain of services that each hold a transaction, within nine connections', async () => {
    const direct = await newDatabase();
    const third = keeper('third');
    const second = keeper('second', { next: third });
    const first = keeper('first', { next: second });
    const holdfast = await served([first, second, third], await reach(direct));

    const texts = Array.from({ length: 40 }, (_, index) => String(index + 10));
    await Promise.all(texts.map((text) => holdfast.client(first.api).add({ text })));
    await holdfast.client(first.api).addExclusively({ text: 'last' });

    expect(await holdfast.client(third.api).list()).toEqual([...texts, 'last']);
    const others =
      'SELECT FROM pg_stat_activity WHERE datname = current_database() AND pid <> pg_backend_pid()';
    expect(
      (await askPostgres(`${others} AND backend_type = 'client backend'`, direct)).length,
    ).toBeLessThanOrEqual(9);
  });

  it("keeps each service's statement timeout to itself, and an extension for all", async () => {
    const migrations = ['CREATE EXTENSION IF NOT EXISTS citext', 'CREATE TABLE names (name citext)'];
    const hasty = keeper('hasty', { migrations, statementTimeoutMs: 12_345 });
    const url = await reach(await newDatabase());
    await (await served([hasty], url)).stop();
    const holdfast = await served([hasty, keeper('patient', { migrations })], url);

    const timeoutOf = async (name) =>
      (await sql`SELECT current_setting('statement_timeout') AS value`.execute(holdfast.database(name)))
        .rows;
    expect(await timeoutOf('hasty')).toEqual([{ value: '12345ms' }]);
    expect(await timeoutOf('patient')).not.toEqual([{ value: '12345ms' }]);
  });
});

it('leaves a service in the default schema if its tables are there', async () => {
  const url = await newDatabase();
  const [old, added] = [keeper('old'), keeper('added')];
  const before = await alone(old, url);
  await before.client(old.api).add({ text: 'before' });
  await before.stop();

  const holdfast = await served([old, added], url);
  expect(await holdfast.client(old.api).list()).toEqual(['before']);
  expect(await holdfast.client(added.api).list()).toEqual([]);
  expect(await tablesNamed('items', url)).toEqual(['added', 'public']);
});

it('keeps the waiting jobs of a service that gets its first migration with the move', async () => {
  const url = await newDatabase();
  const Later = defineJob('later', z.object({}));
  const Api = defineApi('worker', { ping: {} });
  const { promise: hasRun, resolve } = Promise.withResolvers();
  const workerWith = (database, effect) =>
    implement(Api, { database, jobs: { later: { on: Later, effect } }, handlers: { ping() {} } });

  const before = await alone(
    workerWith(undefined, () => {}),
    url,
  );
  await before.database('worker').enqueue(Later, {}, { delayMs: 3_600_000 });
  await before.stop();
  await askPostgres('UPDATE holdfast_jobs SET due = 0', url);

  await served([workerWith({ migrations: ['CREATE TABLE first (id TEXT)'] }, resolve)], url);
  await hasRun;
  expect(await tablesNamed('holdfast_jobs', url)).toEqual(['public']);
});

it('builds an index concurrently in a schema, and names the remedy behind a pooler', async () => {
  const migrations = [{ up: 'CREATE INDEX CONCURRENTLY by_text ON items (text)', transaction: false }];
  const url = await newDatabase();
  const pooled = await ways['behind PgBouncer in transaction mode'](url);
  await expect(served([keeper('indexed', { migrations })], pooled)).rejects.toThrow(
    /URL of the server itself/,
  );

  await served([keeper('indexed', { migrations })], url);
  const indexes = await askPostgres("SELECT schemaname FROM pg_indexes WHERE indexname = 'by_text'", url);
  expect(indexes).toEqual([{ schemaname: 'indexed' }]);
});

describe('migrations that were written for the default schema', () => {
  it("find a table in the service's schema when drizzle-kit calls it public", async () => {
    const url = await newDatabase();
    const folder = createFolderWith({
      '0000_first.sql': `CREATE TYPE "public"."role" AS ENUM('a');--> statement-breakpoint
        CREATE TABLE "users" ("id" serial PRIMARY KEY, "role" "role");--> statement-breakpoint
        CREATE TABLE "posts" ("author" integer);--> statement-breakpoint
        ALTER TABLE "posts" ADD FOREIGN KEY ("author") REFERENCES "public"."users"("id");`,
    });
    const migrations = migrationsIn(folder);
    const holdfast = await served([keeper('one', { migrations }), keeper('two', { migrations })], url);

    await sql`INSERT INTO users (role) VALUES ('a')`.execute(holdfast.database('one'));
    const post = sql`INSERT INTO posts VALUES (1)`;
    await post.execute(holdfast.database('one'));
    await expect(post.execute(holdfast.database('two'))).rejects.toThrow(/foreign key/i);
  });

  it("leave none of pg_dump's settings on the connections", async () => {
    const folder = createFolderWith({
      '1_dump.sql': `\\restrict aB3
SET statement_timeout = 0;
SET row_security = off;
SELECT pg_catalog.set_config('search_path', '', false);
CREATE TABLE public.users (id integer);
\\unrestrict aB3`,
    });
    const url = `${await newDatabase()}?schema=public`;
    const holdfast = await served([keeper('one', { migrations: migrationsIn(folder) })], url);

    const select = sql`SELECT current_setting('row_security') AS security,
      (SELECT count(*) FROM users) AS users FROM pg_sleep(0.1)`;
    const results = await Promise.all(
      Array.from({ length: 7 }, () => select.execute(holdfast.database('one'))),
    );
    for (const { rows } of results) expect(rows).toEqual([{ security: 'on', users: 0 }]);
  });

  it('let a role for row-level security find its tables', async () => {
    // The test uses a built-in PostgreSQL role that has no rights on tables, so that it need not create a
    // role.
    const migrations = [
      "INSERT INTO items VALUES ('mine'), ('yours')",
      'ALTER TABLE items ENABLE ROW LEVEL SECURITY',
      "CREATE POLICY own ON items USING (text = 'mine')",
      'GRANT SELECT ON items TO pg_monitor',
    ];
    const holdfast = await served([keeper('one', { migrations })], await newDatabase());

    const transaction = holdfast.database('one').transaction();
    const rows = await transaction.execute(async (tx) => {
      await sql`SET LOCAL ROLE pg_monitor`.execute(tx);
      return tx.selectFrom('items').selectAll().execute();
    });
    expect(rows).toEqual([{ text: 'mine' }]);
  });
});

it("keeps a service's own DATABASE_URL, whatever the process has", async () => {
  const shared = await newDatabase();
  const own = await newDatabase();
  const folder = createFolderWith({
    'keeper.mjs': "export default { name: 'keeper', database: { migrations: ['CREATE TABLE items ()'] } };",
  });
  const module = join(folder, 'keeper.mjs');
  await served({ services: { apart: { module, env: { DATABASE_URL: own } }, common: { module } } }, shared);

  expect(await tablesNamed('items', own)).toEqual(['public']);
  expect(await tablesNamed('items', shared)).toEqual(['common']);
});
