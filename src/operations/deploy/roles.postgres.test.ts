import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { parse } from 'yaml';
import { askPostgres, PostgresCluster } from '../../storage/database/testing/postgres/index.ts';
import { resolveTopology } from '../topology/index.ts';
import { planDeployment, renderCompose } from './index.ts';

it('Compose gives each service its own role, also for the databases of an earlier release', async () => {
  const cluster = await PostgresCluster.start({ replicas: 0 });
  const secrets = mkdtempSync(join(tmpdir(), 'holdfast-secrets-'));
  onTestFinished(async () => {
    rmSync(secrets, { recursive: true });
    await cluster.remove();
  });
  const { primary } = cluster;
  const as = (role, database, sql) => askPostgres(sql, `postgres://${role}@${primary.name}/${database}`);
  await primary.ask("CREATE ROLE app LOGIN PASSWORD 'shared'");
  for (const name of ['orders', 'retired']) {
    await primary.ask(`CREATE DATABASE ${name} OWNER app`);
    await as('app', name, 'CREATE TABLE notes (id serial); INSERT INTO notes DEFAULT VALUES');
  }

  const service = { module: './a.ts', env: { DATABASE_URL: '{postgres}' } };
  const topology = resolveTopology({ services: { orders: service, 'e-mail': service } });
  const { services } = parse(renderCompose(planDeployment(topology, 'shop'), 'shop'), { merge: true });
  for (const name of ['postgres-password', 'database-password.orders', 'database-password.e-mail'])
    writeFileSync(join(secrets, name), name);
  const script = services['postgres-setup'].entrypoint[2]
    .replaceAll('$$', '$')
    .replaceAll('/secrets', secrets);
  const env = { PATH: process.env.PATH, PRIMARY: `${primary.url}?connect_timeout=3` };
  for (const _ of ['first start', 'second start'])
    execFileSync('bash', ['--norc', '-euc', script], { env });

  const change = 'ALTER TABLE notes ADD text text; INSERT INTO notes DEFAULT VALUES; SELECT id FROM notes';
  expect(await as('app_orders', 'orders', change)).toEqual([{ id: 1 }, { id: 2 }]);
  await as('app_e-mail', 'e-mail', 'CREATE TABLE sent (id int)');
  for (const name of ['orders', 'retired', 'postgres', 'template1'])
    await expect(as('app_e-mail', name, 'SELECT 1')).rejects.toThrow('permission denied for database');
  const withPassword = "SELECT rolname FROM pg_authid WHERE rolpassword <> '' ORDER BY 1";
  expect(await primary.ask(withPassword)).toEqual([{ rolname: 'app_e-mail' }, { rolname: 'app_orders' }]);
  // An earlier Compose file gives the role `app` its password again.
  expect(await as('app', 'orders', 'SELECT id FROM notes')).toHaveLength(2);
  expect(await as('app', 'retired', 'SELECT id FROM notes')).toHaveLength(1);
});

it('no service of compose.yaml mounts the secrets of another', () => {
  const text = readFileSync(new URL('../../../compose.yaml', import.meta.url), 'utf8');
  const { secrets, ...others } = parse(text, { merge: true, maxAliasCount: -1 }).services;
  expect(secrets.environment.HOLDFAST_SHARES.match(/(?<=shares\/kvs ).*/g)).toEqual(['cluster-key']);
  for (const [name, { command, volumes = [] }] of Object.entries(others)) {
    const mounted = volumes.filter((mount) => mount.startsWith('secrets'));
    expect(mounted.join()).not.toMatch(/^secrets:/);
    if (command?.[0] === 'holdfast')
      expect(mounted).toEqual([`secrets-${name.replace(/-\d$/, '')}:/secrets:ro`]);
  }
});
