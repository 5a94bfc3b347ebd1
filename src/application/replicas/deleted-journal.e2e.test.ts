import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { steadyHost } from '../../foundation/host/testing/index.ts';
import { defineService, startService } from '../service/index.ts';
import { freePort } from '../service/testing/index.ts';
import { openLog, openStore } from './open.ts';

function tempFolder() {
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-deleted-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

async function startReplica(open, folder, port, ports) {
  const replica = { onFatal: vi.fn() };
  const definition = defineService({
    name: 'tally',
    async http(app, context) {
      replica.write = await open(app, context, replica);
    },
  });
  const env = {
    DATA_DIR: folder,
    HOLDFAST_REGISTRY: 'none',
    LOG_LEVEL: 'silent',
    REPLICA_ADDRESS: `127.0.0.1:${port}`,
    REPLICA_ADDRESSES: ports.map((each) => `127.0.0.1:${each}`).join(),
  };
  const service = await startService(definition, { host: steadyHost(), env, port });
  replica.stop = () => service.drain(0);
  replica.readiness = async () => (await fetch(`${service.address}/ready`)).status;
  onTestFinished(replica.stop);
  return replica;
}

async function openCounter(app, context, replica) {
  replica.count = 0;
  const machine = {
    apply: () => Uint8Array.of(++replica.count),
    snapshot: () => () => undefined,
    restore() {},
  };
  const log = await openLog(app, context, { machine, onFatal: replica.onFatal });
  return () => new Promise((resolve) => log.propose(Buffer.from('a'), resolve));
}

async function openCart(app, context, { onFatal }) {
  const store = await openStore(app, context, { onFatal });
  return () => new Promise((resolve) => store.put({ key: 'cart', value: '1', token: '' }, resolve));
}

it.each([
  ['a log', openCounter],
  ['a store', openCart],
])('the only replica of %s stays up without its journal, and acknowledges nothing', async (_kind, open) => {
  const folder = tempFolder();
  const port = await freePort();
  const replica = await startReplica(open, folder, port, [port]);
  await expect.poll(replica.readiness).toBe(200);
  await expect.poll(replica.write).not.toMatchObject({ kind: 'not-leader' });

  rmSync(folder, { recursive: true });
  const outcomes = [];
  replica.write().then(({ kind }) => outcomes.push(kind));
  await expect.poll(replica.readiness).toBe(503);
  expect(await replica.write()).toMatchObject({ kind: 'refused' });
  expect(outcomes.filter((kind) => kind !== 'unsettled')).toEqual([]);
  expect(replica.onFatal).not.toHaveBeenCalled();
});

it('a replica of a log exits when its journal is deleted, and recovers from its peers', async () => {
  const folders = [tempFolder(), tempFolder(), tempFolder()];
  const ports = [await freePort(), await freePort(), await freePort()];
  const start = (index) => startReplica(openCounter, folders[index], ports[index], ports);
  const [first, , leader] = await Promise.all([0, 1, 2].map(start));
  await expect.poll(leader.write).toMatchObject({ kind: 'applied' });

  rmSync(folders[0], { recursive: true });
  expect(await leader.write()).toMatchObject({ kind: 'applied' });
  await expect.poll(() => first.onFatal.mock.calls.length).toBe(1);

  await first.stop();
  const recovered = await start(0);
  await expect.poll(() => recovered.count).toBe(leader.count);
});
