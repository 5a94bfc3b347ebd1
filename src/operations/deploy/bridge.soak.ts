// Tests the repository's compose.yaml on a bridge network with DNS, under load, with the operating procedures
// of the manual. See testing/bridge/bridge.ts for the prerequisites. The tests of one Compose stack build on
// each other.

import { randomInt } from 'node:crypto';
import { cpSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, inject, it, vi } from 'vitest';
import { keyHeader, Prng } from '../../foundation/std/index.ts';
import { FakeDockerHost } from './testing/bridge/bridge.ts';
import { ExampleSystemsClient, longPollOptions } from './testing/visit.ts';
import { BackgroundWriteLoad } from './testing/writers.ts';

const seed = Number(process.env.SEED ?? randomInt(2 ** 31));
const startMs = 300_000;
const drills = inject('isFull') ? ['kill-all toystore', 'pause barbershop'] : ['pause barbershop'];
let bridge: FakeDockerHost;

const compose = (...args: string[]) => bridge.compose(args);
const holdfast = (line: string) => bridge.holdfast(line.split(' '));
const exec = (service: string, script: string) => compose('exec', '-T', service, 'bash', '-euc', script);
const oneOff = (service: string, script: string) =>
  compose('run', '--rm', '-T', '--no-deps', '--entrypoint', 'bash', service, '-c', script);
const sql = (node: string, query: string) =>
  exec(node, `PGPASSWORD=$(cat /secrets/postgres-password) psql -h /tmp -Atc "${query}"`);
const redis = (command: string) =>
  exec('redis-1', `REDISCLI_AUTH=$(cat /secrets/redis-password) redis-cli ${command}`);

/** The fake Docker Engine reports a running container's status as its health and its address. */
async function statuses(): Promise<Record<string, string>> {
  const lines = (await compose('ps', '--format', '{{.Service}}={{.Status}}')).trim().split('\n');
  return Object.fromEntries(lines.map((line) => line.split('=')));
}

async function untilHealthy(): Promise<void> {
  const unhealthy = async () => Object.entries(await statuses()).filter(([, is]) => !/^healthy/.test(is));
  await vi.waitFor(async () => expect(await unhealthy()).toEqual([]), {
    timeout: startMs,
    interval: 2_000,
  });
}

async function up(): Promise<void> {
  await compose('up', '-d');
  await untilHealthy();
}

afterEach(async ({ task }) => {
  if (task.result?.state === 'fail') {
    const file = join(tmpdir(), `holdfast-bridge-${task.id}.log`);
    writeFileSync(file, await compose('logs'));
    console.log(`The containers' logs are in ${file}`);
  }
});

describe('the four example systems', () => {
  let visit: ExampleSystemsClient;
  let writers: BackgroundWriteLoad;
  beforeAll(async () => {
    bridge = await FakeDockerHost.start();
    visit = new ExampleSystemsClient(await bridge.published(8000));
    await up();
  }, 2 * startMs);
  afterAll(async () => {
    await bridge.stop();
    await writers?.stop();
  });

  it('serves all four systems, on PostgreSQL with replicas and a Redis Cluster', async () => {
    await visit.leaveTraces();
    await visit.findTraces();
    expect(await sql('postgres-1', 'SELECT sync_state FROM pg_stat_replication')).toBe('quorum\nquorum\n');
    writers = await BackgroundWriteLoad.open(visit);
  });

  it("leads from the gateway's root to the front page's introduction", async () => {
    const root = await fetch(`http://${await bridge.published(8000)}/`, { redirect: 'manual' });
    expect(root.headers.get('location')).toBe('http://localhost:8600/start');
    expect((await visit.ask('GET', '/unknown')).status).toBe(404);

    const consoleUrl = `http://${await bridge.published(8600)}`;
    expect((await fetch(`${consoleUrl}/start`)).status).toBe(200);
    expect((await fetch(`${consoleUrl}/manual/requirements.md`)).status).toBe(200);

    const overview = async () => (await fetch(`${consoleUrl}/api/showcases`)).json();
    const systems = ['echo', 'kvs', 'toystore', 'barbershop'].map((name) => ({
      name,
      readiness: expect.not.arrayContaining([false]),
    }));
    await expect.poll(overview, longPollOptions).toMatchObject({ access: 'deployed', systems });
  });

  it('runs the console, ps, logs, events and transactions without holdfast up', async () => {
    const inConsole = (command: string) => exec('console', `holdfast ${command}`);
    expect(await inConsole('ps')).toMatch(/chat-3 +172\.18\.0\.\d+ +8210 +ready/);
    await expect.poll(() => inConsole('logs kvs -n 500'), longPollOptions).toMatch(/kvs-2.*listening/);
    expect(await inConsole('transactions ls')).toContain('committed');
    expect(await inConsole('events ls')).toContain('booking');
    const { search } = new URL(await inConsole('console'));
    const systems = await fetch(`http://${await bridge.published(8600)}/api/past${search}`);
    expect(await systems.text()).toContain('toystore-order-3');
  });

  it(`loses no write when all containers restart in random order (SEED=${seed})`, async () => {
    writers.start();
    const random = new Prng(seed);
    const draw = (names: string[]) => names.splice(random.below(names.length), 1);
    const before = await statuses();
    for (const left = Object.keys(before).sort(); left.length > 0;) {
      const group = Array.from({ length: Math.min(left.length, 9) }, () => draw(left)).flat();
      await compose(random.chance(0.5) ? 'kill' : 'stop', ...group);
      while (group.length > 0) await compose('restart', '--no-deps', ...draw(group));
      await untilHealthy();
      await writers.progress();
    }
    const moved = Object.entries(await statuses()).filter(([name, status]) => before[name] !== status);
    expect(moved.length).toBeGreaterThan(Object.keys(before).length / 2);
    const nodes = () => redis('cluster nodes');
    await expect.poll(nodes, longPollOptions).not.toMatch(/disconnected|fail|noaddr/);
    await writers.verify();
  });

  it('loses no write when a replica is promoted, and takes the old primary back as a replica', async () => {
    await compose('kill', 'postgres-1');
    const positions = ['postgres-2', 'postgres-3'].map(async (node) => {
      return { node, at: Number(await sql(node, "SELECT pg_last_wal_receive_lsn() - '0/0'")) };
    });
    const [{ node = '' } = {}] = (await Promise.all(positions)).sort((a, b) => b.at - a.at);
    await sql(node, 'SELECT pg_promote()');
    await writers.progress();
    await oneOff('postgres-1', 'rm -rf "$PGDATA"');
    await up();
    await expect
      .poll(() => sql(node, 'SELECT count(*) FROM pg_stat_replication'), longPollOptions)
      .toBe('2\n');
    await writers.verify();
  });

  it('restores every write from before a backup under load, after all volumes are deleted', async () => {
    const saved = [...writers.acknowledged];
    await holdfast('backup shop.tgz --compose');
    await writers.progress();
    await writers.stop();
    await writers.verify();
    await compose('down', '-v');
    await holdfast('restore shop.tgz --compose');
    await untilHealthy();
    writers.acknowledged = saved;
    await visit.findTraces();
    await writers.verify();
  });

  it('fails no request while the cluster key is rotated, and then refuses the old key', async () => {
    const key = () => exec('console', 'cat /secrets/cluster-key');
    const old = await key();
    writers.start();
    await writers.progress();
    const failedBefore = writers.failures.length;
    await compose('run', '--rm', 'secrets', 'holdfast', 'secrets', 'rotate');
    await writers.progress();
    await writers.stop();
    expect(writers.failures.slice(failedBefore)).toEqual([]);
    expect(await key()).not.toContain(old);
    const statusWith = (sent: string) => {
      const request = `fetch('http://chat-1:8210/metrics', { headers: { '${keyHeader}': '${sent}' } })`;
      return compose('exec', '-T', 'console', 'node', '-e', `console.log((await ${request}).status)`);
    };
    expect([await statusWith(old), await statusWith(await key())].map(Number)).toEqual([401, 200]);
    await writers.verify();
    console.log(
      `${writers.acknowledged.length} writes were read back. ${failedBefore} failed during outages.`,
    );
  });

  it.each(drills)('passes the drill %s', async (drill) => {
    expect(await holdfast(`drill ${drill} --compose`)).toMatch(/healed: all are ready\n +passed/);
    const [name, system] = drill.split(' ');
    expect(existsSync(join(bridge.project, `.holdfast/drills/${system}-${name}.html`))).toBe(true);
  });
});

describe('a new project with service identity', () => {
  beforeAll(async () => {
    bridge = await FakeDockerHost.start();
    cpSync(join(bridge.project, 'templates/app'), join(bridge.project, 'app'), { recursive: true });
    const config = readFileSync(join(bridge.project, 'templates/holdfast.config.ts'), 'utf8');
    const withIdentity = config.replace('defineConfig({', '$& serviceIdentity: true,');
    writeFileSync(join(bridge.project, 'holdfast.config.ts'), withIdentity);
    await holdfast('render compose');
  });
  afterAll(() => bridge.stop());

  it("passes a drill with its scenario, which reads the services' databases", async () => {
    await up();
    expect(await exec('orders-1', 'ls /secrets')).toContain('tls.key');
    expect(await holdfast('drill pause --compose')).toMatch(/passed[\s\S]*invariant +kept/);
  });

  it('keeps its data when it gets new passwords', async () => {
    const password = () => exec('orders-1', 'cat /secrets/database-password.orders');
    const order = { id: 'o1', item: 'vase', email: 'ada@example.com', cents: 250 };
    const visit = new ExampleSystemsClient(await bridge.published(8000));
    await visit.must('POST', '/orders', order);
    const inbox = () => visit.must('GET', `/mail/${order.email}`);
    await expect.poll(inbox, longPollOptions).toHaveLength(1);
    const old = await password();
    await compose('down');
    await oneOff('secrets', 'rm /data/database-password.* /data/*redis-password');
    await up();
    expect(await password()).not.toBe(old);
    await expect.poll(inbox, longPollOptions).toHaveLength(1);
  });
});
