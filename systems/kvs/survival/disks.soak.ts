import { cp, rm } from 'node:fs/promises';
import { until } from 'holdfast/service/testing';
import { afterEach, expect, it } from 'vitest';
import {
  fetchClusterView,
  getKeyValue,
  KvsTestCluster,
  putKeyValue,
  responseCausalMetadataOf,
} from '../testing/cluster.ts';
import type { InstanceEnvironment, KvsInstanceProcess } from '../testing/instance.ts';
import { ExpectedValueTrackingClient } from './testing/expected.ts';
import { limits } from './testing/limits.ts';

/** Tests replicas that return with an old copy of their disk, an empty disk, or after a long absence. */

let cluster: KvsTestCluster;
let all: readonly KvsInstanceProcess[];
let first: KvsInstanceProcess;
let second: KvsInstanceProcess;
let third: KvsInstanceProcess;
let expected: ExpectedValueTrackingClient;

async function start(environment: InstanceEnvironment = {}): Promise<void> {
  cluster = await KvsTestCluster.start(3, environment);
  all = cluster.replicas;
  [first, second, third] = all as [KvsInstanceProcess, KvsInstanceProcess, KvsInstanceProcess];
  expected = new ExpectedValueTrackingClient(cluster);
}

afterEach(() => cluster?.stop());

it('a replica restored from a live copy of its data folder catches up', async () => {
  await start();
  const copy = `${cluster.folderOf(third)}-copy`;
  await expected.write('kept', 60, all);
  await expected.write('gone', 60, all);
  const copied = cp(cluster.folderOf(third), copy, { recursive: true });
  await expected.write('kept', 60, all);
  await copied;
  await expected.delete('gone', 60, all);
  await expected.write('later', 60, all);
  await expected.check();
  for (let round = 0; round < 2; round++) {
    await third.kill();
    await cluster.wipe(third);
    await cp(copy, cluster.folderOf(third), { recursive: true });
    await expected.write('meanwhile', 20, [first, second]);
    await third.start();
    await expected.check();
    await expected.write('after', 60, all);
    await expected.check();
  }
  await rm(copy, { recursive: true });
});

it('a replica with a wiped disk rejoins and catches up', async () => {
  await start();
  await expected.write('kept', 100, all);
  await expected.delete('kept', 30, all);
  await expected.check();
  for (const replica of [third, first]) {
    await replica.kill();
    await cluster.wipe(replica);
    await replica.start();
    await expected.check();
    await expected.write('after', 50, all);
    await expected.check();
  }
});

it("no write is lost when one replica's clock is a year ahead", async () => {
  await start();
  await expected.write('k', 30, all);
  await third.inject({ kind: 'clock', offsetMs: 365 * 24 * 60 * 60_000 });
  await expected.write('k', 30, all);
  await expected.delete('k', 10, [third]);
  await expected.write('k', 30, [first, second]);
  await expected.check();
  await third.heal();
  await expected.write('k', 30, all);
  await expected.check();
  await Promise.all(all.map((replica) => replica.kill()));
  await Promise.all(all.map((replica) => replica.start()));
  await expected.write('k', 30, all);
  await expected.check();
});

it('peers reject a replica whose clock is eleven years ahead until its disk is wiped', async () => {
  await start();
  await expected.write('k', 30, all);
  await third.inject({ kind: 'clock', offsetMs: 11 * 365 * 24 * 60 * 60_000 });
  const absurd = await putKeyValue(third, 'absurd', 1);
  expect(absurd.status).toBe(201);
  for (const replica of [first, second]) await replica.line(/sends timestamps years ahead/);
  await expected.write('k', 30, [first, second]);
  for (const replica of [first, second]) {
    expect((await getKeyValue(replica, 'absurd', responseCausalMetadataOf(absurd))).status).toBe(503);
    expect((await getKeyValue(replica, 'absurd')).status).toBe(404);
  }
  // The third replica keeps receiving the other replicas' writes.
  await until(
    async () => (await getKeyValue(third, 'k29')).status === 200,
    "it has the other replicas' writes",
    limits.waitMs,
  );
  // Correcting the clock is not enough, because the replica's existing writes keep their wrong timestamps.
  await third.kill();
  await cluster.wipe(third);
  await third.start();
  await expected.write('k', 30, all);
  await expected.check();
  expect((await getKeyValue(third, 'absurd')).status).toBe(404);
});

it('deletes missed by a dead replica stay deleted and are collected once it returns', async () => {
  await start({ LOG_LEVEL: 'debug' });
  await expected.write('k', 300, all);
  await expected.check();
  await third.kill();
  await expected.delete('k', 300, [first, second]);
  await expected.write('other', 50, [first, second]);
  for (const replica of [first, second]) {
    expect(replica.lines.some((line) => /tombstones collected/.test(line))).toBe(false);
  }
  await third.start();
  await expected.check();
  for (const replica of all) await replica.line(/tombstones collected/);
  await expected.check();
});

it('a removed replica returns with all its writes, and brings no deleted key back', async () => {
  await start({ LOG_LEVEL: 'debug' });
  await expected.write('k', 50, all);
  await expected.check();
  await cluster.isolate(third);
  for (const replica of [first, second]) await replica.line(new RegExp(`cut off peer=${third.address}`));
  // Only the third replica acknowledges these writes, which it makes before and after its peers
  // garbage-collect the tombstones of their deletes.
  expect((await putKeyValue(third, 'early', 'of the third')).status).toBe(201);
  await first.ask('DELETE', '/view', { 'socket-address': third.address });
  await until(
    async () => !(await fetchClusterView(second)).includes(third.address),
    'it has left the view',
    limits.waitMs,
  );
  await expected.delete('k', 25, [first, second]);
  for (const replica of [first, second]) await replica.line(/tombstones collected/);
  const late = responseCausalMetadataOf(await putKeyValue(third, 'late', 'of the third'));
  expect((await putKeyValue(third, 'k40', 'of the third', late)).status).toBe(200);

  await third.kill();
  await Promise.all([first.heal(), second.heal()]);
  await third.start();
  await cluster.whole();
  for (const replica of all) {
    const has = async (): Promise<boolean> =>
      (await getKeyValue(replica, 'late')).body.value === 'of the third';
    await until(has, 'the later write has arrived', limits.waitMs);
    expect((await getKeyValue(replica, 'k40')).body.value).toBe('of the third');
    expect((await getKeyValue(replica, 'early')).body.value).toBe('of the third');
    await expect.poll(async () => (await getKeyValue(replica, 'k10')).status).toBe(404);
  }
});
