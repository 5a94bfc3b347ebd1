import { setTimeout as pass } from 'node:timers/promises';
import { afterEach, expect, inject, it } from 'vitest';
import { KvsTestCluster } from '../testing/cluster.ts';
import { ContinuousKvsLoadClients } from './testing/load.ts';
import { ConcurrentWriters } from './testing/writers.ts';

const kills = inject('isFull') ? 50 : 10;

let cluster: KvsTestCluster;

afterEach(() => cluster?.stop());

it(`no acknowledged write is lost when all replicas are killed ${kills} times under heavy load`, async () => {
  cluster = await KvsTestCluster.start(3);
  const load = new ContinuousKvsLoadClients(cluster.replicas, 3).start();
  const writers = new ConcurrentWriters(cluster.replicas, 48);
  const rates: number[] = [];
  for (let round = 0; round < kills; round++) {
    rates.push(await writers.more(2_000 + 97 * round));
    await Promise.all(cluster.replicas.map((replica) => replica.kill()));
    await Promise.all(cluster.replicas.map((replica) => replica.start()));
    await load.everySessionAnswered();
  }
  await writers.stop();
  await load.stop();
  const [slowest = 0] = rates.toSorted((one, other) => one - other);
  const median = rates.toSorted((one, other) => one - other)[rates.length >> 1] ?? 0;
  const summary = [`${writers.acknowledged} writes acknowledged`, `${Math.round(median)}/s before a kill`];
  console.log(
    `survival, all replicas killed ${kills} times: ${summary.join(', ')}, at least ${Math.round(slowest)}/s`,
  );
  await load.verify();
  for (const replica of cluster.replicas) expect(await writers.missingAt(replica)).toEqual([]);
}, 1_500_000);

it('no acknowledged write is lost when one replica is killed every second under load', async () => {
  cluster = await KvsTestCluster.start(3);
  const load = new ContinuousKvsLoadClients(cluster.replicas, 8).start();
  for (let round = 0; round < 30; round++) {
    await pass(1_000);
    const replica = cluster.at((round * 2 + (round >> 2)) % 3);
    await replica.kill();
    // Do not wait for every session, because a session that saw a write that only the killed replica had must
    // wait until that replica is back.
    await load.more(20);
    await replica.start();
    await load.everySessionAnswered();
  }
  await load.stop();
  await load.verify();
}, 600_000);
