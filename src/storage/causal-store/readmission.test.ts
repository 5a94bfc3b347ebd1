import { describe, expect, it } from 'vitest';
import { CausalStoreTestCluster, causalTokenOf } from './testing/cluster.ts';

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
  cluster.runFor(30_000);
  cluster.untilEqual();
  for (const name of cluster.names) {
    for (const key of cluster.names) expect(cluster.get(name, key).kind).toBe('found');
  }
});

it('converges after a cut-off replica has changed the membership of all that were readmitted', () => {
  const cluster = CausalStoreTestCluster.ready(3);
  const partition = cluster.isolate('r3');
  cluster.runFor(4_000);
  for (const name of ['r1', 'r2']) {
    cluster.changeView('r3', name, false);
    cluster.changeView('r3', name, true);
  }
  replaceDisks(cluster, ['r2', 'r1']);
  cluster.put('r3', 'key', 1);

  partition.mend();
  cluster.runFor(30_000);

  expect(cluster.get('r1', 'key').kind).toBe('found');
});

it('keeps its members while a new disk has no room for its copy, and that replica says so', () => {
  const cluster = CausalStoreTestCluster.ready(3);
  cluster.put('r2', 'large', 'x'.repeat(500_000));
  cluster.untilEqual();
  const partition = cluster.isolate('r1');
  replaceDisks(cluster, ['r1']);
  cluster.host('r1').setDiskFull(true);
  partition.mend();
  cluster.runFor(60_000);

  const { problem } = cluster.store('r1').status();
  expect(problem).toMatch('free disk space');
  expect(cluster.store('r1').isReady).toBe(false);
  for (const name of ['r2', 'r3']) expect(cluster.eventsOf(name, 'rejoining')).toEqual([]);

  cluster.host('r1').setDiskFull(false);
  cluster.untilEqual();
  expect(cluster.store('r1').status().problem).toBeUndefined();
});

const seeds = [1, 2, 3, 4, 5, 6];

it.each(seeds)('admits a new disk at the only replica that has data (seed %i)', (seed) => {
  const cluster = CausalStoreTestCluster.ready(2, { seed });
  cluster.put('r1', 'kept', 1);
  cluster.host('r2').crash('power');
  cluster.runFor(4_000);

  replaceDisks(cluster, ['r2']);
  cluster.untilEqual();

  expect(cluster.get('r2', 'kept').kind).toBe('found');
});

describe.each([
  ['knows the remaining member', []],
  ['missed the readmission of the remaining member', ['r1']],
])('a removed replica that %s', (_title, replaced) => {
  it.each(seeds)('brings no deleted key back when it returns (seed %i)', (seed) => {
    const cluster = CausalStoreTestCluster.ready(3, { seed });
    replaceDisks(cluster, ['r2']);
    cluster.put('r1', 'deleted', 1);
    cluster.untilEqual();
    cluster.host('r2').crash('power');
    cluster.changeView('r3', 'r2', false);
    replaceDisks(cluster, replaced);

    cluster.delete('r1', 'deleted');
    cluster.until(() => cluster.tombstonesOf('r1') === 0, 'the tombstone is collected', 60_000);
    cluster.host('r3').crash('power');
    cluster.runFor(20_000);

    cluster.restart('r2');
    cluster.untilEqual(['r1', 'r2']);

    for (const name of ['r1', 'r2']) expect(cluster.get(name, 'deleted').kind).toBe('absent');
  });
});

it('does not satisfy the token of a write that a restored disk has lost', () => {
  const cluster = CausalStoreTestCluster.ready(3);
  const partition = cluster.isolate('r3');
  cluster.changeView('r1', 'r3', false);
  const kept = causalTokenOf(cluster.put('r3', 'key', 'old'));
  const copy = cluster.host('r3').diskImage();
  const lost = causalTokenOf(cluster.put('r3', 'key', 'new', kept));

  cluster.host('r3').crash('power');
  cluster.host('r3').replaceDisk(copy);
  partition.mend();
  cluster.restart('r3');
  cluster.untilEqual();

  for (const name of cluster.names) {
    expect(cluster.get(name, 'key', kept)).toMatchObject({ value: '"old"' });
    expect(cluster.get(name, 'key', lost).kind).toBe('uncovered');
  }
});

it('brings no deleted key back through an empty disk that first meets a restored one', () => {
  const cluster = CausalStoreTestCluster.ready(3);
  cluster.put('r1', 'deleted', 1);
  cluster.untilEqual();
  const copy = cluster.host('r2').diskImage();
  cluster.delete('r1', 'deleted');
  cluster.until(() => cluster.tombstonesOf('r1') === 0, 'the tombstone is collected', 60_000);

  // The only current replica can admit neither of the others while its disk is full.
  for (const name of ['r2', 'r3']) cluster.host(name).crash('power');
  cluster.host('r1').setDiskFull(true);
  cluster.put('r1', 'large', 'x'.repeat(500_000));
  cluster.host('r2').replaceDisk(copy);
  cluster.restart('r2');
  cluster.runFor(1_000);
  replaceDisks(cluster, ['r3']);
  cluster.runFor(15_000);

  cluster.host('r1').setDiskFull(false);
  cluster.runFor(30_000);
  cluster.untilEqual();
  for (const name of cluster.names) expect(cluster.get(name, 'deleted').kind).toBe('absent');
});
