import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, inject, it, onTestFinished } from 'vitest';
import { nodeHost } from '../../foundation/host/node/index.ts';
import { openDatabase } from '../../storage/database/index.ts';
import { newSqlite } from '../../storage/database/testing/index.ts';
import { newPostgres } from '../../storage/database/testing/postgres/index.ts';
import { ServiceProcess } from '../service/testing/index.ts';
import { jobsPath } from './index.ts';

const main = path.join(import.meta.dirname, 'testing/soak-service.ts');
const jobCount = inject('isFull') ? 100_000 : 10_000;
const pick = (items) => items[Math.floor(Math.random() * items.length)];
const poll = (read, timeout = 120_000) => expect.poll(read, { timeout, interval: 100 });
const queueOf = async (instance, name) =>
  (await instance.ask('GET', jobsPath)).body.queues.find((queue) => queue.name === name);
const run = (instance, name, payload) => instance.ask('POST', `${jobsPath}/run`, { name, payload });
const has = (instance, text) => instance.lines.some((line) => line.includes(text));

async function cluster(newPlace, count) {
  const { place, env, remove } = await newPlace();
  const database = await openDatabase(place, { host: nodeHost({ faultsAllowed: false }) });
  const instances = Array.from({ length: count }, () => new ServiceProcess(main, { env }));
  onTestFinished(async () => {
    await Promise.all(instances.map((each) => each.kill()));
    await database.destroy().then(remove);
  });
  await Promise.all(instances.map((each) => each.start()));
  return { instances, database };
}

/** Enqueues through 8 clients while instances are killed and paused, and samples the running jobs. */
async function stress({ instances, database }) {
  const tally = { committed: 0, rolledBack: 0, unknown: 0, kills: 0, pauses: 0, peak: 0, groupPeak: 0 };
  const running = database.selectFrom('holdfast_jobs').select('grp').where('name', '=', 'count');
  let isBusy = true;
  const client = async (name) => {
    for (let n = 0; tally.committed < jobCount; n++) {
      const order = { id: `${name}.${n}`, count: pick([1, 20, 200]), delayMs: pick([0, 0, 3_000]) };
      const sent = pick(instances).ask('POST', '/count', { ...order, rollBack: Math.random() < 0.1 });
      const { status } = await sent.catch(() => ({}));
      tally[{ 200: 'committed', 409: 'rolledBack' }[status] ?? 'unknown'] += order.count;
      await sleep(100);
    }
  };
  const disturb = async () => {
    for (let round = 0; tally.committed < jobCount || round < 8; round++) {
      await sleep(500 + Math.random() * 2_000);
      const victim = pick(instances);
      if (round % 4 === 1) {
        victim.pause();
        await sleep(tally.pauses++ % 2 === 0 ? 8_000 : 1_500);
        victim.resume();
      } else await victim.kill().then(() => ++tally.kills && victim.start());
    }
    isBusy = false;
  };
  const sample = async () => {
    for (; isBusy; await sleep(50)) {
      const rows = await running.where(({ eb, val }) => eb('state', '=', val('running'))).execute();
      const groups = [...Map.groupBy(rows, ({ grp }) => grp).values()];
      tally.peak = Math.max(tally.peak, rows.length);
      tally.groupPeak = Math.max(tally.groupPeak, ...groups.map(({ length }) => length));
    }
  };
  await Promise.all([disturb(), sample(), ...[...'abcdefgh'].map(client)]);
  return tally;
}

describe.each([
  ['SQLite', newSqlite],
  ['PostgreSQL', newPostgres],
])('on %s', (_, newPlace) => {
  it('every committed job takes effect once and not early, despite kill -9 and pauses', async () => {
    const shop = await cluster(newPlace, 3);
    const tally = await stress(shop);
    const left = { delayed: 0, due: 0, running: 0, dead: 0 };
    await poll(() => queueOf(shop.instances[0], 'count'), 600_000).toMatchObject(left);
    const all = (table) => shop.database.selectFrom(table).selectAll().execute();
    await poll(() => queueOf(shop.instances[0], 'tick')).toMatchObject(left);
    const [wanted, rows] = [await all('wanted'), await all('done')];
    const done = new Map(rows.map(({ id, at }) => [id, at]));
    const ticks = rows.flatMap(({ id }) => (id.startsWith('@') ? Number(id.slice(1)) : [])).sort();
    console.log({ ...tally, wanted: wanted.length, ticks: ticks.length });
    expect(wanted.length).toBeGreaterThanOrEqual(tally.committed);
    expect([done.size, rows.length - ticks.length]).toEqual([rows.length, wanted.length]);
    expect(wanted.filter(({ id, due }) => !(done.get(id) >= due))).toEqual([]);
    expect(ticks).toEqual(ticks.map((_, n) => ticks[0] + n * 1_000));
    expect(tally.peak).toSatisfy((peak) => peak > 0 && peak <= 150);
    expect(tally.groupPeak).toBeLessThanOrEqual(30);
  });

  it('an effect keeps its lease, moves within 10 s of a kill, and is handed back at a stop', async () => {
    const { instances } = await cluster(newPlace, 3);
    const owners = () => instances.filter((each) => has(each, 'slow began'));
    await run(instances[0], 'slow', 3_600_000);
    await sleep(12_000);
    expect(owners()).toHaveLength(1);
    const [first] = owners();
    await first.kill();
    await poll(owners, 10_000).toHaveLength(2);
    expect(
      await owners()
        .find((each) => each !== first)
        .stop(),
    ).toBe(0);
    await poll(owners, 2_000).toHaveLength(3);
  });

  it('a job that kills its process ends as a dead letter', async () => {
    const [instance] = (await cluster(newPlace, 1)).instances;
    await run(instance, 'fatal', null).catch(() => {});
    for (let deaths = 0; deaths < 4; deaths++) await instance.ended().then(() => instance.start());
    await poll(() => queueOf(instance, 'fatal')).toMatchObject({ dead: 1 });
  });
});
