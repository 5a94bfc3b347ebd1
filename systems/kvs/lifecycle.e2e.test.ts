import { until } from 'holdfast/service/testing';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import {
  fetchClusterView,
  getKeyValue,
  KvsTestCluster,
  putKeyValue,
  responseCausalMetadataOf,
} from './testing/cluster.ts';
import type { KvsInstanceProcess } from './testing/instance.ts';

/** Replicas that die, come back, join and are removed. */

const goneMs = 6_000;
const joinedMs = 3_000;
const backMs = 10_000;
const keys = 300;

let cluster: KvsTestCluster;
let first: KvsInstanceProcess;
let second: KvsInstanceProcess;
let third: KvsInstanceProcess;
/** Causal metadata that depends on the writes of all keys. */
let metadata: unknown;

beforeAll(async () => {
  cluster = await KvsTestCluster.start(3);
  [first, second, third] = [cluster.at(0), cluster.at(1), cluster.at(2)];
  metadata = null;
  for (let count = 0; count < keys; count++) {
    metadata = responseCausalMetadataOf(await putKeyValue(first, `k${count}`, count, metadata));
  }
});

beforeEach(() => cluster.whole());

afterAll(() => cluster?.stop());

/** Returns whether each of `replicas` has exactly this membership view. */
async function areViews(
  replicas: readonly KvsInstanceProcess[],
  view: readonly KvsInstanceProcess[],
): Promise<boolean> {
  const views = await Promise.all(replicas.map(fetchClusterView));
  const expected = String(view.map(({ address }) => address));
  return views.every((each) => String(each) === expected);
}

/**
 * Starts a replica and returns how long it takes to appear in every replica's membership view and to have all
 * data.
 */
async function start(replica: KvsInstanceProcess, token: unknown): Promise<number> {
  // Timing starts after the process has loaded, since loading modules is not part of the store's recovery
  // time.
  await replica.start();
  const others = cluster.replicas.filter((each) => each !== replica);
  const isComplete = async (): Promise<boolean> => {
    const views = await Promise.all([...others, replica].map(fetchClusterView));
    if (!views.every((view) => view.includes(replica.address))) return false;
    return (await getKeyValue(replica, 'k0', token)).status === 200;
  };
  return until(isComplete, `${replica.address} is complete`);
}

async function expectAll(replica: KvsInstanceProcess, token: unknown): Promise<void> {
  for (let count = 0; count < keys; count++) {
    expect((await getKeyValue(replica, `k${count}`, token)).body.value).toBe(count);
  }
}

describe('a replica that dies', () => {
  it.each(['SIGTERM', 'SIGSTOP'] as const)(
    'a replica that dies by %s leaves the other views within 6 s, without traffic',
    async (signal) => {
      if (signal === 'SIGSTOP') third.pause();
      else await third.stop(signal);
      await until(() => areViews([first, second], [first, second]), 'the views are without it', goneMs);
      if (signal === 'SIGSTOP') third.resume();
      else await third.start();
      await cluster.whole(backMs);
    },
  );

  it.each(['its disk', 'an empty disk'])(
    'a killed replica leaves the views in 6 s and catches up within 3 s of a start with %s',
    async (disk) => {
      await third.kill();
      await until(() => areViews([first, second], [first, second]), 'the views are without it', goneMs);
      const meanwhile = responseCausalMetadataOf(await putKeyValue(first, disk, 1, metadata));
      if (disk === 'an empty disk') await cluster.wipe(third);
      expect(await start(third, meanwhile)).toBeLessThan(joinedMs);
      await expectAll(third, meanwhile);
      expect((await getKeyValue(third, disk, meanwhile)).body.value).toBe(1);
    },
  );
});

it('a replica at a new address catches up within 3 s of its start', async () => {
  const joiner = await cluster.joiner();
  expect(await start(joiner, metadata)).toBeLessThan(joinedMs);
  await expectAll(joiner, metadata);
  expect(await fetchClusterView(second)).toEqual([...cluster.addresses, joiner.address]);
  await joiner.stop();
});

it('a replica that was removed stays out until it is added again or started again', async () => {
  const body = { 'socket-address': third.address };
  const isIn = async (): Promise<boolean> =>
    (await Promise.all([first, second].map(fetchClusterView))).every((view) =>
      view.includes(third.address),
    );
  const isOut = async (): Promise<boolean> =>
    (await Promise.all([first, second].map(fetchClusterView))).every(
      (view) => !view.includes(third.address),
    );

  expect((await first.ask('DELETE', '/view', body)).status).toBe(200);
  await until(isOut, 'it is out');
  const untilMs = performance.now() + goneMs;
  const isOver = async (): Promise<boolean> => {
    expect(await isOut()).toBe(true);
    return performance.now() > untilMs;
  };
  await until(isOver, 'it stays out, though it lives and speaks');
  expect((await second.ask('PUT', '/view', body)).status).toBe(201);
  await until(isIn, 'it is in again', backMs);
  // Adding the replica to the membership only starts its rejoin, which is complete once it has the writes
  // that it missed.
  const written = responseCausalMetadataOf(await putKeyValue(first, 'meanwhile', 1));
  const isBack = async (): Promise<boolean> =>
    (await getKeyValue(third, 'meanwhile', written)).status === 200;
  await until(isBack, 'it takes part again');

  expect((await second.ask('DELETE', '/view', body)).status).toBe(200);
  await until(isOut, 'it is out again');
  await third.kill();
  await third.start();
  await until(isIn, 'its start brings it back', backMs);
});

it('acknowledged writes survive kill -9 of all replicas at once', async () => {
  const written = new Map<string, number>();
  let isOver = false;
  const writers = cluster.replicas.map(async (replica, index) => {
    for (let count = 0; !isOver; count++) {
      const told = await putKeyValue(replica, `w${index}-${count}`, count).catch(() => undefined);
      if (told?.status === 201) written.set(`w${index}-${count}`, count);
    }
  });
  await until(async () => written.size > 300, 'writes are under way');
  const dying = cluster.replicas.map((replica) => replica.kill());
  isOver = true;
  await Promise.all([...writers, ...dying]);
  await Promise.all(cluster.replicas.map((replica) => replica.start()));
  for (const [key, value] of written) {
    expect((await getKeyValue(cluster.at(Number(key[1])), key)).body.value).toBe(value);
  }
  for (const replica of cluster.replicas) {
    for (const [key, value] of written) {
      await until(
        async () => (await getKeyValue(replica, key)).body.value === value,
        `${key} is everywhere`,
      );
    }
  }
});
