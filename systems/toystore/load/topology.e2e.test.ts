import { TestFolder } from 'holdfast/service/testing';
import { afterAll, beforeAll, expect, it } from 'vitest';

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
