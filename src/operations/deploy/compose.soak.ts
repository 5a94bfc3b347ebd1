// The repository's compose.yaml under Docker Compose and rootless podman, with the procedures of the
// operations manual. Needs docker-compose, podman, PostgreSQL and Redis; see docs/operating/deploy.md.

import type { ChildProcess } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { afterAll, afterEach, beforeAll, expect, it, vi } from 'vitest';
import { parse } from 'yaml';
import { Podman, repository, run } from './testing/podman.ts';
import { patiently, Visit } from './testing/visit.ts';

const podman = new Podman();
const file = join(repository, 'compose.yaml');
const override = join(podman.folder, 'override.yaml');
const services = Object.entries<{ image: string; profiles?: string[] }>(
  parse(readFileSync(file, 'utf8'), { merge: true, maxAliasCount: -1 }).services,
).filter(([, { profiles }]) => profiles === undefined);
let api: ChildProcess;
let addresses: Record<string, string>;

const compose = (args: string[], input: Buffer | string = '') =>
  run('docker-compose', ['--progress=quiet', '-f', file, '-f', override, ...args], { ...podman.as, input });
const exec = async (service: string, script: string) =>
  String(await compose(['exec', '-T', service, 'bash', '-euc', script]));
const oneOff = (service: string, script: string, input?: Buffer) =>
  compose(['run', '--rm', '-T', '--no-deps', '--entrypoint', 'bash', service, '-euc', script], input);
const sql = (node: string, query: string) =>
  exec(node, `PGPASSWORD=$(cat /secrets/postgres-password) psql -h /tmp -U postgres -Atc "${query}"`);
const visit = () => new Visit(`${addresses.gateway}:8000`);

/** In place of a bridge and its DNS, every container gets a loopback address and a hosts file. */
function place(subnet: number): void {
  addresses = Object.fromEntries(services.map(([name], index) => [name, `127.26.${subnet}.${index + 2}`]));
  const hosts = JSON.stringify(Object.entries(addresses).map(([name, address]) => `${name}:${address}`));
  const entries = services.map(([name, { image }]) => {
    const engine = /^(postgres|redis):/.exec(image)?.[1];
    return `  ${name}:
    image: ${engine === undefined ? image : `localhost/stand-in-${engine}`}
    build: !reset null
    pull_policy: never
    network_mode: host
    ports: !reset []
    extra_hosts: ${hosts}
    environment: { HOST: ${addresses[name]} }\n`;
  });
  writeFileSync(override, `services:\n${entries.join('')}`);
}

/** Without systemd, podman runs health checks only when asked. */
async function up(): Promise<void> {
  let isDone = false;
  const checking = (async () => {
    while (!isDone) {
      const starting = await podman.run(
        'ps',
        '-q',
        '--filter=health=starting',
        '--filter=health=unhealthy',
      );
      for (const id of starting.split('\n')) await podman.run('healthcheck', 'run', id).catch(() => {});
      await setTimeout(1_000);
    }
  })();
  try {
    await compose(['up', '-d', '--no-build']);
    const unready = () =>
      podman.run('ps', '-a', '--filter=name=^holdfast', '--format={{.Names}} {{.Status}}');
    await expect
      .poll(unready, { timeout: 180_000, interval: 3_000 })
      .not.toMatch(/starting|unhealthy|Exited \([^0]/);
  } finally {
    isDone = true;
    await checking;
  }
}

beforeAll(async () => {
  await podman.build(repository, 'localhost/holdfast:dev');
  for (const engine of ['postgres', 'redis'] as const) await podman.standIn(engine);
  api = podman.serve();
  place(1);
  await vi.waitFor(() => compose(['down', '-v']), patiently);
}, 900_000);

afterEach(async ({ task }) => {
  if (task.result?.state === 'fail') console.log(String(await compose(['logs', '--tail=8'])));
});

afterAll(async () => {
  if (api !== undefined) await compose(['down', '-v', '-t', '5']).finally(() => api.kill());
}, 300_000);

it('compose.yaml is valid unchanged, also with the profile elk', async () => {
  for (const profile of [[], ['--profile=elk']]) {
    const listed = String(await run('docker-compose', ['-f', file, ...profile, 'config', '--services']));
    expect(listed.includes('kibana')).toBe(profile.length > 0);
  }
});

it('serves all four systems, on PostgreSQL with replicas and a Redis Cluster', async () => {
  await up();
  await visit().leaveTraces();
  await visit().findTraces();
  expect(await sql('postgres-1', 'SELECT sync_state FROM pg_stat_replication')).toBe('quorum\nquorum\n');
  const keys = await exec('redis-1', `for n in 1 2 3; do ${redis} -h redis-$n keys '*'; done`);
  expect(keys).toContain('holdfast:barbershop:user:');
});

const redis = 'REDISCLI_AUTH=$(cat /secrets/redis-password) redis-cli';

it('the console, ps, logs, events and transactions work without holdfast up', async () => {
  const holdfast = (command: string) => exec('console', `holdfast ${command}`);
  expect(await holdfast('ps')).toMatch(/chat-3 +127\.26\.1\.\d+ +8210 +ready/);
  await expect.poll(() => holdfast('logs kvs -n 500'), patiently).toMatch(/kvs-2.*listening/);
  expect(await holdfast('transactions ls')).toContain('committed');
  expect(await holdfast('events ls')).toContain('booking');
  const { search } = new URL(await holdfast('console'));
  const systems = await fetch(`http://${addresses.console}:8600/api/past${search}`);
  expect(await systems.text()).toContain('toystore-order-3');
});

it('keeps the data over a restart with new addresses and rotated secrets', async () => {
  const key = await exec('console', 'cat /secrets/cluster-key');
  await compose(['down']);
  place(2);
  await oneOff('secrets', 'rm /data/cluster-key /data/database-password /data/redis-password');
  await up();
  expect(await exec('console', 'cat /secrets/cluster-key')).not.toBe(key);
  await visit().findTraces();
  const nodes = () => exec('redis-1', `${redis} -h redis-1 cluster nodes | grep -c '127.26.2.* connected'`);
  await expect.poll(nodes, patiently).toBe('6\n');
});

it('goes on after a replica is promoted by hand, and takes the old primary back as a replica', async () => {
  await compose(['stop', 'postgres-1']);
  const positions = ['postgres-2', 'postgres-3'].map(async (node) => {
    return { node, at: Number(await sql(node, "SELECT pg_last_wal_receive_lsn() - '0/0'")) };
  });
  const [{ node = '' } = {}] = (await Promise.all(positions)).sort((a, b) => b.at - a.at);
  await sql(node, 'SELECT pg_promote()');
  await oneOff('postgres-1', 'rm -r "$PGDATA"');
  await up();
  await expect.poll(() => sql(node, 'SELECT count(*) FROM pg_stat_replication'), patiently).toBe('2\n');
  await visit().join('dora');
  await visit().findTraces();
});

it('the deployment is restored from a backup after all volumes are lost', async () => {
  const script =
    'PGPASSWORD=$(cat /secrets/postgres-password) pg_basebackup -d "$PRIMARY" -D - -Ft -X fetch -c fast';
  const database = await compose(['exec', '-T', 'postgres-1', 'bash', '-euc', script]);
  const stores = services.map(([name]) => name).filter((name) => /^(secrets|kvs|toystore-[co])/.test(name));
  await compose(['stop', ...stores]);
  const copies = new Map<string, Buffer>();
  for (const name of stores) copies.set(name, await oneOff(name, 'tar c -C /data .'));
  await compose(['down', '-v']);

  for (const [name, copy] of copies) await oneOff(name, 'tar x -C /data', copy);
  await oneOff('postgres-1', 'mkdir -m 700 "$PGDATA" && tar x -C "$PGDATA"', database);
  await up();
  await visit().findTraces();
  await visit().join('emil');
});
