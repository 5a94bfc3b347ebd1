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
