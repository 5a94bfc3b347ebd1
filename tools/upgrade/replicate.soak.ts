// Upgrades a service with `replicate` from 0.11.0, one replica at a time under load. Needs git history.

import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePort, ServiceProcess } from 'holdfast/service/testing';
import { expect, it, onTestFinished } from 'vitest';
import { rollableReleases } from '../../systems/barbershop/testing/release.ts';
import { installRelease } from './testing/installation.ts';

/** Its state has a dictionary and a deep list. `/local` shows the state of the replica that is asked. */
const programOf = (root) => `
import { replicate } from '${root}/src/application/replicas/index.ts';
import { defineService, runService } from '${root}/src/application/service/index.ts';
import { nodeHost } from '${root}/src/foundation/host/node/index.ts';

let local;
await runService(defineService({ name: 'tally', async http(app, context) {
  const tally = await replicate(app, context, {
    initial: { count: 0, list: null },
    apply(state) {
      local = state;
      state.names ??= Object.create(null);
      state.list = { next: state.list };
      return ++state.count;
    },
    query: (state) => state.count,
  });
  app.post('/add', async ({ body }) => ({ count: await tally.propose(body) }));
  app.get('/local', () => {
    let length = 0;
    for (let node = local?.list; node; node = node.next) length++;
    return { count: local?.count, length, hasPrototype: local && 'constructor' in local.names };
  });
} }), { host: nodeHost({ faultsAllowed: false }), port: 0 });
`;

it('applies each command once, and 0.11.0 reads the snapshot of this release', {
  timeout: 600_000,
}, async () => {
  const { root, upgrade, goBack } = installRelease(rollableReleases['0.11.0'], 'systems/echo');
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-replicate-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const main = join(folder, 'main.mjs');
  writeFileSync(main, programOf(root));

  const ports = [await freePort(), await freePort(), await freePort()];
  const addresses = ports.map((port) => `127.0.0.1:${port}`);
  const replicas = ports.map((port, at) => {
    const env = {
      HOLDFAST_BUILD: 'off',
      DATA_DIR: folder,
      REPLICA_ADDRESS: addresses[at],
      REPLICA_ADDRESSES: addresses.join(),
    };
    return new ServiceProcess(main, { port, env });
  });
  const [first, second, third] = replicas;
  onTestFinished(() => Promise.all(replicas.map((each) => each.kill())));
  await Promise.all(replicas.map((each) => each.start()));

  let count = 0;
  const add = async (replica, commands, note = '') => {
    const client = async () => {
      for (let sent = 0; sent < commands; sent++) {
        expect((await replica.ask('POST', '/add', { note })).status).toBe(200);
        count++;
      }
    };
    await Promise.all(Array.from({ length: 4 }, client));
  };
  const restart = async (replica, whileDown = () => {}) => {
    await replica.kill();
    whileDown();
    await replica.start();
    await expect.poll(async () => (await replica.ask('GET', '/ready')).status).toBe(200);
  };
  const expectAllEqual = async () => {
    await add(second, 1);
    for (const replica of replicas) {
      const local = async () => (await replica.ask('GET', '/local')).body;
      await expect.poll(local).toEqual({ count, length: count, hasPrototype: false });
    }
  };

  // The leader is killed while commands without keys are in flight.
  await add(first, 100);
  upgrade();
  await restart(second);
  await Promise.all([add(second, 300), restart(third)]);

  // The replica that still runs 0.11.0 loses its disk, when the others have dropped their first entries.
  await add(second, 10, 'x'.repeat(900_000));
  goBack();
  await restart(first, () => rmSync(join(folder, 'replica-1'), { recursive: true }));
  await expectAllEqual();
  expect(readdirSync(join(folder, 'replica-1/log'))).toContainEqual(expect.stringMatching(/snapshot$/));

  upgrade();
  await Promise.all([add(second, 300), restart(first).then(() => restart(third))]);
  await expectAllEqual();

  // Going back now needs a backup.
  goBack();
  await first.stop();
  await expect(first.start()).rejects.toThrow('cannot be read by this version');
});
