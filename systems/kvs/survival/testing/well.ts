import { until } from 'holdfast/service/testing';
import { expect } from 'vitest';
import {
  getKeyValue,
  type KvsTestCluster,
  putKeyValue,
  responseCausalMetadataOf,
} from '../../testing/cluster.ts';
import { limits } from './limits.ts';
import { newId } from './rogue-peer.ts';

/** Asserts that both replicas accept and replicate writes, and that neither has crashed. */
export async function expectHealthyReplicas(cluster: KvsTestCluster): Promise<void> {
  const one = cluster.at(0);
  const other = cluster.at(1);
  for (const [from, to] of [
    [one, other],
    [other, one],
  ] as const) {
    const key = `well-${newId()}`;
    const written = await putKeyValue(from, key, key);
    expect(written.status).toBe(201);
    const arrives = async () =>
      (await getKeyValue(to, key, responseCausalMetadataOf(written))).body.value === key;
    await until(arrives, 'what is written arrives', limits.waitMs);
  }
  for (const { lines } of cluster.replicas) expect(lines.join('\n')).not.toMatch(/FATAL/);
}
