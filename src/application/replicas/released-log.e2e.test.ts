import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { extract } from 'tar';
import { expect, it, onTestFinished } from 'vitest';
import { nodeHost } from '../../foundation/host/node/index.ts';
import { defineService, startService } from '../service/index.ts';
import { freePort } from '../service/testing/index.ts';
import { replicaStatusPath } from './log-routes.ts';
import { replicate } from './replicate.ts';

// 0.7.0 wrote this log, with a low threshold for snapshots. Two replicas counted "ann" (with the key
// "first"), and then "ann" and "bo" 100 times each. A third was added, and they counted "cy" (with the key
// "last"). Never rewrite it.
const archive = join(import.meta.dirname, 'testdata/0.7.0.tgz');

const tally = {
  initial: { seen: new Set(), counts: new Map(), total: 0n },
  apply(state, name) {
    state.seen.add(name);
    state.counts.set(name, (state.counts.get(name) ?? 0) + 1);
    state.total += 2n ** 60n;
    return state.counts.get(name);
  },
  query: ({ seen, counts, total, note }) => ({
    seen: [...seen],
    counts: Object.fromEntries(counts),
    total: Number(total / 2n ** 60n),
    note,
  }),
};

async function startReplica(folder, port, ports) {
  const replica = {};
  const definition = defineService({
    name: 'tally',
    async http(app, context) {
      replica.state = await replicate(app, context, tally);
    },
  });
  const env = {
    PORT: String(port),
    DATA_DIR: folder,
    HOLDFAST_REGISTRY: 'none',
    LOG_LEVEL: 'error',
    REPLICA_ADDRESS: `127.0.0.1:${port}`,
    REPLICA_ADDRESSES: ports.map((each) => `127.0.0.1:${each}`).join(),
  };
  const service = await startService(definition, { host: nodeHost({ faultsAllowed: false }), env });
  onTestFinished(() => service.drain());

  return { ...replica, status: async () => (await fetch(service.address + replicaStatusPath)).json() };
}

it('keeps the id, members, keys, Sets, Maps and bigints of a log of 0.7.0', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'holdfast-log-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  await extract({ file: archive, cwd: folder, preserveOwner: false });

  // The configuration names a fourth replica, which the stored members lack.
  const ports = [await freePort(), await freePort(), await freePort(), await freePort()];
  const replicas = await Promise.all(ports.slice(0, 3).map((port) => startReplica(folder, port, ports)));
  for (const { status } of replicas) {
    await expect.poll(status).toMatchObject({
      logId: 'c8926039cdc8',
      hasLeader: true,
      members: [{ id: 1 }, { id: 2 }, { id: 3 }],
    });
  }

  const [{ state }] = replicas;
  expect(await state.propose('ann', { key: 'first' })).toBe(1);
  expect(await state.propose('cy', { key: 'last' })).toBe(1);
  expect(await state.propose('bo')).toBe(101);
  expect(await state.read()).toEqual({
    seen: ['ann', 'bo', 'cy'],
    counts: { ann: 101, bo: 101, cy: 1 },
    total: 203,
    note: { $type: 'Set', value: 'not a set' },
  });
});
