import { existsSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { extract } from 'tar';
import { expect, it, onTestFinished } from 'vitest';
import { nodeHost } from '../../foundation/host/node/index.ts';
import { defineService, startService } from '../service/index.ts';
import { freePort } from '../service/testing/index.ts';
import { openLog } from './open.ts';

// 0.8.0 wrote this log, with a low threshold for snapshots. Replica 1 stored a to d alone. Replicas 2 and 3
// were added and restarted, which trimmed their journals. Replica 1 then got an empty disk, and was killed
// when it had saved a snapshot from the time when it was alone. Never rewrite it.
const archiveOf080 = join(import.meta.dirname, 'testdata/0.8.0.tgz');
const storedTexts = ['a', 'b', 'c', 'd', 'e', 'after 2', 'after 3'];
const recordedAddressOfSecond = '127.0.0.1:29713';

// 0.9.0 wrote this log. Replica 1 stored a to h alone, replicas 2 and 3 were added, and they stored "last".
// Replica 1 then got an empty disk, stored its recovery target, and was killed when it had copied the entries
// up to e. Never rewrite it.
const archiveOf090 = join(import.meta.dirname, 'testdata/0.9.0.tgz');

async function extractLog(archive) {
  const folder = await mkdtemp(join(tmpdir(), 'holdfast-log-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  await extract({ file: archive, cwd: folder, preserveOwner: false });
  return folder;
}

async function startReplica(folder, port, variables) {
  const replica = { texts: [] };
  const textOf = (bytes) => Buffer.from(bytes).toString().trim();
  const machine = {
    apply(command) {
      replica.texts.push(textOf(command));
      return new Uint8Array();
    },
    snapshot() {
      const chunks = replica.texts.map((text) => Buffer.from(text));
      return () => chunks.shift();
    },
    restore(chunks) {
      replica.texts = chunks.map(textOf);
    },
  };
  const definition = defineService({
    name: 'list',
    async http(app, context) {
      replica.log = await openLog(app, context, { machine });
    },
  });
  const env = {
    PORT: String(port),
    DATA_DIR: folder,
    HOLDFAST_REGISTRY: 'none',
    LOG_LEVEL: 'error',
    REPLICA_ADDRESS: `127.0.0.1:${port}`,
    ...variables,
  };
  const service = await startService(definition, { host: nodeHost({ faultsAllowed: false }), env });
  onTestFinished(() => service.drain());

  replica.readiness = async () => (await fetch(`${service.address}/ready`)).status;
  return replica;
}

it('completes the recovery that a replica of 0.8.0 had begun, from trimmed journals', async () => {
  const folder = await extractLog(archiveOf080);
  const ports = [await freePort(), await freePort(), await freePort()];
  const variables = { REPLICA_ADDRESSES: ports.map((port) => `127.0.0.1:${port}`).join() };

  const first = await startReplica(folder, ports[0], variables);
  expect(first.log.status().problem).toContain('waits for replica 2');
  expect(await first.readiness()).toBe(503);

  const second = await startReplica(folder, ports[1], variables);
  const third = await startReplica(folder, ports[2], variables);
  for (const replica of [first, second, third]) {
    await expect.poll(() => replica.texts).toEqual(storedTexts);
    expect(replica.log.status()).toMatchObject({
      logId: '52078e4036fa',
      members: [{ id: 1 }, { id: 2 }, { id: 3 }],
    });
    await expect.poll(replica.readiness).toBe(200);
  }
});

it('takes the members from the recovery target that a replica of 0.9.0 stored', async () => {
  const folder = await extractLog(archiveOf090);
  const port = await freePort();

  // Its list and its part of the log both show it as the only member. Nothing listens at the others' ports.
  const first = await startReplica(folder, port, { REPLICA_ADDRESSES: `127.0.0.1:${port}` });
  expect(first.log.status()).toMatchObject({
    members: [{ id: 1 }],
    problem: expect.stringMatching(/waits for replica 2 .* replica 3/),
  });
  expect(await first.readiness()).toBe(503);
});

it('completes the recovery that a replica of 0.9.0 had begun, and stores more', async () => {
  const folder = await extractLog(archiveOf090);
  const ports = [await freePort(), await freePort(), await freePort()];
  const variables = { REPLICA_ADDRESSES: ports.map((port) => `127.0.0.1:${port}`).join() };
  const replicas = await Promise.all(ports.map((port) => startReplica(folder, port, variables)));

  const proposeAt = ({ log }) => new Promise((resolve) => log.propose(Buffer.from('new'), resolve, 'key'));
  const proposeEverywhere = async () =>
    (await Promise.all(replicas.map(proposeAt))).map(({ kind }) => kind);
  await expect.poll(proposeEverywhere).toContain('applied');

  for (const replica of replicas) {
    await expect.poll(() => replica.texts).toEqual([...'abcdefgh', 'last', 'new']);
    expect(replica.log.status().logId).toBe('bc443087164a');
    await expect.poll(replica.readiness).toBe(200);
  }
  await expect.poll(() => existsSync(join(folder, 'replica-1/forgotten'))).toBe(false);
});

it('refuses another id for the address that a replica of 0.8.0 recorded', async () => {
  const variables = {
    REPLICA_ADDRESS: recordedAddressOfSecond,
    REPLICA_ADDRESSES: `4=${recordedAddressOfSecond}`,
  };
  const start = startReplica(await extractLog(archiveOf080), await freePort(), variables);
  await expect(start).rejects.toThrow('it ran as replica 2');
});
