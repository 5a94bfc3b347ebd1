import { expect, it } from 'vitest';
import { limits } from './limits.ts';
import { CausalStoreTestCluster } from './testing/cluster.ts';

/** Gives each replica in turn an empty disk, so that it is admitted as a new node. */
function replaceDisks(cluster: CausalStoreTestCluster, names: readonly string[]): void {
  for (const name of names) {
    cluster.host(name).crash('power');
    cluster.host(name).replaceDisk(undefined);
    cluster.restart(name);
    cluster.runFor(6_000);
  }
}

it.each([
  ['one replica missed the readmission of all others', ['r3'], []],
  ['two replicas missed the readmission of all others', ['r3', 'r4'], []],
  ['each side of a partition readmitted all of its replicas', ['r3', 'r4'], ['r3', 'r4']],
])('converges with every write after %s', (_title, others, replaced) => {
  const cluster = CausalStoreTestCluster.ready(2 + others.length);
  const partition = cluster.simulation.partition(['r1', 'r2'], others);
  replaceDisks(cluster, ['r1', 'r2', ...replaced]);
  for (const name of cluster.names) cluster.put(name, name, 1);

  partition.mend();
  cluster.runFor(2 * limits.separatedMs);
  cluster.untilEqual();
  for (const name of cluster.names) {
    for (const key of cluster.names) expect(cluster.get(name, key).kind).toBe('found');
  }
});

it('keeps its members while a new disk cannot join, and that replica says why it stays out', () => {
  const cluster = CausalStoreTestCluster.ready(3);
  cluster.put('r2', 'large', 'x'.repeat(500_000));
  cluster.untilEqual();
  const partition = cluster.isolate('r1');
  replaceDisks(cluster, ['r1']);
  cluster.host('r1').setDiskFull(true);
  partition.mend();
  cluster.runFor(4 * limits.separatedMs);

  const { problem } = cluster.store('r1').status();
  expect(problem).toMatch('free disk space');
  expect(cluster.eventsOf('r1', 'stalled')).toMatchObject([{ problem }]);
  for (const name of ['r2', 'r3']) expect(cluster.eventsOf(name, 'rejoining')).toEqual([]);

  cluster.host('r1').setDiskFull(false);
  cluster.untilEqual();
  expect(cluster.store('r1').status().problem).toBeUndefined();
});
