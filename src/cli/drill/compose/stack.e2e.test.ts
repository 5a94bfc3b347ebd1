import { chmodSync, existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { fixtureServiceUrl, TestFolder } from '../../testing/harness.ts';

// src/operations/deploy/bridge.soak.ts runs the drills with the real Docker Compose.

const topology = new URL('../../../operations/topology/index.ts', import.meta.url);
const config = `
  import { writeFileSync } from 'node:fs';
  import { defineConfig, defineSystem } from '${topology}';
  const startClients = async ({ addressesOf, record }) => {
    console.log('A line of the clients.');
    const timer = setInterval(() => record({ client: 'ada', startMs: performance.now() - 300 }), 50);
    return {
      stop: async () => clearInterval(timer),
      check: async () => [{ name: 'addresses', counterExample: addressesOf('web') }],
      cleanUp: async () => writeFileSync('cleaned', ''),
    };
  };
  const services = { web: { main: new URL('${fixtureServiceUrl}'), port: 8085, instances: 2 } };
  const drill = { clients: async () => ({ startClients }) };
  export default defineConfig({ systems: [defineSystem({ name: 'shop', services, drill })] });
`;
const running = { 'web-1': 'running', 'web-2': 'running', console: 'running' };
let folder: TestFolder;

beforeEach(() => {
  folder = new TestFolder(config);
  const fake = join(import.meta.dirname, '../../testing/fake-docker.ts');
  chmodSync(folder.write('docker', `#!/bin/sh\nexec '${process.execPath}' '${fake}' "$@"\n`), 0o755);
  folder.write('containers.json', JSON.stringify(running));
});
afterEach(() => folder.close());

const drill = (...args: string[]) =>
  folder.start(['drill', ...args, '--compose'], { PATH: folder.path }, { detached: true });
const read = (name: string) => readFileSync(join(folder.path, name), 'utf8');

it("starts the containers that it killed, and reports the results of the container's clients", async () => {
  const cli = drill('kill');
  expect((await cli.exit).code, cli.err).toBe(1);
  expect(read('commands.log')).toBe(
    'kill web-1\nrestart --no-deps web-1\nkill web-2\nrestart --no-deps web-2\n',
  );
  const report = JSON.parse(read('.holdfast/drills/shop-kill.json'));
  expect(report.operations).toBeGreaterThan(0);
  expect(report.longestStallMs).toBeGreaterThanOrEqual(300);
  expect(report.checks).toEqual([
    { name: 'no-errors', counterExample: [] },
    { name: 'addresses', counterExample: ['http://web-1:8085', 'http://web-2:8085'] },
  ]);
});

it('unpauses the container and removes the test data when Ctrl-C reaches its process group', async () => {
  const cli = drill('pause');
  // The drill prints the fault before it pauses the container.
  await expect.poll(() => read('containers.json'), { interval: 10 }).toContain('paused');
  process.kill(-cli.pid, 'SIGINT');
  expect((await cli.exit).code).toBe(1);
  expect(cli.err).toBe('All faults are removed. There is no verdict.\n');
  expect(read('commands.log')).toBe('pause web-1\nunpause web-1\n');
  expect(existsSync(join(folder.path, 'cleaned'))).toBe(true);
});

it.each([
  ['partition', running, 'The drill partition needs the fault injection or timing of holdfast up.'],
  ['kill', { ...running, 'web-2': 'exited' }, 'when all containers are healthy, and web-2 is not.'],
  ['kill', { console: 'running' }, 'The drill needs shop in the Compose file.'],
  ['kill', { 'web-1': 'running', 'web-2': 'running' }, 'The drill needs console in the Compose file.'],
])('refuses %s on the containers %j, and changes nothing', async (name, containers, message) => {
  folder.write('containers.json', JSON.stringify(containers));
  const cli = drill(name);
  expect((await cli.exit).code).toBeGreaterThan(0);
  expect(cli.err).toContain(message);
  expect(existsSync(join(folder.path, 'commands.log'))).toBe(false);
});
