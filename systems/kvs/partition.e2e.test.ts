import { until } from 'holdfast/service/testing';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import {
  deleteKey,
  fetchClusterView,
  getKeyValue,
  KvsTestCluster,
  putKeyValue,
  responseCausalMetadataOf,
} from './testing/cluster.ts';
import type { KvsInstanceProcess } from './testing/instance.ts';

/** Tests replicas during a network partition and after it heals. */

/** Deadlines for partitioned peers to leave the membership view and to return to it. */
const goneMs = 6_000;
const backMs = 10_000;

let cluster: KvsTestCluster;
let alone: KvsInstanceProcess;
let others: readonly [KvsInstanceProcess, KvsInstanceProcess];

beforeAll(async () => {
  cluster = await KvsTestCluster.start(3);
  alone = cluster.at(0);
  others = [cluster.at(1), cluster.at(2)];
});

afterEach(async () => {
  await cluster.heal();
  await cluster.whole();
});

afterAll(() => cluster?.stop());

/** Writes a key and returns its causal metadata once every replica has applied the write. */
async function common(key: string, value: unknown): Promise<unknown> {
  const metadata = responseCausalMetadataOf(await putKeyValue(alone, key, value));
  for (const replica of others) {
    await until(async () => (await getKeyValue(replica, key, metadata)).status === 200, `all have ${key}`);
  }
  return metadata;
}

describe('a replica partitioned from all others', () => {
  it('an isolated replica serves reads and writes without waiting', async () => {
    await cluster.isolate(alone);
    let metadata: unknown = null;
    const latenciesMs: number[] = [];
    for (let count = 0; count < 50; count++) {
      const startedMs = performance.now();
      const written = await putKeyValue(alone, `k${count}`, count, metadata);
      const read = await getKeyValue(alone, `k${count}`, responseCausalMetadataOf(written));
      latenciesMs.push(performance.now() - startedMs);
      expect([written.status, read.status]).toEqual([201, 200]);
      metadata = responseCausalMetadataOf(read);
    }
    // Use the median, since a busy machine slows single requests. Waiting for a peer would take 750 ms.
    expect(latenciesMs.sort((one, two) => one - two)[25]).toBeLessThan(500);
  });

  it("an isolated replica reports a write's copies as unconfirmed", async () => {
    await cluster.isolate(alone);
    const told = await alone.ask('PUT', '/kvs/copies', { value: 1, copies: 2 });
    expect(told).toMatchObject({ status: 202, body: { result: 'created', replication: 'unconfirmed' } });
    expect((await getKeyValue(alone, 'copies', responseCausalMetadataOf(told))).status).toBe(200);
  });

  it('a partitioned replica and its peers drop each other, then reconnect after healing', async () => {
    await cluster.isolate(alone);
    const rest = others.map(({ address }) => address);
    const isApart = async (): Promise<boolean> => {
      const [mine, ...theirs] = await Promise.all([
        fetchClusterView(alone),
        ...others.map(fetchClusterView),
      ]);
      return String(mine) === alone.address && theirs.every((view) => String(view) === String(rest));
    };
    await until(isApart, 'each side sees itself alone', goneMs);
    await cluster.heal();
    await cluster.whole(backMs);
  });
});

describe('a healed partition', () => {
  it('healing delays replication, so a stale replica refuses newer metadata and serves older', async () => {
    const [b] = others;
    const before = await common('x', 'old');
    await cluster.isolateForLong(alone);
    const after = responseCausalMetadataOf(await putKeyValue(alone, 'x', 'new', before));
    await cluster.heal();
    const healedMs = performance.now();
    let stale = 0;
    let newer = await getKeyValue(b, 'x', after);
    for (; newer.status !== 200; newer = await getKeyValue(b, 'x', after)) {
      expect(newer.status).toBe(503);
      const older = await getKeyValue(b, 'x', before);
      expect(older.status).toBe(200);
      if (older.body.value === 'old') stale++;
      expect(performance.now() - healedMs).toBeLessThan(backMs);
    }
    const firstMs = performance.now() - healedMs;
    expect(newer.body.value).toBe('new');
    expect(stale).toBeGreaterThan(5);
    // Replication resumes 2.5 to 5 s after the partition heals, and catches up soon after that.
    expect(firstMs).toBeGreaterThan(2_400);
    expect(firstMs).toBeLessThan(6_500);
  });

  it('after healing, replicas converge on all writes, deletes and view changes', async () => {
    const [b] = others;
    const base = await common('both', 0);
    expect((await putKeyValue(alone, 'deleted', 1, base)).status).toBe(201);
    await cluster.isolateForLong(alone);
    const left = responseCausalMetadataOf(
      await putKeyValue(
        alone,
        'left',
        1,
        responseCausalMetadataOf(await putKeyValue(alone, 'both', 'a', base)),
      ),
    );
    expect((await deleteKey(alone, 'deleted', left)).status).toBe(200);
    const right = responseCausalMetadataOf(
      await putKeyValue(b, 'right', 2, responseCausalMetadataOf(await putKeyValue(b, 'both', 'b', base))),
    );
    // A write that one replica refuses for missing dependencies still reaches it later by replication.
    expect((await putKeyValue(alone, 'refused', 1, right)).status).toBe(503);
    const refused = responseCausalMetadataOf(await putKeyValue(b, 'refused', 1, right));
    const member = { 'socket-address': '127.0.0.1:1' };
    expect((await alone.ask('PUT', '/view', member)).status).toBe(201);
    await cluster.heal();
    const healedMs = performance.now();
    for (const replica of cluster.replicas) {
      const has = async (key: string, metadata: unknown, value: unknown): Promise<void> => {
        const isThere = async () => (await getKeyValue(replica, key, metadata)).body.value === value;
        await until(isThere, `${key} is everywhere`, healedMs + backMs - performance.now());
      };
      await has('left', left, 1);
      await has('right', right, 2);
      await has('refused', refused, 1);
      await until(
        async () => (await getKeyValue(replica, 'deleted')).status === 404,
        'the delete is everywhere',
      );
      expect((await replica.ask('PUT', '/view', member)).status).toBe(200);
    }
    const decided = await Promise.all(cluster.replicas.map((replica) => getKeyValue(replica, 'both')));
    expect(new Set(decided.map(({ body }) => body.value)).size).toBe(1);
  });
});
