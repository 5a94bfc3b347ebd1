import { until } from 'holdfast/service/testing';
import { afterAll, beforeAll, expect, it } from 'vitest';
import {
  type ReplicaResponse,
  type ReplicaUnderTest,
  responseCausalMetadataOf,
} from './testing/replica.ts';
import { NetworkNamespaceCluster } from './testing/wired-cluster.ts';

/**
 * Each replica runs in its own network namespace, and its link is taken down. The replicas take no part in
 * causing the partition, and no connection is notified of it.
 */

let cluster: NetworkNamespaceCluster;
let alone: ReplicaUnderTest;
let second: ReplicaUnderTest;
let third: ReplicaUnderTest;

beforeAll(async () => {
  cluster = await NetworkNamespaceCluster.start(3);
  [alone, second, third] = cluster.replicas as [ReplicaUnderTest, ReplicaUnderTest, ReplicaUnderTest];
});

afterAll(() => cluster?.stop());

/**
 * The specified deadlines for a partitioned replica to leave the membership view and to return, and the
 * minimum delay before replication resumes.
 */
const goneMs = 6_000;
const backMs = 10_000;
const quietMs = 2_500;
/** Slack for late timers on a loaded machine. */
const slackMs = 500;
/** A response that waited for a peer takes longer than this. On an idle machine a response takes a few ms. */
const answerMs = 500;

it('an unplugged replica keeps serving, leaves the views and converges when reconnected', async () => {
  const before = responseCausalMetadataOf(await alone.put('x', 'old'));
  await cluster.everywhere('x', before);
  await cluster.network.unplug(0);
  const pulledMs = performance.now();

  let slowestMs = 0;
  let mine = before;
  for (let count = 0; count < 25; count++) {
    const written = await alone.put(`mine${count}`, count, mine);
    const read = await alone.get(`mine${count}`, responseCausalMetadataOf(written));
    expect([written.status, read.status]).toEqual([201, 200]);
    slowestMs = Math.max(slowestMs, written.tookMs, read.tookMs);
    mine = responseCausalMetadataOf(read);
    await (count % 2 === 0 ? second : third).put(`theirs${count}`, count, before);
  }
  expect(slowestMs).toBeLessThan(answerMs);
  const isGone = async (): Promise<boolean> =>
    (await sees(alone, [alone])) &&
    (await sees(second, [second, third])) &&
    (await sees(third, [second, third]));
  await until(isGone, 'the views without the other side', goneMs + slackMs - since(pulledMs));

  await cluster.network.plug(0);
  const pluggedMs = performance.now();
  const isBack = async (): Promise<boolean> =>
    (await sees(alone, cluster.replicas)) &&
    (await sees(second, cluster.replicas)) &&
    (await sees(third, cluster.replicas));
  await until(isBack, 'all are in all views', backMs);
  for (let count = 0; count < 25; count++) {
    for (const replica of cluster.replicas) {
      for (const key of [`mine${count}`, `theirs${count}`]) {
        const has = async () => (await replica.get(key)).body.value === count;
        await until(has, `${key} everywhere`, Math.max(slackMs, backMs - since(pluggedMs)));
      }
    }
  }
});

it('after writes on both sides of a partition, replicas stay stale for 2.5 s, then converge', async () => {
  const [one, two] = ['10.77.0.9:8090', '10.77.0.10:8090'];
  for (const key of ['both', 'deleted', 'contested']) await second.put(key, 'old');
  const old = responseCausalMetadataOf(await second.put('last', 'old'));
  await cluster.everywhere('last', old);
  const linesBefore = cluster.replicas.map(({ lines }) => lines.length);
  await cluster.network.unplug(0);
  const areCut = async (): Promise<boolean> =>
    cluster.replicas.every(({ lines }, index) =>
      lines.slice(linesBefore[index]).some((line) => line.includes('cut off')),
    );
  await until(areCut, 'all notice the cut', goneMs);
  const cutLines = alone.lines.length;

  const left = responseCausalMetadataOf(
    await alone.put('both', 'left', responseCausalMetadataOf(await alone.put('left', 1, old))),
  );
  expect((await alone.del('contested', old)).status).toBe(200);
  expect((await alone.changeView('PUT', one)).status).toBe(201);
  let right = responseCausalMetadataOf(
    await second.put('both', 'right', responseCausalMetadataOf(await second.put('right', 2, old))),
  );
  right = responseCausalMetadataOf(
    await second.put('contested', 'right', responseCausalMetadataOf(await second.del('deleted', right))),
  );
  expect((await third.changeView('PUT', two)).status).toBe(201);
  expect((await alone.put('refused', 1, right)).status).toBe(503);

  await cluster.network.plug(0);
  const pluggedMs = performance.now();
  for (let newer = await alone.get('right', right); newer.status !== 200;) {
    expect(newer.status).toBe(503);
    expect(since(pluggedMs)).toBeLessThan(backMs);
    const older: ReplicaResponse = await alone.get('last', old);
    expect(older).toMatchObject({ status: 200, body: { value: 'old' } });
    newer = await alone.get('right', right);
  }
  expect(since(pluggedMs)).toBeGreaterThan(quietMs);
  expect(alone.lines.slice(cutLines).join('\n')).not.toMatch(/garbage|refused|error/);

  const keys = ['left', 'right', 'both', 'deleted', 'contested', 'last'];
  const told = async (replica: ReplicaUnderTest): Promise<string> => {
    const answers: unknown[] = [];
    for (const key of keys) answers.push((await replica.get(key)).body.value ?? null);
    for (const address of [one, two]) {
      answers.push((await replica.changeView('PUT', address)).body.result);
    }
    return JSON.stringify(answers);
  };
  const isEqual = async (): Promise<boolean> => {
    for (const replica of cluster.replicas) {
      if ((await replica.get('left', left)).status === 503) return false;
      if ((await replica.get('left', right)).status === 503) return false;
    }
    const all = await Promise.all(cluster.replicas.map(told));
    return new Set(all).size === 1;
  };
  await until(isEqual, 'the same everywhere', backMs);
  const [is1, is2, both, deleted] = JSON.parse(await told(alone)) as unknown[];
  expect([is1, is2, deleted]).toEqual([1, 2, null]);
  expect(['left', 'right']).toContain(both);
  for (const address of [one, two]) expect((await second.changeView('DELETE', address)).status).toBe(200);
});

function since(momentMs: number): number {
  return performance.now() - momentMs;
}

async function sees(replica: ReplicaUnderTest, view: readonly ReplicaUnderTest[]): Promise<boolean> {
  return String(await replica.view()) === String(view.map(({ address }) => address));
}
