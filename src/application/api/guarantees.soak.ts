/** Setting SEED repeats a workload, but not its timing, which differs from run to run on real servers. */
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { hash32 } from '../../foundation/std/index.ts';
import { newSqlite } from '../../storage/database/testing/index.ts';
import { PostgresCluster } from '../../storage/database/testing/postgres/index.ts';
import { bookkeepingFixture, participantServiceFixture, shopServiceFixture } from './testing/bank.ts';
import { startServices } from './testing/index.ts';

const seeds = process.env.SEED === undefined ? [1, 2, Date.now() % 1_000_000] : [Number(process.env.SEED)];
const whole = { order: 'a,b,hold,ship', quick: 'a,hold', both: 'commit a,commit b,prepare a,prepare b' };

/** Starts transaction `n`, and records the outcome that its client receives. */
async function act(world, n) {
  const pick = (what, choices) => choices[(hash32(`${world.seed} ${n} ${what}`) >>> 8) % choices.length];
  const name = pick('name', ['order', 'order', 'quick', 'both']);
  const input = {
    ...{ n, release: world.release === 2 ? 2 : undefined },
    refuser: pick('refuser', ['', '', '', '', 'a', 'b', 'ship', 'prepare b']),
    slow: pick('slow', [...Array(12).fill(''), 'pay', 'ship', 'ship']),
    slowMs: pick('slowMs', [500, 500, 1_000, 6_000]),
  };
  const client = () => pick('instance', world.instances)[name];
  const id = await client().start(input, { key: `${n}` });
  const told = { id, atMs: Date.now() };
  world.told.push(told);
  if (name === 'both') {
    await client().wait(id, { timeoutMs: 3_000 });
    told.decision = 'commit';
    for (const service of ['a', 'b']) {
      const response = await fetch(`${world.services.address(service)}/has/${n % 5}/${id}`);
      if (response.ok && (await response.text()) !== '1') told.halfSeenAtMs = Date.now();
    }
    return;
  }
  await sleep(pick('pause', [0, 20, 200, 700]));
  if (pick('cancel', [true, false, false]))
    told.decision = (await client().cancel(id)) ? 'abort' : undefined;
  else if (name === 'order') await client().signal(id, 'reply', 'go');
}

/** PostgreSQL's recovery may cancel a statement that is waiting for the promotion to finish. */
const promote = (server) =>
  expect
    .poll(
      () => server.ask('SELECT CASE WHEN pg_is_in_recovery() THEN NOT pg_promote() ELSE true END AS done'),
      { timeout: 60_000 },
    )
    .toEqual([{ done: true }]);

async function disrupt(world, cluster, startShop) {
  const { services, losses } = world;
  const [first, [second]] = [cluster.primary, cluster.replicas];
  await sleep(4_000);
  await services.stop('shop');
  await startShop(2);
  await sleep(4_000);

  losses.push({ startMs: Date.now() - 1_000 });
  await second.stop();
  await sleep(2_000);
  await first.stop();
  // Requests to participants must end before the standby is promoted: see the limits in the guide.
  await sleep(2_500);
  await second.start();
  await promote(second);
  losses[0].endMs = Date.now();
  await sleep(8_000);

  await first.cloneFrom(second);
  losses.push({ startMs: Date.now() - 1_000 });
  await first.stop();
  await sleep(2_000);
  await Promise.all(['shop', 'a', 'b', 'books'].map((name) => services.stop(name)));
  await second.stop();
  await first.start();
  await promote(first);
  losses[1].endMs = Date.now();
  for (const name of ['a', 'b']) await services.start(participantServiceFixture(name));
  await startShop(2);
  // Before the consumer restarts, the restored producer gets time to publish past the consumer's position.
  await sleep(6_000);
  await services.start(bookkeepingFixture);
}

async function check({ services, provider, losses, told }, ask) {
  const records = (await ask('SELECT data FROM holdfast_shop_log')).map(({ data }) => JSON.parse(data));
  const effects = await ask('SELECT * FROM shop UNION ALL SELECT * FROM a UNION ALL SELECT * FROM b');
  const mayBeLost = (fromMs, toMs) =>
    losses.some(({ startMs, endMs }) => fromMs <= endMs && toMs >= startMs);
  const byId = new Map(records.map((record) => [record.id, record]));
  expect(effects.filter(({ id }) => !byId.has(id))).toEqual([]);
  for (const { id, name, decision, createdMs, finishedMs, steps } of records) {
    const own = effects.filter((each) => each.id === id).map(({ what }) => what);
    const about = `${name} ${id} ${decision} ${own}`;
    const undone = own.filter((what) => what.startsWith('undo ')).map((what) => what.slice('undo '.length));
    expect(new Set(own).size, about).toBe(own.length);
    const left = own.filter((what) => !what.startsWith('undo ') && !undone.includes(what));
    expect(left.sort().join(), about).toBe(decision === 'commit' ? whole[name] : '');
    expect(own, about).toEqual(expect.arrayContaining(undone));
    if (name !== 'order' || mayBeLost(createdMs, finishedMs)) continue;
    const isPaid = decision === 'commit' && steps[1].state !== 'skipped';
    if (isPaid || decision === 'abort') expect(provider.get(`${id}:pay`) === 'charged', about).toBe(isPaid);
  }
  for (const { id, atMs, decision, halfSeenAtMs } of told) {
    if (mayBeLost(atMs, halfSeenAtMs ?? byId.get(id)?.finishedMs ?? atMs)) continue;
    expect(byId.get(id), id).toMatchObject(decision === undefined ? {} : { decision });
    expect(halfSeenAtMs, id).toBeUndefined();
  }
  const events = await ask('SELECT uid, key FROM holdfast_events ORDER BY position');
  const read = async () =>
    (await services.database('books').selectFrom('seen').select('id').orderBy('n').execute()).map(
      ({ id }) => id,
    );
  await expect
    .poll(read, { timeout: 30_000 })
    .toEqual(expect.arrayContaining(events.map(({ uid }) => uid)));
  const seen = await read();
  expect(new Set(seen).size).toBe(seen.length);
  for (const group of Map.groupBy(events, ({ key }) => key).values()) {
    const ids = group.map(({ uid }) => uid);
    expect(seen.filter((id) => ids.includes(id))).toEqual(ids);
  }
  const [{ lost }] = (await services.events('books')).consumers;
  expect(seen.length).toBeGreaterThan(events.length);
  expect(lost).toBeGreaterThan(0);
  const outcomes = Map.groupBy(records, ({ name, decision }) => `${name} ${decision}`);
  expect(outcomes.size).toBe(6);
  return `${records.length} transactions, ${events.length} events, ${seen.length - events.length} lost ones`;
}

it.each(seeds)(
  'the guarantees hold through a deployment, a failover and a restore: SEED=%i',
  async (seed) => {
    const cluster = await PostgresCluster.start({ replicas: 1 });
    onTestFinished(() => cluster.remove());
    for (const server of cluster.servers) {
      await server.ask("ALTER SYSTEM SET synchronous_standby_names = ''");
      await server.ask('SELECT pg_reload_conf()');
    }
    const shared = { place: cluster.place, env: cluster.env, async remove() {} };
    // The consumer has its own database, which loses nothing.
    const places = [await newSqlite()];
    const options = { database: async () => places.shift() ?? shared, env: { LOG_LEVEL: 'silent' } };
    await using services = await startServices(
      [bookkeepingFixture, participantServiceFixture('a'), participantServiceFixture('b')],
      options,
    );
    const world = { seed, services, provider: new Map(), told: [], losses: [], instances: [], release: 1 };
    const startShop = async (release) => {
      const instances = [];
      for (const _ of [1, 2]) await services.start(shopServiceFixture(release, world.provider, instances));
      Object.assign(world, { instances, release });
    };
    await startShop(1);
    let [count, isOver] = [0, false];
    const clients = Array.from({ length: 6 }, async () => {
      // A request fails without a recorded outcome while its instance or the database is down.
      while (!isOver) await Promise.all([act(world, count++).catch(() => {}), sleep(100)]);
    });
    await disrupt(world, cluster, startShop).finally(() => {
      isOver = true;
    });
    await Promise.all(clients);
    const ask = (text) => cluster.primary.ask(text);
    const open = `SELECT id FROM holdfast_shop_log WHERE finished IS NULL
    UNION SELECT id FROM holdfast_a_locks UNION SELECT id FROM holdfast_b_locks`;
    await expect.poll(() => ask(open), { timeout: 90_000, interval: 500 }).toEqual([]);
    console.log(`SEED=${seed}: ${await check(world, ask)}`);
  },
  240_000,
);
