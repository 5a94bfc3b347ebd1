import { expect, it, onTestFinished } from 'vitest';
import { openDatabase, sql } from '../index.ts';
import { limits } from '../limits.ts';
import {
  databaseTestHost,
  insertTestNote,
  openNotesTestDatabase,
  removeAfterTest,
  selectRows,
  selectTestNoteTexts,
} from '../testing/open.ts';
import { newPostgres, startPgBouncer } from '../testing/postgres/index.ts';

/** A database with one connection, and another instance that changes its schema. */
async function instances(options = {}) {
  const { place } = await removeAfterTest(newPostgres());
  const db = await openNotesTestDatabase(place, { poolSize: 1, host: stoppedHost(), ...options });
  const other = await openNotesTestDatabase(place);
  return { place, db, change: (text) => selectRows(other, text) };
}

/** A host whose clock stands still until `time.ms` is changed, so that load on the machine has no effect. */
function stoppedHost(time = { ms: 0 }) {
  const clock = {
    nowMs: () => time.ms,
    wallMs: () => databaseTestHost.clock.wallMs(),
    setTimer: (delayMs, fire) => databaseTestHost.clock.setTimer(delayMs, fire),
  };
  return { ...databaseTestHost, clock };
}

const preparedIn = async (db) =>
  (await selectRows(db, 'SELECT statement FROM pg_prepared_statements')).map(({ statement }) => statement);

const textsSql = 'select "text" from "notes" order by "id"';

it('a repeated statement is prepared once, and again when it has expired', async () => {
  const time = { ms: 0 };
  const { db } = await instances({ host: stoppedHost(time) });
  const runs = () =>
    selectRows(
      db,
      `SELECT generic_plans + custom_plans AS runs FROM pg_prepared_statements
        WHERE statement = '${textsSql}'`,
    );
  await selectTestNoteTexts(db);
  const [{ name }] = await selectRows(
    db,
    `SELECT name FROM pg_prepared_statements WHERE statement = '${textsSql}'`,
  );
  time.ms += limits.preparedMs;
  await selectTestNoteTexts(db);
  await selectTestNoteTexts(db);
  expect(await selectRows(db, `SELECT 1 FROM pg_prepared_statements WHERE name = '${name}'`)).toEqual([]);
  const [only, ...others] = await runs();
  expect([only, others]).toEqual([{ runs: 2 }, []]);
});

it('the server holds a bounded number of prepared statements', async () => {
  const { db } = await instances();
  for (let n = 0; n < 2.5 * limits.preparedMax; n++)
    expect(await selectRows(db, `SELECT ${n} AS n`)).toEqual([{ n }]);
  expect((await preparedIn(db)).length).toBeLessThanOrEqual(limits.preparedMax);
});

const ways = {
  'outside a transaction': (db, work) => work(db),
  'in a transaction': (db, work) => db.transaction().execute(work),
  'in a manual transaction': async (db, work) => {
    const tx = await db.startTransaction().execute();
    return work(tx).finally(() => tx.commit().execute());
  },
};

it.each(Object.keys(ways))('a statement %s follows the migrations of another instance', async (way) => {
  for (const [migration, expected] of [
    ['ADD COLUMN title TEXT', { id: 1, text: 'a', count: 0, title: null }],
    ['RENAME COLUMN text TO body', { id: 1, body: 'a', count: 0 }],
    ['ALTER COLUMN count TYPE TEXT', { id: 1, text: 'a', count: '0' }],
  ]) {
    const { db, change } = await instances();
    const read = () =>
      ways[way](db, (on) => on.selectFrom('notes').selectAll().where('count', '=', 0).execute());
    await insertTestNote(db, 'a');
    expect([await read(), await read()]).toEqual(Array(2).fill([{ id: 1, text: 'a', count: 0 }]));
    await change(`ALTER TABLE notes ${migration}`);
    expect(await read()).toEqual([expected]);
  }
});

it('a write is stored once after its prepared statement has become outdated', async () => {
  const { db, change } = await instances();
  const insert = (text) => db.insertInto('notes').values({ text }).returningAll().executeTakeFirst();
  await insert('a');
  await change('ALTER TABLE notes ADD COLUMN title TEXT');
  expect(await insert('b')).toMatchObject({ text: 'b', title: null });
  await selectRows(db, 'DEALLOCATE ALL');
  await insert('c');
  expect(await selectTestNoteTexts(db)).toEqual(['a', 'b', 'c']);
});

it.each([
  ['INTEGER', 5, 'TEXT', '007', '007'],
  ['INTEGER', 5, 'TEXT', 'x1', 'x1'],
  ['INTEGER', 5, 'BIGINT', 2 ** 40, 2 ** 40],
  ['INTEGER', 5, 'NUMERIC', 1.5, '1.5'],
  ['REAL', 0.5, 'DOUBLE PRECISION', 0.1, 0.1],
  ['TEXT', '5', 'INTEGER', '007', 7],
  ['JSONB', '1', 'TEXT', '{"b":1,"a":2}', '{"b":1,"a":2}'],
])(
  'a column changed from %s (with %j) to %s stores %j as %j',
  async (before, first, after, value, stored) => {
    const { db, change } = await instances();
    await change(`CREATE TABLE cells (value ${before})`);
    const insert = (each) => sql`INSERT INTO cells VALUES (${each})`.execute(db);
    await insert(first);
    await insert(first);
    await change(`ALTER TABLE cells ALTER value TYPE ${after} USING value::text::${after}`);
    await insert(value);
    expect((await change('SELECT value FROM cells')).at(-1)).toEqual({ value: stored });
  },
);

it('a statement with exact parameters is executed by name', async () => {
  const { db } = await instances();
  for (const text of ['a', 'b', 'c']) await db.insertInto('notes').values({ text, count: 2 }).execute();
  const runs = `SELECT generic_plans + custom_plans AS runs FROM pg_prepared_statements
    WHERE statement LIKE 'insert into "notes"%'`;
  expect(await selectRows(db, runs)).toEqual([{ runs: 3 }]);
});

it('a time literal follows the time zone of its transaction', async () => {
  const { db } = await instances();
  const midnightIn = (zone) =>
    db.transaction().execute(async (tx) => {
      await selectRows(tx, `SET LOCAL TIME ZONE '${zone}'`);
      return (await selectRows(tx, "SELECT '2020-01-01 00:00'::timestamptz AS at"))[0].at;
    });
  expect((await midnightIn('UTC')) - (await midnightIn('Asia/Tokyo'))).toBe(9 * 3_600_000);
});

it('a transaction sees the code of an error that its input causes', async () => {
  const { db } = await instances();
  const search = (text) =>
    db
      .transaction()
      .execute((tx) =>
        sql`SELECT to_tsquery(${text})`.execute(tx).catch(({ code }) => Promise.reject(code)),
      );
  await search('a');
  await expect(search('a b &')).rejects.toBe('42601');
});

it('a read that blocks does not hold up other executions of its statement', async () => {
  const { place, db } = await instances({ poolSize: 4 });
  const locker = await openNotesTestDatabase(place);
  const read = (lock) => sql`SELECT pg_advisory_xact_lock(${lock}::int), ${lock}::int AS lock`.execute(db);
  await read(0);
  const { blocked } = await locker.transaction().execute(async (tx) => {
    await selectRows(tx, 'SET LOCAL idle_in_transaction_session_timeout = 0');
    await selectRows(tx, 'SELECT pg_advisory_xact_lock(1)');
    const [first, ...others] = [1, 2, 3].map(read);
    expect((await Promise.all(others)).map(({ rows }) => rows[0].lock)).toEqual([2, 3]);
    return { blocked: first };
  });
  expect((await blocked).rows[0].lock).toBe(1);
  expect(await selectTestNoteTexts(db)).toEqual([]);
});

it('a prepared statement reports its own errors', async () => {
  const { db, change } = await instances();
  const find = (on, name) => sql`SELECT ${name}::text::regclass::text AS name`.execute(on);
  await insertTestNote(db, 'a');
  await expect(insertTestNote(db, 'a')).rejects.toMatchObject({ code: '23505' });
  const both = db.transaction().execute((tx) => find(tx, 'notes').then(() => find(tx, 'missing')));
  await expect(both).rejects.toMatchObject({ code: '42P01' });
  await selectTestNoteTexts(db);
  await change('DROP TABLE notes');
  await expect(selectTestNoteTexts(db)).rejects.toMatchObject({ code: '42P01' });
});

it("the literal 'now' is evaluated each time", async () => {
  const { db } = await instances();
  const now = () => selectRows(db, "SELECT 'now'::timestamptz::text AS now");
  expect(await now()).not.toEqual(await now());
});

it.each(['pgbouncer=true', 'statement_cache_size=0'])(
  '%s turns prepared statements off',
  async (parameter) => {
    const { place } = await removeAfterTest(newPostgres());
    const db = await openNotesTestDatabase({ url: `${place.url}?${parameter}` }, { poolSize: 1 });
    await selectTestNoteTexts(db);
    expect(await preparedIn(db)).toEqual([]);
  },
);

it('behind PgBouncer no statement is prepared, and no signal is expected', async () => {
  const { place } = await removeAfterTest(newPostgres());
  const pooler = await removeAfterTest(
    startPgBouncer(place.url, ['pool_mode = transaction', 'default_pool_size = 1']),
  );
  const db = await openNotesTestDatabase(pooler.place);
  db.signals.listen('topic', () => {});
  await Promise.all(
    Array.from({ length: 20 }, (_, n) => insertTestNote(db, `${n}`).then(() => selectTestNoteTexts(db))),
  );
  expect([await preparedIn(db), db.signals.isListening()]).toEqual([[], false]);
});

it('a signal reaches the other instances, also after their connections were closed', async () => {
  const { place, db, change } = await instances({ host: databaseTestHost });
  const listener = await openDatabase(place, { host: databaseTestHost });
  onTestFinished(() => listener.destroy());
  const received = [];
  db.signals.listen('topic', () => received.push('sender'));
  listener.signals.listen('topic', () => received.push('listener'));
  listener.signals.listen('another', () => received.push('another'));
  const send = () => {
    db.signals.send('topic');
    return [...new Set(received.splice(0))];
  };
  await expect.poll(send).toEqual(['listener']);
  await change(`SELECT pg_terminate_backend(pid) FROM pg_stat_activity
    WHERE datname = current_database() AND pid <> pg_backend_pid()`);
  await selectTestNoteTexts(listener);
  received.length = 0;
  await expect.poll(send).toEqual(['listener']);
});
