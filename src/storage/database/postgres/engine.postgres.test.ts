import pg from 'pg';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { describeError } from '../../../foundation/std/index.ts';
import { Meter } from '../../../foundation/telemetry/index.ts';
import { isOutcomeUnknown, sql } from '../index.ts';
import { openDatabaseEngine } from '../open.ts';
import { databaseAcceptance, idleTransactionAcceptance } from '../testing/acceptance.ts';
import {
  databaseTestHost,
  insertTestNote,
  openNotesTestDatabase,
  removeAfterTest,
  selectTestNoteTexts,
} from '../testing/open.ts';
import { FaultyProxy, newPostgres, startPgBouncer } from '../testing/postgres/index.ts';

databaseAcceptance('PostgreSQL', newPostgres);
idleTransactionAcceptance('PostgreSQL', newPostgres);

async function behindProxy() {
  const proxy = await FaultyProxy.start((await removeAfterTest(newPostgres())).place.url);
  onTestFinished(() => proxy.close());
  return { proxy, db: await openNotesTestDatabase({ url: proxy.url }) };
}

describe('a lost connection', () => {
  it.each(['request', 'response'] as const)(
    'a connection lost at the %s of COMMIT stores the change once',
    async (what) => {
      const { proxy, db } = await behindProxy();
      await insertTestNote(db, 'a');
      const increment = (on: Pick<typeof db, 'updateTable'>) =>
        on.updateTable('notes').set({ count: sql`count + 1` }).returning('count').execute();
      const [alone] = await Promise.all([increment(db), proxy.loseNextCommit(what)]);
      const [within] = await Promise.all([db.transaction().execute(increment), proxy.loseNextCommit(what)]);
      expect([alone, within]).toEqual([[{ count: 1 }], [{ count: 2 }]]);
      expect(await db.selectFrom('notes').select('count').execute()).toEqual([{ count: 2 }]);
    },
  );

  it('a write is stored once when its backend dies during COMMIT and the error is lost', async () => {
    const { proxy, db } = await behindProxy();
    await sql`CREATE SEQUENCE runs`.execute(db);
    await sql`CREATE FUNCTION die_once() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
      IF nextval('runs') = 1 THEN PERFORM pg_terminate_backend(pg_backend_pid()), pg_sleep(1); END IF;
      RETURN NULL; END $$`.execute(db);
    await sql`CREATE CONSTRAINT TRIGGER at_commit AFTER INSERT ON notes INITIALLY DEFERRED
      FOR EACH ROW EXECUTE FUNCTION die_once()`.execute(db);
    await Promise.all([proxy.loseNextCommit('response'), insertTestNote(db, 'a')]);
    expect(await selectTestNoteTexts(db)).toEqual(['a']);
  });

  it('a read is repeated when its connection is lost', async () => {
    const { proxy, db } = await behindProxy();
    await sql`CREATE SEQUENCE runs`.execute(db);
    const slowAtFirst = sql`SELECT run FROM nextval('runs') run, pg_sleep(CASE run WHEN 1 THEN 4 ELSE 0 END)`;
    const read = slowAtFirst.execute(db);
    await expect
      .poll(async () => (await sql`SELECT is_called FROM runs`.execute(db)).rows)
      .toEqual([{ is_called: true }]);
    proxy.cut();
    expect((await read).rows).toEqual([{ run: 2 }]);
  });

  it.each(['SELECT "Note"()', 'SELECT * FROM outer_view'])('%s is not sent again', async (text) => {
    const { proxy, db } = await behindProxy();
    await sql`CREATE SEQUENCE runs`.execute(db);
    await sql`CREATE FUNCTION "Note"() RETURNS bigint LANGUAGE sql
      AS $$ SELECT run FROM nextval('runs') run, pg_sleep(CASE run WHEN 1 THEN 4 ELSE 0 END) $$`.execute(
      db,
    );
    await sql`CREATE VIEW inner_view AS SELECT "Note"()`.execute(db);
    await sql`CREATE VIEW outer_view AS SELECT * FROM inner_view`.execute(db);
    const runs = async () => (await sql`SELECT last_value FROM runs WHERE is_called`.execute(db)).rows;

    const isUnknown = sql.raw(text).execute(db).catch(isOutcomeUnknown);
    await expect.poll(runs).toHaveLength(1);
    proxy.cut();

    expect(await isUnknown).toBe(true);
    expect(await runs()).toEqual([{ last_value: 1 }]);
  });

  it('a connection lost before or during a transaction causes a retry', async () => {
    const { proxy, db } = await behindProxy();
    proxy.cut();
    expect(await selectTestNoteTexts(db)).toEqual([]);
    let attempts = 0;
    await db.exclusively(async (tx) => {
      await insertTestNote(tx, 'a');
      if (++attempts === 1) proxy.cut();
      await insertTestNote(tx, 'b');
    });
    expect([attempts, await selectTestNoteTexts(db)]).toEqual([2, ['a', 'b']]);
  });
});

it.each(['transaction', 'statement'])(
  'an exclusive transaction loses no update of a concurrent %s',
  async (how) => {
    const db = await openNotesTestDatabase((await removeAfterTest(newPostgres())).place);
    await insertTestNote(db, 'a');
    const addTen = (on: Pick<typeof db, 'updateTable'>) =>
      on.updateTable('notes').set({ count: sql`count + 10` }).execute();
    let attempts = 0;
    await db.exclusively(async (tx) => {
      const { count } = await tx.selectFrom('notes').select('count').executeTakeFirstOrThrow();
      if (++attempts === 1) await (how === 'statement' ? addTen(db) : db.transaction().execute(addTen));
      await tx
        .updateTable('notes')
        .set({ count: count + 1 })
        .execute();
    });
    expect(await db.selectFrom('notes').select('count').execute()).toEqual([{ count: 11 }]);
    const locks = sql`SELECT 1 FROM pg_locks JOIN pg_database d ON d.oid = database
    WHERE locktype = 'advisory' AND datname = current_database()`;
    expect((await locks.execute(db)).rows).toEqual([]);
  },
);

it('no pipelined statement runs after a failed BEGIN', async () => {
  const { place } = await removeAfterTest(newPostgres());
  const [db, engine] = [
    await openNotesTestDatabase(place),
    await openDatabaseEngine(place, { host: databaseTestHost }),
  ];
  onTestFinished(() => engine.close());
  const session = await engine.begin({ isolationLevel: 'snapshot' });
  const insert = (text) =>
    session.query({ sql: 'INSERT INTO notes (text) VALUES ($1)', parameters: [text] });
  const outcomes = await Promise.allSettled([insert('a'), insert('b'), session.commit()]);
  expect(outcomes).toMatchObject(Array(3).fill({ reason: { code: '42601' } }));
  expect(await selectTestNoteTexts(db)).toEqual([]);
});

it('a single write takes two round trips, and an empty transaction none', async () => {
  const db = await openNotesTestDatabase((await removeAfterTest(newPostgres())).place);
  const sent = vi.spyOn(pg.Client.prototype, 'query');
  onTestFinished(() => sent.mockRestore());
  await insertTestNote(db, 'a');
  await db.transaction().execute(async () => {});
  const texts = sent.mock.calls.map(([query]) => query.text ?? query);
  expect(texts.filter((text) => !text.includes('pg_is_in_recovery'))).toEqual([
    expect.stringMatching(/^insert/),
    'COMMIT',
  ]);
});

it('a first statement whose parameter cannot be serialized leaves the connection usable', async () => {
  const db = await openNotesTestDatabase((await removeAfterTest(newPostgres())).place, { poolSize: 1 });
  await expect(insertTestNote(db, { big: 1n })).rejects.toThrow('BigInt');
  await insertTestNote(db, 'a');
  expect(await selectTestNoteTexts(db)).toEqual(['a']);
});

it('in session mode, PgBouncer needs one server connection more than poolSize', async () => {
  const { url } = (await removeAfterTest(newPostgres())).place;
  const { place } = await removeAfterTest(startPgBouncer(url, ['default_pool_size = 3']));
  const db = await openNotesTestDatabase(place, { poolSize: 2 });
  const select = sql`SELECT pg_backend_pid() AS pid, pg_sleep(0.05)`;
  const results = await Promise.all(Array.from({ length: 6 }, () => select.execute(db)));
  expect(new Set(results.map(({ rows }) => rows[0].pid)).size).toBe(2);
  await expect(openNotesTestDatabase(place)).rejects.toThrow('cannot be opened');
});

it('a manual transaction is not retried, and a lone statement reads committed data', async () => {
  const db = await openNotesTestDatabase((await removeAfterTest(newPostgres())).place);
  const level = sql<string>`current_setting('transaction_isolation')`;
  await db.insertInto('notes').values({ text: level }).execute();
  const tx = await db.startTransaction().execute();
  await tx.insertInto('notes').values({ text: level }).execute();
  expect(await selectTestNoteTexts(tx)).toEqual(['read committed', 'serializable']);
  await db.updateTable('notes').set({ count: 1 }).execute();
  await expect(tx.updateTable('notes').set({ count: 2 }).execute()).rejects.toMatchObject({
    code: 'unavailable',
  });
  await tx.rollback().execute();
});

it('an error quotes no parameter that PostgreSQL could not convert', async () => {
  const db = await openNotesTestDatabase((await removeAfterTest(newPostgres())).place);
  const error = await sql`SELECT 1 FROM notes WHERE count = ${'secret'}`
    .execute(db)
    .catch((thrown) => thrown);
  expect(describeError(error)).toMatch(/invalid input.*in the statement SELECT 1 FROM notes/);
  expect(`${describeError(error)} ${error.stack}`).not.toContain('secret');
});

it.each([
  ['off', 500],
  ['on', 100],
])(
  'with default_transaction_read_only %s, the server is checked every %i ms',
  async (value, intervalMs) => {
    const { url } = (await removeAfterTest(newPostgres())).place;
    const delays: number[] = [];
    const clock = Object.create(databaseTestHost.clock, {
      nowMs: { value: () => databaseTestHost.clock.nowMs() },
      setTimer: {
        value: (ms: number, run: () => void) => delays.push(ms) && databaseTestHost.clock.setTimer(ms, run),
      },
    });
    const place = { url: `${url}?options=-c%20default_transaction_read_only%3D${value}` };
    const engine = await openDatabaseEngine(place, { host: { clock, random: databaseTestHost.random } });
    onTestFinished(() => engine.close());
    expect(delays.at(-1)).toBe(intervalMs);
  },
);

it('transaction_timeout is reported as unavailable, and the connection is replaced', async () => {
  const db = await openNotesTestDatabase((await removeAfterTest(newPostgres())).place, { poolSize: 1 });
  const { rows } = await sql`SELECT 1 FROM pg_settings WHERE name = 'transaction_timeout'`.execute(db);
  // Servers before version 17 lack `transaction_timeout`, so there the test raises the same error explicitly.
  const statements =
    rows.length > 0
      ? ['SET LOCAL transaction_timeout = 200', 'SELECT pg_sleep(3)']
      : ["DO $$ BEGIN RAISE SQLSTATE '25P04'; END $$"];

  const slow = db.transaction().execute(async (tx) => {
    await insertTestNote(tx, 'a');
    for (const text of statements) await sql.raw(text).execute(tx);
  });

  await expect(slow).rejects.toMatchObject({ code: 'unavailable', cause: { code: '25P04' } });
  expect(await selectTestNoteTexts(db)).toEqual([]);
});

it('a deadlock is retried', async () => {
  const meter = new Meter();
  const db = await openNotesTestDatabase((await removeAfterTest(newPostgres())).place, { meter });
  await Promise.all([insertTestNote(db, 'a'), insertTestNote(db, 'b')]);
  const bothLocked = Promise.withResolvers<void>();
  let locked = 0;
  const lockInOrder = (...texts: string[]) =>
    db
      .transaction()
      .setIsolationLevel('read committed')
      .execute(async (tx) => {
        for (const text of texts) {
          await tx.updateTable('notes').set({ count: sql`count + 1` }).where('text', '=', text).execute();
          if (++locked === 2) bothLocked.resolve();
          await bothLocked.promise;
        }
      });
  await Promise.all([lockInOrder('a', 'b'), lockInOrder('b', 'a')]);
  expect(await db.selectFrom('notes').select('count').execute()).toEqual([{ count: 2 }, { count: 2 }]);
  const retries = meter.collect().find(({ name }) => name === 'holdfast.db.retries');
  expect(retries?.points).toMatchObject([{ value: 1 }]);
});

it('the statement timeout ends a slow query, but not a migration', async () => {
  const db = await openNotesTestDatabase((await removeAfterTest(newPostgres())).place, {
    statementTimeoutMs: 500,
  });
  await expect(sql`SELECT pg_sleep(60)`.execute(db)).rejects.toMatchObject({
    code: 'unavailable',
    cause: { code: '57014', cause: { message: expect.stringContaining('pg_sleep') } },
  });
  await db.migrate('slow', [(tx) => sql`SELECT pg_sleep(0.7)`.execute(tx)]);
});

it.each([
  ['with default settings', []],
  ['in transaction mode', ['pool_mode = transaction']],
])('the engine works behind PgBouncer %s', async (_, settings) => {
  const { url } = (await removeAfterTest(newPostgres())).place;
  const { place } = await removeAfterTest(startPgBouncer(url, settings));
  const [first, second] = await Promise.all([openNotesTestDatabase(place), openNotesTestDatabase(place)]);
  await Promise.all(
    [...'abcdefgh'].flatMap((text) => [
      insertTestNote(first, text),
      second.exclusively((tx) => insertTestNote(tx, `${text}2`)),
    ]),
  );
  expect(await selectTestNoteTexts(first)).toHaveLength(16);
  expect(first.status()).toMatchObject({ isReady: true, servers: [{ role: 'primary' }] });
  if (settings.length > 0) return;
  const { rows } = await sql`SELECT current_setting('statement_timeout') AS timeout`.execute(first);
  expect(rows).toEqual([{ timeout: '5s' }]);
});
