import pg from 'pg';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { sql } from '../../../storage/database/index.ts';
import { askPostgres } from '../../../storage/database/testing/postgres/index.ts';
import { startTransactionalHandlers, TestNoteEvent, transactionalHandlerKinds } from './testing/ways.ts';

let service: Awaited<ReturnType<typeof startTransactionalHandlers>>;
let other: pg.Client;
let handler: (send, tx) => Promise<unknown>;
let lastId = 0;

beforeAll(async () => {
  service = await startTransactionalHandlers(['CREATE TABLE rows (n INTEGER)'], (_, tx) =>
    handler(async (text) => (await sql.raw(text).execute(tx)).rows, tx),
  );
  other = new pg.Client(service.url);
  await other.connect();
});

afterAll(async () => {
  await other.end();
  await service.stop();
});

describe.each(transactionalHandlerKinds)('%s', (way) => {
  // A savepoint must not precede the lock of an exclusive transaction, because rolling back to the savepoint
  // would release the lock.
  const openings = way === 'exclusive' ? ['SHOW role'] : ['SHOW role', 'SAVEPOINT part'];

  it.each(openings)('sees what was committed while it waited for LOCK TABLE after %s', async (opening) => {
    const seen = [];
    handler = async (send) => {
      await send("SET LOCAL app.tenant = 'acme'");
      await send(opening);
      await send('LOCK TABLE rows');
      seen.push(await send("SELECT n, current_setting('app.tenant') AS tenant FROM rows"));
    };
    await other.query('BEGIN; DELETE FROM rows');
    await other.query('INSERT INTO rows VALUES ($1)', [++lastId]);

    const failed = service.run(way, [lastId]);
    const waiters = "SELECT 1 FROM pg_locks WHERE relation = 'rows'::regclass AND NOT granted";
    await expect.poll(() => askPostgres(waiters, service.url)).not.toEqual([]);
    await other.query('COMMIT');

    expect(await failed).toEqual([]);
    expect(seen[0]).toEqual([{ n: lastId, tenant: 'acme' }]);
  });

  it.each(['throws', 'returns'])('runs again if it catches a conflict and %s', async (how) => {
    let runs = 0;
    handler = async (send) => {
      await send('SELECT n FROM rows');
      if (++runs === 1) await other.query('UPDATE rows SET n = 10');
      await send('SAVEPOINT sale');
      await send('UPDATE rows SET n = n + 1').catch(async () => {
        await send('ROLLBACK TO sale');
        if (how === 'throws') throw new Error('Sold out.');
      });
    };
    await other.query('DELETE FROM rows; INSERT INTO rows VALUES (0)');

    expect(await service.run(way, [++lastId])).toEqual([]);
    expect((await other.query('SELECT n FROM rows')).rows).toEqual([{ n: 11 }]);
  });
});

it.each(['transaction', 'keyed', 'header', 'job', 'consumer'])(
  '%s can choose its isolation',
  async (way) => {
    let seen = [];
    handler = async (send) => {
      await send('SET TRANSACTION ISOLATION LEVEL READ COMMITTED');
      seen = await send('SHOW transaction_isolation');
    };

    expect(await service.run(way, [++lastId])).toEqual([]);
    expect(seen).toEqual([{ transaction_isolation: 'read committed' }]);
  },
);

it.each([
  [['SAVEPOINT a', 'LOCK TABLE rows', 'ROLLBACK TO a', 'ROLLBACK TO a']],
  [['SAVEPOINT a', 'LOCK TABLE missing', 'ROLLBACK TO a', 'LOCK TABLE rows', 'RELEASE a']],
  [['SAVEPOINT a', 'LOCK TABLE rows', 'SELECT 1', 'SAVEPOINT b', 'ROLLBACK TO b']],
  [['SAVEPOINT a', 'publish', 'LOCK TABLE rows', 'ROLLBACK TO a']],
])('keeps exactly the event that was published before %j', async (steps) => {
  const id = ++lastId;
  handler = async (send, tx) => {
    await tx.publish(TestNoteEvent, id);
    for (const step of steps)
      await (step === 'publish' ? tx.publish(TestNoteEvent, id) : send(step).catch(() => {}));
  };

  expect(await service.run('keyed', [id])).toEqual([]);
  const events = await other.query('SELECT name FROM holdfast_events WHERE payload = $1', [id]);
  expect(events.rows).toEqual([{ name: TestNoteEvent.name }]);
});

it('works on connections whose search path a handler has changed for the session', async () => {
  handler = (send) => send('SET search_path = nowhere');
  for (const way of transactionalHandlerKinds)
    expect(await service.run(way, [++lastId, ++lastId])).toEqual([]);
});
