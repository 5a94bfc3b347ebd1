import { until } from 'holdfast/service/testing';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type ReplicaUnderTest, responseCausalMetadataOf } from './testing/replica.ts';
import { NetworkNamespaceCluster } from './testing/wired-cluster.ts';

let cluster: NetworkNamespaceCluster;
let alone: ReplicaUnderTest;
let second: ReplicaUnderTest;

beforeAll(async () => {
  cluster = await NetworkNamespaceCluster.start(3);
  [alone, second] = cluster.replicas as [ReplicaUnderTest, ReplicaUnderTest, ReplicaUnderTest];
}, 60_000);

afterAll(() => cluster?.stop());

const backMs = 10_000;

it('one-way packet loss is handled as a partition', async () => {
  const before = responseCausalMetadataOf(await alone.put('one-way', 'old'));
  await cluster.everywhere('one-way', before);
  await cluster.network.lose(0, 1);
  await until(async () => !(await second.view()).includes(alone.address), 'it is not heard', 15_000);
  const fresh = responseCausalMetadataOf(await alone.put('one-way', 'new', before));
  expect((await second.get('one-way', before)).status).toBe(200);
  await cluster.network.loseNothing(1);
  await until(async () => (await second.get('one-way', fresh)).status === 200, 'it has caught up', backMs);
  await until(async () => sees(second, cluster.replicas), 'the view is whole', backMs);
}, 60_000);

/**
 * Outage durations: below the time after which replicas detect a partition, around that time, and above the
 * failure timeout.
 */
const outMs = [300, 600, 750, 900, 2_000, 4_000, 7_000];

it('no write is lost when links flap for various durations', async () => {
  let metadata = responseCausalMetadataOf(await alone.put('flapping', -1));
  for (let round = 0; round < 21; round++) {
    const at = round % 3;
    const replica = cluster.replicas[at] as ReplicaUnderTest;
    await cluster.everywhere('flapping', metadata);
    await cluster.network.unplug(at);
    const untilMs = performance.now() + (outMs[round % outMs.length] as number);
    let count = 0;
    for (; performance.now() < untilMs; count++) {
      metadata = responseCausalMetadataOf(await replica.put('flapping', `${round} ${count}`, metadata));
      metadata = responseCausalMetadataOf(await replica.put(`round${round}-${count}`, count, metadata));
    }
    await cluster.network.plug(at);
    const pluggedMs = performance.now();
    await cluster.everywhere('flapping', metadata);
    // Allow extra time for a busy machine.
    expect(performance.now() - pluggedMs).toBeLessThan(backMs + 1_000);
    for (const each of cluster.replicas) {
      const response = await each.get(`round${round}-${count - 1}`, metadata);
      expect(response).toMatchObject({ status: 200, body: { value: count - 1 } });
    }
  }
});

async function sees(replica: ReplicaUnderTest, view: readonly ReplicaUnderTest[]): Promise<boolean> {
  return String(await replica.view()) === String(view.map(({ address }) => address));
}
