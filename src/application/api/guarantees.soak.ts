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

/**
 * Lets the standby fall behind for `lagMs`, stops it, and promotes it after `stopPrimary`. Meanwhile the
 * time is committed on the primary. The log is shipped in order, so the promoted server has received all
 * that was acknowledged before the last time that it holds.
 */
async function failOver({ losses, lagMs }, primary, standby, stopPrimary) {
  const tick = () => primary.ask(`INSERT INTO ticks VALUES (${Date.now()})`);
  const tickFor = async (ms) => {
    const endMs = Date.now() + ms;
    while (Date.now() < endMs) await Promise.all([tick(), sleep(50)]);
  };
  await tickFor(1_000);

  const [sender] = await primary.ask('SELECT pid FROM pg_stat_replication');
  process.kill(sender.pid, 'SIGSTOP');
  await tickFor(lagMs);
  const stoppedAtMs = Date.now();
  await standby.stop().finally(() => process.kill(sender.pid, 'SIGCONT'));
  await sleep(2_000);

  await stopPrimary();
  await standby.start();
  await promote(standby);
  const [{ last }] = await standby.ask('SELECT max(ms) AS last FROM ticks');
  expect(last).not.toBeNull();
  losses.push({ startMs: Number(last), stoppedAtMs, endMs: Date.now() });
}

async function disrupt(world, cluster, startShop) {
  const { services } = world;
  const first = cluster.primary;
  const [second] = cluster.replicas;
  await first.ask('CREATE TABLE ticks (ms BIGINT)');
  await sleep(4_000);
  await services.stop('shop');
  await startShop(2);
  await sleep(3_000);

  await failOver(world, first, second, async () => {
    await first.stop();
    // Requests to participants must end before the standby is promoted: see the limits in the guide.
    await sleep(2_500);
  });
  await sleep(8_000);

  await first.cloneFrom(second);
  await second.until('EXISTS (SELECT FROM pg_stat_replication)');
  await failOver(world, second, first, async () => {
    await Promise.all(['shop', 'a', 'b', 'books'].map((name) => services.stop(name)));
    await second.stop();
  });
  for (const name of ['a', 'b']) await services.start(participantServiceFixture(name));
  await startShop(2);
  // Before the consumer restarts, the restored producer gets time to publish past the consumer's position.
  await sleep(6_000);
  await services.start(bookkeepingFixture);
}

async function check({ services, provider, losses, told, lagMs }, ask) {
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

  const lostToLag = told.filter(
    ({ id, atMs }) =>
      !byId.has(id) &&
      losses.some(({ startMs, stoppedAtMs }) => atMs >= startMs && atMs < stoppedAtMs - 1_000),
  );
  if (lagMs > 0) expect(lostToLag).not.toEqual([]);
  return (
    `${records.length} transactions, ${events.length} events, ${seen.length - events.length} lost ones; ` +
    `${lostToLag.length} transactions that were over a second old had not reached the standby`
  );
}

it.each([...seeds.map((seed) => [seed, 0]), [seeds.at(-1), 5_000]])(
  'the guarantees hold through a deployment, a failover and a restore: SEED=%i, lag %i ms',
  async (seed, lagMs) => {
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
    const world = {
      seed,
      lagMs,
      services,
      provider: new Map(),
      told: [],
      losses: [],
      instances: [],
      release: 1,
    };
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
