import { execFile } from 'node:child_process';
import { setImmediate, setTimeout } from 'node:timers/promises';
import { promisify } from 'node:util';
import { afterAll, afterEach, beforeAll, beforeEach, expect, it } from 'vitest';
import { after } from '../../../foundation/host/index.ts';
import { nodeHost } from '../../../foundation/host/node/index.ts';
import { RedisServer } from '../../../network/registry/testing/index.ts';
import { DistributedCache } from '../../../storage/cache/index.ts';
import { freePort } from '../testing/index.ts';

const { clock } = nodeHost({ faultsAllowed: false });
const poll = { interval: 100 };
const keys = Array.from({ length: 60 }, (_, index) => `key-${index}`);
const redisKey = (key: string) => `holdfast:test:${key}`;
const cli = (...args: unknown[]) => promisify(execFile)('redis-cli', args.map(String));

let servers: RedisServer[] = [];
let cache: DistributedCache<number>;
/** The source of truth: each key's version. */
const versions = new Map(keys.map((key) => [key, 0]));
let stopLoad: () => Promise<{ reads: number }>;

const slotOf = async (key: string) =>
  Number(await servers[0]?.command('CLUSTER', 'KEYSLOT', redisKey(key)));
const idOf = async (server: RedisServer) => String(await server.command('CLUSTER', 'MYID'));
const misses = async () => {
  const found = await Promise.all(keys.map((key) => cache.get(key)));
  return keys.filter((_, index) => found[index] === undefined);
};
const allHit = () => expect.poll(misses, poll).toEqual([]);

/**
 * Resolves after the cache's shorter timeouts have taken effect, however busy the machine is. Timers of one
 * clock fire in order, and a timeout of the cache takes two of them: its delay, and then a turn for input.
 */
async function afterTimeoutsOf(delayMs: number) {
  await after(clock, delayMs);
  await after(clock, 0);
  return setImmediate('late');
}

/** The primary and the replica of a key. */
async function holdersOf(key: string): Promise<[RedisServer, RedisServer]> {
  const slot = await slotOf(key);
  const ranges = (await servers[0]?.command('CLUSTER', 'SLOTS')) as [
    number,
    number,
    ...[string, number][],
  ][];
  const [, , ...nodes] = ranges.find(([first, last]) => first <= slot && slot <= last) ?? [0, 0];
  return nodes.map((node) => servers.find(({ port }) => port === node[1])) as [RedisServer, RedisServer];
}

async function settled() {
  const isSettled = async (server: RedisServer) =>
    String(await server.command('CLUSTER', 'INFO')).includes('cluster_state:ok') &&
    ((await server.command('CLUSTER', 'SLOTS')) as unknown[][]).every(({ length }) => length === 4) &&
    !String(await server.command('INFO', 'replication')).includes('master_link_status:down');
  await expect.poll(() => Promise.all(servers.map(isSettled)), poll).not.toContain(false);

  // A replica that is promoted before it hears of a migration takes over other slots than its primary has.
  const slotMapOf = async (server: RedisServer) => JSON.stringify(await server.command('CLUSTER', 'SLOTS'));
  await expect.poll(async () => new Set(await Promise.all(servers.map(slotMapOf))).size, poll).toBe(1);
}

beforeAll(async () => {
  const options = '--cluster-enabled yes --cluster-node-timeout 1000 --repl-diskless-sync-delay 0'.split(
    ' ',
  );
  // An idle replica is listed in the slot map only after its first ping.
  options.push('--repl-ping-replica-period', '1', '--cluster-allow-replica-migration', 'no');
  const start = async () => RedisServer.start([...options, '--cluster-port', String(await freePort())]);
  for (let count = 0; count < 6; count++) servers.push(await start());
  const addresses = servers.map(({ port }) => `127.0.0.1:${port}`);
  await cli('--cluster', 'create', ...addresses, '--cluster-replicas', 1, '--cluster-yes');
  const isCurrent = (version: number, key: string) => version === versions.get(key);
  // One node's address is enough, because the client discovers the rest of the Redis cluster.
  cache = await DistributedCache.open({
    name: 'test',
    clock,
    ttlMs: 600_000,
    redis: servers[0]?.url,
    isCurrent,
  });
});

afterAll(async () => {
  cache.close();
  await Promise.all(servers.map((server) => server.close()));
  servers = [];
});

/** Background readers run during every test, and fail the test on any error or stale value. */
beforeEach(async () => {
  await settled();
  let isRunning = true;
  const seen = { reads: 0 };
  const reader = async (first: number) => {
    for (let index = first; isRunning; index++) {
      const key = keys[index % keys.length] as string;
      const before = versions.get(key) as number;
      expect(await cache.read(key, async () => versions.get(key))).toBeGreaterThanOrEqual(before);
      seen.reads++;
      await setTimeout(2);
    }
  };
  const readers = Promise.all([0, 15, 30, 45].map(reader));
  stopLoad = () => {
    isRunning = false;
    return readers.then(() => seen);
  };
  await allHit();
});
afterEach(async () => expect((await stopLoad()).reads).toBeGreaterThan(0));

it('follows ASK while a slot migrates, and MOVED after it', async () => {
  const key = keys[0] as string;
  const slot = String(await slotOf(key));
  const [from] = await holdersOf(key);
  const to = servers.slice(0, 3).find((server) => server !== from) as RedisServer;
  const [fromId, toId] = [await idOf(from), await idOf(to)];
  await to.command('CLUSTER', 'SETSLOT', slot, 'IMPORTING', fromId);
  await from.command('CLUSTER', 'SETSLOT', slot, 'MIGRATING', toId);
  await from.command('MIGRATE', '127.0.0.1', String(to.port), redisKey(key), '0', '5000');
  await expect(from.command('GET', redisKey(key))).rejects.toThrow('ASK');
  await allHit();
  for (const server of [to, from]) await server.command('CLUSTER', 'SETSLOT', slot, 'NODE', toId);
  await allHit();
  await settled();
  const move = ['--cluster-from', fromId, '--cluster-to', toId, '--cluster-slots', 200, '--cluster-yes'];
  await cli('--cluster', 'reshard', `127.0.0.1:${from.port}`, ...move);
  await allHit();
  // The client has learned the new map: it is no longer redirected.
  const redirects = async () => {
    await from.command('CONFIG', 'RESETSTAT');
    await allHit();
    return from.command('INFO', 'errorstats');
  };
  await expect.poll(redirects, poll).not.toContain('MOVED');
});

it("survives kill -9 of a primary, and rejects its replica's stale entry", async () => {
  const key = keys[1] as string;
  const [primary, replica] = await holdersOf(key);
  const inReplica = () => cli('-c', '-p', replica.port, 'GET', redisKey(key)).then(({ stdout }) => stdout);
  await stopLoad();
  await expect.poll(() => replica.command('DBSIZE'), poll).toBe(await primary.command('DBSIZE'));
  // The replica misses the last write, as asynchronous replication allows.
  replica.pause();
  await primary.command('CLIENT', 'KILL', 'TYPE', 'replica');
  versions.set(key, 1);
  await cache.set(key, 1);
  await primary.kill();
  replica.resume();
  // All the other keys are cache hits again once the replica is promoted.
  await expect.poll(misses, poll).toEqual([key]);
  expect(await inReplica()).toBe('0\n');
  expect(await cache.read(key, async () => 1)).toBe(1);
  await primary.start();
});

it('gives readers no error through a failover', async () => {
  const [primary] = await holdersOf(keys[2] as string);
  await primary.kill();
  expect(await misses()).toContain(keys[2]);
  await allHit();
  await primary.start();
});

it('waits only briefly for a primary that hangs, and moves to its replica', async () => {
  const [primary] = await holdersOf(keys[3] as string);
  primary.pause();
  const first = cache.get(keys[3] as string);
  const late = afterTimeoutsOf(50);
  expect(await Promise.race([first, late])).toBeUndefined();
  await late;
  expect(await Promise.race([cache.get(keys[3] as string), setImmediate('late')])).toBeUndefined();
  await allHit();
  primary.resume();
});
