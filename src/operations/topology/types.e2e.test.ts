import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { defineConfig, defineSystem } from './index.ts';

const main = new URL('file:///main.ts');

// The project's type check leaves tests out, so this file is compiled here. A line that is expected to fail
// and no longer does is an error too.
it('compiles with exactly the expected errors', { timeout: 120_000 }, () => {
  const tsc = fileURLToPath(new URL('../../../node_modules/typescript/bin/tsc', import.meta.url));
  const options =
    '--ignoreConfig --noEmit --strict --skipLibCheck --allowImportingTsExtensions --types node';
  const args = [
    tsc,
    ...options.split(' '),
    '--module',
    'nodenext',
    '--exactOptionalPropertyTypes',
    import.meta.filename,
  ];
  expect(spawnSync(process.execPath, args, { encoding: 'utf8' })).toMatchObject({ stdout: '', status: 0 });
});

it('lets the compiler check the services that a config lists directly', () => {
  const system = defineSystem({ name: 'other', services: { c: { main, port: 3 } } });
  const config = defineConfig({
    systems: [system],
    services: {
      c: { instances: 2 },
      orders: { module: './orders.ts' },
      legacy: { command: 'node app.js', health: '/up' },
      // @ts-expect-error both a module and a command
      both: { module: './orders.ts', command: 'node app.js' },
    },
    gateway: { services: { orders: { eject: false }, c: { eject: false } } },
    // @ts-expect-error no such service
    routes: [{ prefix: '/x', service: 'order' }],
  });
  expect(config.systems).toEqual([system]);
});

it('lets the compiler find a service that does not exist', () => {
  const system = defineSystem({
    name: 'pair',
    services: { 'echo-a': { main, port: 1 }, 'echo-b': { main, port: 2 } },
    // @ts-expect-error no such service
    routes: [{ prefix: '/c', service: 'echo-c' }],
    // @ts-expect-error no such service
    gateway: { services: { 'echo-c': { eject: false } } },
  });
  const nowhere = { service: 'echo-a' };
  // @ts-expect-error neither a prefix nor a path
  defineSystem({ ...system, routes: [nowhere] });
  const other = defineSystem({ name: 'other', services: { c: { main, port: 3 } } });
  const config = defineConfig({
    systems: [system, other],
    services: {
      'echo-a': { instances: 2 },
      c: { port: 5 },
      // @ts-expect-error no such service
      'echo-q': { instances: 2 },
    },
  });
  expect(config.systems).toEqual([system, other]);
});
