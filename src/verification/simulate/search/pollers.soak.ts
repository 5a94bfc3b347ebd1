import { expect, it } from 'vitest';
import { exploreProgram } from '../programs/testing/explore.ts';

/** `poll` runs every 2 s, in one instance at a time, and copies events. */
const relay = (poll) => ({
  schema: `CREATE TABLE events (id serial, points int); CREATE TABLE scores (points int);
    CREATE TABLE place (last int); INSERT INTO place VALUES (0)`,
  requests: [['POST /events', { body: { points: 7 } }]],
  routes: `route('POST /events', ({ body }) =>
      transactionIf(true, (query) => query('INSERT INTO events (points) VALUES ($1)', body.points)));
    setInterval(() => transactionIf(true, async (query) => {
      const [{ last }] = await query('SELECT last FROM place FOR UPDATE');
      const events = await query('SELECT * FROM events WHERE id > $1 ORDER BY id', last);
      for (const { points } of events) await query('INSERT INTO scores VALUES ($1)', points);
      const ids = events.map(({ id }) => id);
      if (ids.length > 0) await ${poll};
    }).catch(() => {}), 2000);`,
});

it.each([
  ['keeps a cursor', "query('UPDATE place SET last = $1', ids.at(-1))", ['batch']],
  ['deletes a range', "query('DELETE FROM events WHERE id <= $1', ids.at(-1))", ['batch']],
  ['deletes the rows that it has read', "query('DELETE FROM events WHERE id = ANY($1)', ids)", []],
])('checks whether a quick poller that %s misses a late commit', async (_, poll, checks) => {
  const { failures } = await exploreProgram(relay(poll), { faults: [] });

  expect(failures.map(({ check }) => check)).toEqual(checks);
});

/** The order is not the first request, and leaves no row in the outbox once the relay has run. */
const outboxRelay = (clear, lockMode) => ({
  schema: 'CREATE TABLE outbox (id serial, item text); CREATE TABLE parcels (item text)',
  requests: [['GET /health'], ['GET /parcels'], ['POST /orders', { body: { item: 'vase' } }]],
  routes: `const { Kysely, PostgresDialect, sql } = require('kysely');
    const db = new Kysely({ dialect: new PostgresDialect({ pool }) });
    route('GET /health', () => 200);
    route('GET /parcels', () => db.selectFrom('parcels').selectAll().execute());
    route('POST /orders', async ({ body }) => {
      await db.transaction().execute((tx) => tx.insertInto('outbox').values(body).execute());
    });
    setInterval(() => db.transaction().execute(async (tx) => {
      const { rows: [{ mine }] } = await sql\`SELECT pg_try_advisory_xact_lock(1) AS mine\`.execute(tx);
      await sql\`LOCK outbox IN ${lockMode} MODE\`.execute(tx);
      const events = mine ? await tx.selectFrom('outbox').selectAll().orderBy('id').execute() : [];
      for (const { item } of events) await tx.insertInto('parcels').values({ item }).execute();
      const ids = events.map(({ id }) => id);
      if (ids.length > 0) await tx.deleteFrom('outbox')${clear}.execute();
    }).catch(() => {}), 2000);`,
});

it.each([
  ['up to the last id', ".where('id', '<=', ids.at(-1))", ['batch:POST-/orders:parcels']],
  ['by their ids', ".where('id', 'in', ids)", []],
  ['up to the last id, while it locks the table', ".where('id', '<=', ids.at(-1))", [], 'EXCLUSIVE'],
])(
  'checks a relay that deletes the rows of a later request %s',
  async (_, clear, ids, lockMode = 'ACCESS SHARE') => {
    const { failures } = await exploreProgram(outboxRelay(clear, lockMode), { faults: [] });

    expect(failures.map(({ id }) => id)).toEqual(ids);
    for (const { calls } of failures) expect(calls.at(-1)).toMatch(/ \(main\.js:\d+\) becomes due$/);
  },
);

/** The relay leaves nothing but requests. `groups` has the events of each. */
const shipper = (groups, clear) => ({
  schema: 'CREATE TABLE orders (item text); CREATE TABLE outbox (id serial, item text)',
  requests: [['POST /orders']],
  routes: `route('POST /orders', () => transactionIf(true, async (query) => {
      await query("INSERT INTO orders VALUES ('vase')");
      await query("INSERT INTO outbox (item) VALUES ('vase')");
    }));
    setInterval(() => transactionIf(true, async (query) => {
      await query('SELECT pg_advisory_xact_lock(1)');
      const events = await query('SELECT * FROM outbox ORDER BY id');
      if (events.length === 0) return;
      for (const group of ${groups})
        await fetch('https://depot.invalid/picks', { method: 'POST', body: JSON.stringify(group) });
      await query('DELETE FROM outbox WHERE id ${clear} ANY($1)', events.map(({ id }) => id));
    }).catch(() => {}), 30_000);`,
});

it.each([
  ['each event, and deletes a range', 'events', '<=', ['batch:POST-/orders:depot.invalid']],
  ['each event, and deletes those', 'events', '=', []],
  ['its events at once, and deletes those', '[events]', '=', []],
])('checks a relay that sends %s', async (_, groups, clear, ids) => {
  const externals = { 'https://depot.invalid': () => Response.json({}) };
  const { failures } = await exploreProgram(shipper(groups, clear), { faults: [], externals });

  expect(failures.map(({ id }) => id)).toEqual(ids);
});
