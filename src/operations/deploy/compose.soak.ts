// The repository's compose.yaml with the image of its Dockerfile, under Docker Compose and rootless podman.
// The procedures of the manual are in bridge.soak.ts. For what both need, see docs/operating/deploy.md.

import type { ChildProcess } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { afterAll, afterEach, beforeAll, expect, it, vi } from 'vitest';
import { parse } from 'yaml';
import { Podman, repositoryRoot, runProgram } from './testing/podman.ts';
import { ExampleSystemsClient } from './testing/visit.ts';

const podman = new Podman();
const file = join(repositoryRoot, 'compose.yaml');
const override = join(podman.folder, 'override.yaml');
const services = Object.entries<{ image: string; profiles?: string[] }>(
  parse(readFileSync(file, 'utf8'), { merge: true, maxAliasCount: -1 }).services,
).filter(([, { profiles }]) => profiles === undefined);
let api: ChildProcess;
let addresses: Record<string, string>;

const compose = (args: string[]) =>
  runProgram('docker-compose', ['--progress=quiet', '-f', file, '-f', override, ...args], podman.as);
const exec = async (service: string, script: string) =>
  String(await compose(['exec', '-T', service, 'bash', '-euc', script]));
const sql = (node: string, query: string) =>
  exec(node, `PGPASSWORD=$(cat /secrets/postgres-password) psql -h /tmp -U postgres -Atc "${query}"`);
const redis = 'REDISCLI_AUTH=$(cat /secrets/redis-password) redis-cli';
const visit = () => new ExampleSystemsClient(`${addresses.gateway}:8000`);

/** In place of a bridge network and its DNS, every container gets a loopback address and a hosts file. */
function place(): void {
  addresses = Object.fromEntries(services.map(([name], index) => [name, `127.26.1.${index + 2}`]));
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
  await podman.build(repositoryRoot, 'localhost/holdfast:dev');
  for (const engine of ['postgres', 'redis'] as const) await podman.standIn(engine);
  api = podman.serve();
  place();
  await vi.waitFor(() => compose(['down', '-v']), { timeout: 60_000, interval: 500 });
}, 900_000);

afterEach(async ({ task }) => {
  if (task.result?.state === 'fail') console.log(String(await compose(['logs', '--tail=8'])));
});

afterAll(async () => {
  if (api !== undefined) await compose(['down', '-v', '-t', '5']).finally(() => api.kill());
}, 300_000);

it('compose.yaml is valid unchanged, also with the profile elk', async () => {
  for (const profile of [[], ['--profile=elk']]) {
    const listed = String(
      await runProgram('docker-compose', ['-f', file, ...profile, 'config', '--services']),
    );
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
