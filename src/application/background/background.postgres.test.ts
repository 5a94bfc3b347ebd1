import { setTimeout } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { sql } from '../../storage/database/index.ts';
import { askPostgres, newPostgres } from '../../storage/database/testing/postgres/index.ts';
import { defineApi, implement } from '../api/index.ts';
import { startServices } from '../api/testing/index.ts';
import { BackgroundTestJob, SoldEvent, startBackgroundWorkService } from './testing/kinds.ts';

/** Begins one piece of each kind of work, which lasts until `finish` is called. */
async function beginWork(poolSize) {
  const place = await newPostgres();
  onTestFinished(place.remove);
  const { promise, resolve: finish } = Promise.withResolvers();
  const started = [];
  const work = (kind) => started.push(kind) && promise;
  const database = async () => ({ ...place, async remove() {} });

  const { app, begin } = await startBackgroundWorkService(work, { database, poolSize });
  await begin();
  await expect.poll(() => started).toHaveLength(3);

  const ask = async (text) => (await askPostgres(text, place.place.url))[0];
  return { app, finish, ask };
}

const leasesSql = `SELECT beat::float8, expires::float8, due::float8
  FROM holdfast_job_members, holdfast_event_members, holdfast_shop_log`;

async function expectRenewals(ask) {
  for (const [lease, before] of Object.entries(await ask(leasesSql))) {
    await expect
      .poll(async () => (await ask(leasesSql))[lease], { message: lease })
      .toBeGreaterThan(before);
  }
}

it('renews every lease while the application holds all connections', async () => {
  const { app, finish, ask } = await beginWork(1);

  await app
    .database('shop')
    .transaction()
    .execute(async () => {
      await expectRenewals(ask);

      // The saga's local step now waits for a connection.
      finish();
      const stateSql = "SELECT data::json #>> '{steps,1,state}' AS state FROM holdfast_shop_log";
      await expect.poll(() => ask(stateSql)).toEqual({ state: 'running' });
      await expectRenewals(ask);
    });

  await expect.poll(() => ask('SELECT state FROM holdfast_shop_log')).toEqual({ state: 'committed' });
});

it('keeps its leases and finishes its work at a stop, and hands the next step back', async () => {
  const { app, finish, ask } = await beginWork();

  const stopped = app.stop();
  // The background work lasts longer than the service's two-second close timeout.
  await Promise.all([setTimeout(2_500), expectRenewals(ask)]);
  finish();
  await stopped;

  const stateSql = `SELECT (SELECT count(*)::int FROM holdfast_jobs) AS jobs,
    position::int, data::json AS saga
    FROM holdfast_event_cursors, holdfast_shop_log`;
  expect(await ask(stateSql)).toMatchObject({
    jobs: 0,
    position: 1,
    saga: { isLeased: false, steps: [{ state: 'done' }, { state: 'pending', attempts: 0 }] },
  });
});

it.each([undefined, true])('handles each once with shareTransaction %s', async (shareTransaction) => {
  const numbers = [...Array(60).keys()];
  const handle = ({ name, payload }, { tx }) =>
    sql`INSERT INTO seen VALUES (${name}, ${payload})`.execute(tx);
  const shop = implement(defineApi('shop', {}), {
    database: {
      migrations: ['CREATE TABLE seen (name TEXT, n INTEGER, tx BIGINT DEFAULT txid_current())'],
    },
    publishes: [SoldEvent],
    jobs: { work: { on: BackgroundTestJob, handle, shareTransaction } },
    consumers: { work: { on: SoldEvent, handle, shareTransaction } },
    handlers: {},
  });
  await using app = await startServices([shop], { database: newPostgres });
  const database = app.database('shop');

  await database.enqueueAll(BackgroundTestJob, numbers);
  await database.transaction().execute((tx) => tx.publish(SoldEvent, ...numbers));
  await app.runJobs();
  await app.delivered();

  const { rows } =
    await sql`SELECT array_agg(n ORDER BY n) AS numbers, count(DISTINCT tx) < count(*) AS shared
    FROM seen GROUP BY name`.execute(database);
  expect(rows).toEqual(Array(2).fill({ numbers, shared: shareTransaction === true }));
});
