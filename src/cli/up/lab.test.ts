import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { parse } from 'yaml';
import { admitsLabClients, isLabMode } from '../../application/service/index.ts';
import { runUpCommand } from '../commands/up.ts';
import { checkLabTopology, labVariables } from './lab.ts';

it.each([
  [{ production: true }, 'A production topology refuses --lab'],
  [{ network: { host: '0.0.0.0' } }, 'take the host 0.0.0.0 out'],
  [{ network: { gateway: { host: '::' } } }, 'take the host :: out'],
])('--lab refuses a topology with %j', (settings, message) => {
  const processes = [{ role: 'service' }, { role: 'gateway' }];
  expect(() => checkLabTopology({ processes, ...settings })).toThrow(message);
});

it('up --lab starts no process of a production topology', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-lab-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const configFile = join(folder, 'holdfast.config.mjs');
  const config = { production: true, services: { shop: { module: './holdfast.config.mjs' } } };
  writeFileSync(configFile, `export default ${JSON.stringify(config)};`);
  // A later check refuses this variable, so nothing starts even if the test fails.
  const environment = { HOLDFAST_FAULTS: 'on' };

  const started = runUpCommand({ args: [], options: { lab: true }, configFile, folder, environment });

  await expect(started).rejects.toThrow('A production topology refuses --lab');
});

it('AUTH=lab alone opens no internal route', () => {
  expect(admitsLabClients({ host: '127.0.0.1', variables: { AUTH: 'lab' } })).toBe(false);
});

it.each([admitsLabClients, isLabMode])('$name requires loopback, except in a container', (isOn) => {
  expect(() => isOn({ host: '0.0.0.0', variables: labVariables })).toThrow('for this machine alone');
  expect(isOn({ host: '0.0.0.0', variables: { ...labVariables, HOLDFAST_LAB: 'container' } })).toBe(true);
});

it('the Compose override sets the same variables, and publishes ports on loopback only', () => {
  const servicesOf = (file) =>
    parse(readFileSync(new URL(`../../../${file}`, import.meta.url), 'utf8'), { merge: true }).services;
  const base = servicesOf('compose.yaml');
  const lab = servicesOf('compose.lab.yaml');

  for (const [name, { ports = [] }] of Object.entries(lab)) {
    const onLoopback = new RegExp(`^127\\.0\\.0\\.1:\\d+:${base[name].environment.PORT}$`);
    expect([...(base[name].ports ?? []), ...ports], name).toEqual([expect.stringMatching(onLoopback)]);
  }

  const affected = Object.keys(base).filter(
    (name) => base[name].command?.[1] === 'run' && !/^(echo|collector|console)/.test(name),
  );
  expect(affected).toContain('kvs-3');
  for (const name of affected) {
    expect(lab[name]?.environment, name).toMatchObject({ ...labVariables, HOLDFAST_LAB: 'container' });
  }
});
