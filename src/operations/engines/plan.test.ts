import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { fillPlaceholders, resolveTopology } from '../topology/index.ts';
import { beginPostgresBootstrap, endPostgresBootstrap } from './bootstrap.ts';
import { openDatabaseClusterLayout } from './layout.ts';
import { planDatabaseProcesses } from './plan.ts';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'holdfast-engines-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

const processesOf = (env: Record<string, string>, name = 'shop') =>
  resolveTopology({ services: { [name]: { module: './shop.ts', env } } }).processes;
const both = { DATABASE_URL: '{postgres}', CACHE_URL: '{redis}', OTHER: '{constructor}' };

it('names every missing program in one message, with the command that installs it', async () => {
  await expect(planDatabaseProcesses(processesOf(both), folder, folder)).rejects.toThrow(
    /^--engines cannot find .*patroni, etcd, and redis-server\. .*apt-get install .*patroni .* redis-server$/,
  );
});

it('rejects a topology that uses no engine, or has a service named after one', async () => {
  await expect(planDatabaseProcesses(processesOf({}), folder, '')).rejects.toThrow(
    'No service uses an engine',
  );
  await expect(planDatabaseProcesses(processesOf(both, 'redis'), folder, '')).rejects.toThrow(
    'another name',
  );
});

it('fills engine placeholders, or omits their variables without engines', () => {
  const specs = processesOf(both).filter(({ role }) => role === 'service');
  const place = { host: '127.0.0.1', dataFolder: folder };
  expect(fillPlaceholders(specs, place)[0]?.env).toEqual({ OTHER: '{constructor}' });
  const [filled] = fillPlaceholders(specs, place, (engine, service) => `${engine}/${service}`);
  expect(filled?.env).toMatchObject({ DATABASE_URL: 'postgres/shop', CACHE_URL: 'redis/shop' });
});

it('keeps the ports and password across starts, and rejects a corrupt layout', async () => {
  expect(await openDatabaseClusterLayout(folder, [])).toEqual(await openDatabaseClusterLayout(folder, []));
  writeFileSync(join(folder, 'engines', 'layout.json'), '{');
  await expect(openDatabaseClusterLayout(folder, [])).rejects.toThrow('is missing or damaged');
});

it('discards an interrupted bootstrap, but never a cluster that was in service', async () => {
  await openDatabaseClusterLayout(folder, []);
  const node = join(folder, 'engines', 'postgres-2');
  beginPostgresBootstrap(folder);
  mkdirSync(node);
  beginPostgresBootstrap(folder);
  expect(existsSync(node)).toBe(false);
  mkdirSync(node);
  endPostgresBootstrap(folder);
  beginPostgresBootstrap(folder);
  beginPostgresBootstrap(folder);
  expect(existsSync(node)).toBe(true);
});
