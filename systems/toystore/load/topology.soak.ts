import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { TestFolder } from '../../../src/application/service/testing/index.ts';

const project = new TestFolder(`
  import { defineConfig } from '${import.meta.resolve('holdfast/topology')}';
  import toystore from '${import.meta.resolve('../system.ts')}';
  const free = { port: 0 };
  export default defineConfig({
    systems: [toystore],
    services: { toystore: free, 'toystore-catalog': free, 'toystore-order': free },
    registry: free,
    gateway: free,
    collector: false,
    console: false,
  });`);

beforeAll(() => project.up());
afterAll(() => project.close());

it('load-tests a running topology with and without the cache while replicas are killed', async () => {
  const load = project.start(['load', 'toystore', '--prob', '0.5', '--seconds', '4', '--kill', '2']);
  const { code } = await load.exit;
  const text = load.output;
  expect(code, text).toBe(0);
  expect(text).toMatch(/ 0\.5 {2}on .*\n +hits .*\n +misses .*\n.*\n.*\n 0\.5 {2}off /);
  expect(text).toMatch(/hit rate +lookups +orders\n 0\.5 +[1-9]\d? % +[\d.]+ \([\d.]+ to [\d.]+\) /);
  expect(text).toContain('Cache off: the same again, with a front end that queries the catalog each time.');
  expect(text).toMatch(/replicas? (was|were) killed, \d as the leader: no client noticed\./);
  expect(text).toContain('The 3 replicas hold the same orders, once each, in order.');
});

it('compares the cache modes on private stores, and leaves the running store alone', async () => {
  const { port } = await project.row('toystore-order-3');
  const lastOrder = async () => (await fetch(`http://127.0.0.1:${port}/get_last_order_number`)).json();
  const before = await lastOrder();

  const text = await project.output('load', 'toystore', '--prob', '0.2,1', '--requests', '40');

  expect(text).toContain('Each mode had a private store');
  expect(text).toMatch(/\n {3}1 {2}on +lookups +200 .*\n.*\n.*\n +orders +200 /);
  expect(text).toContain('The 3 replicas of each store hold the same orders, once each, in order.');
  expect(await lastOrder()).toEqual(before);
  expect(readdirSync(join(project.data, 'load'))).toEqual(['toystore']);
});

it('checks and deletes the private stores after Ctrl-C in a terminal', async () => {
  const load = project.start(
    ['load', 'toystore', '--prob', '0.5', '--seconds', '30'],
    {},
    { detached: true },
  );
  await load.sees(/lookups\/s/);

  process.kill(-load.child.pid, 'SIGINT');

  expect((await load.exit).code, load.output).toBe(0);
  expect(load.output).toContain('The 3 replicas of each store hold the same orders');
  expect(readdirSync(join(project.data, 'load'))).toEqual(['toystore']);
});
