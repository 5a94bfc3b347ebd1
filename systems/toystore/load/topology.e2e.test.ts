import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { ServiceProcess } from 'holdfast/service/testing';
import { afterAll, beforeAll, expect, it } from 'vitest';

const startMs = 60_000;
const cli = 'src/cli/bin.mjs';
const folder = mkdtempSync(path.join(tmpdir(), 'holdfast-toystore-topology-'));
const config = path.join(folder, 'holdfast.config.ts');
const up = new ServiceProcess(cli, { args: ['up', '--config', config] });

beforeAll(async () => {
  const system = new URL('../system.ts', import.meta.url).href;
  writeFileSync(
    config,
    `import { defineConfig } from '${import.meta.resolve('holdfast/topology')}';
    import toystore from '${system}';
    const free = { port: 0 };
    export default defineConfig({
      systems: [toystore],
      services: { toystore: free, 'toystore-catalog': free, 'toystore-order': free },
      registry: free,
      gateway: free,
      collector: false,
      console: false,
    });`,
  );
  await up.spawn().line(/All \d+ are ready after/, 0, startMs);
}, startMs);

afterAll(async () => {
  await up.stop();
  rmSync(folder, { recursive: true });
});

it(
  'load-tests a running topology with and without the cache while replicas are killed',
  async () => {
    const load = new ServiceProcess(cli, {
      args: ['load', 'toystore', '--config', config, '--prob', '0.5', '--seconds', '4', '--kill', '2'],
    });
    const code = await load.spawn().ended();
    const text = load.lines.join('\n');
    expect(code, text).toBe(0);
    expect(text).toMatch(/ 0\.5 {2}on .*\n.*\n.*\n 0\.5 {2}off /);
    expect(text).toContain(
      'Cache off: the same again, with a front end that queries the catalog each time.',
    );
    expect(text).toMatch(/replicas? (was|were) killed, \d as the leader: no client noticed\./);
    expect(text).toContain('The 3 replicas hold the same orders, once each, in order.');
  },
  startMs,
);
