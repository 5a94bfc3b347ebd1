import { describe, expect, it } from 'vitest';
import { CausalStoreTestCluster, replicaAddressOf } from './testing/cluster.ts';

const joiner = 'r2';

function restart(cluster, name = joiner) {
  cluster.host(name).crash('power');
  cluster.restart(name);
}

function restartFrom(cluster, name, disk) {
  cluster.host(name).crash('power');
  cluster.host(name).replaceDisk(disk);
  cluster.restart(name);
}

function restartBlank(cluster) {
  restartFrom(cluster, joiner, undefined);
}

function add(cluster) {
  cluster.changeView('r1', joiner, true);
}

function memberAt(cluster, name) {
  return cluster.store(name).replica.ledger.state.members.get(replicaAddressOf(joiner));
}

/** Returns a cluster in which the joiner has just been admitted, as far as `remover` knows. */
function admitted({ size, seed, remover }) {
  const cluster = CausalStoreTestCluster.ready(size, { seed });
  // A copy of this size takes longer than a removal.
  for (const key of ['a', 'b', 'c', 'deleted']) cluster.put('r1', key, 'x'.repeat(300_000));
  cluster.untilEqual();
  cluster.changeView('r1', joiner, false);
  cluster.runFor(1_000);

  add(cluster);
  const { node } = cluster.store(joiner).replica.ledger.own;
  const isAdmitted = () => {
    const { presence, binding } = memberAt(cluster, remover);
    return presence.present && binding.node === node;
  };
  cluster.until(isAdmitted, 'the admission is known');
  return cluster;
}

function deleteAndCollect(cluster) {
  cluster.delete('r1', 'deleted');
  cluster.until(() => cluster.tombstonesOf('r1') === 0, 'the tombstone is collected', 60_000);
}

function expectBackWithoutDeletedKey(cluster) {
  cluster.runFor(3_000);
  for (const name of cluster.names) {
    expect(cluster.get(name, 'a').kind).toBe('found');
    expect(cluster.get(name, 'deleted').kind).toBe('absent');
  }
}

const hasInstalledCopy = (cluster) => cluster.eventsOf(joiner, 'snapshot-taken').length > 0;
const seeds = [1, 2, 3];

describe.each([
  ['while it copies', () => true],
  ['as its copy is installed', hasInstalledCopy],
])('a joining replica that is removed %s', (_moment, isDue) => {
  function removed(options) {
    const cluster = admitted(options);
    cluster.until(() => isDue(cluster), 'the moment of the removal');
    expect(cluster.changeView(options.remover, joiner, false).kind).toBe('changed');
    cluster.runFor(30_000);
    return cluster;
  }

  describe.each(['r1', 'r3'])('at %s', (remover) => {
    it.each(seeds)('stays out (seed %i)', (seed) => {
      const cluster = removed({ size: 3, seed, remover });

      for (const name of ['r1', 'r3']) expect(memberAt(cluster, name).presence.present).toBe(false);
    });
  });

  describe.each([
    ['is added again', add],
    ['restarts', restart],
    ['restarts with a blank disk', restartBlank],
  ])('and then %s', (_way, bringBack) => {
    it.each(seeds)('returns, and brings no deleted key back (seed %i)', (seed) => {
      const cluster = removed({ size: 2, seed, remover: 'r1' });
      deleteAndCollect(cluster);

      bringBack(cluster);

      expectBackWithoutDeletedKey(cluster);
    });
  });
});

it.each(seeds)(
  'a replica that died as it joined, and was removed, brings no key back (seed %i)',
  (seed) => {
    const cluster = admitted({ size: 2, seed, remover: 'r1' });
    cluster.until(() => hasInstalledCopy(cluster), 'the copy is installed');
    cluster.host(joiner).crash('power');
    cluster.runFor(20_000);
    cluster.changeView('r1', joiner, false);
    deleteAndCollect(cluster);

    cluster.restart(joiner);

    expectBackWithoutDeletedKey(cluster);
  },
);

it('a blank replica stays out if it is removed just after it has asked to join', () => {
  const cluster = CausalStoreTestCluster.ready(3);
  for (let index = 0; index < 8; index++) cluster.put('r1', `key ${index}`, 'x'.repeat(900_000));
  cluster.untilEqual();
  restartBlank(cluster);
  cluster.until(() => cluster.eventsOf(joiner, 'rejoining').length > 0, 'it asks to join');
  cluster.runFor(5);

  cluster.changeView('r1', joiner, false);
  cluster.runFor(30_000);

  expect(memberAt(cluster, 'r1').presence.present).toBe(false);
});

it('a blank replica that starts after its removal returns, although it joined an unaware peer', () => {
  const cluster = CausalStoreTestCluster.ready(3);
  for (const name of [joiner, 'r3']) cluster.host(name).crash('power');
  for (const name of [joiner, 'r3']) cluster.changeView('r1', name, false);
  cluster.host('r1').crash('power');
  cluster.host(joiner).replaceDisk(undefined);
  for (const name of [joiner, 'r3']) cluster.restart(name);
  cluster.runFor(4_000);

  cluster.restart('r1');
  cluster.runFor(30_000);

  expect(memberAt(cluster, 'r1').presence.present).toBe(true);
});

it.each([[['r3']], [['r3', 'r4']]])('a second removal at the empty %s does not undo the first', (wiped) => {
  const cluster = CausalStoreTestCluster.ready(4);
  cluster.changeView('r1', joiner, false);
  cluster.runFor(10_000);
  const others = cluster.names.filter((name) => !wiped.includes(name));
  const partition = cluster.simulation.partition(wiped, others);
  for (const name of wiped) {
    cluster.host(name).crash('power');
    cluster.host(name).replaceDisk(undefined);
  }
  for (const name of wiped) cluster.restart(name);
  cluster.runFor(3_000);

  expect(cluster.changeView('r3', joiner, false).kind).toBe('changed');
  partition.mend();
  cluster.runFor(30_000);

  for (const name of ['r1', 'r3']) expect(memberAt(cluster, name).presence.present).toBe(false);
});

it('the only replica collects its tombstones after it has removed and added itself', () => {
  const cluster = CausalStoreTestCluster.ready(1);
  cluster.changeView('r1', 'r1', false);
  cluster.changeView('r1', 'r1', true);
  cluster.runFor(5_000);

  cluster.put('r1', 'cart', 1);
  expect(cluster.delete('r1', 'cart').kind).toBe('deleted');
  cluster.runFor(30_000);

  expect(cluster.tombstonesOf('r1')).toBe(0);
});

it.each([
  ['keeps running', () => {}],
  ['restarts', (cluster) => restart(cluster, 'r1')],
])('a cut-off replica stays out after DELETE, PUT and DELETE at one that %s', (_title, meanwhile) => {
  const cluster = CausalStoreTestCluster.ready(3);
  cluster.changeView('r1', joiner, false);
  const partition = cluster.isolate(joiner);
  cluster.runFor(10_000);

  add(cluster);
  meanwhile(cluster);
  cluster.runFor(3_000);
  expect(cluster.changeView('r1', joiner, false).kind).toBe('changed');
  partition.mend();
  cluster.runFor(30_000);

  expect(memberAt(cluster, 'r1').presence.present).toBe(false);
});

describe('a replica that is removed on both sides of a partition', () => {
  function removedTwice() {
    const cluster = CausalStoreTestCluster.ready(3);
    const partition = cluster.isolate('r3');
    restart(cluster);
    cluster.runFor(5_000);
    for (const remover of ['r1', 'r3']) {
      expect(cluster.changeView(remover, joiner, false).kind).toBe('changed');
      cluster.runFor(1_000);
    }

    partition.mend();
    cluster.runFor(30_000);
    return cluster;
  }

  it('stays out and says so, although the later removal has missed its restart', () => {
    const cluster = removedTwice();

    for (const name of ['r1', 'r3']) expect(memberAt(cluster, name).presence.present).toBe(false);
    expect(cluster.store(joiner).status().problem).toMatch('this replica was removed');
  });

  it.each([
    ['is added again', add],
    ['adds itself', (cluster) => cluster.changeView(joiner, joiner, true)],
    ['restarts', restart],
  ])('returns with its writes when it %s', (_way, bringBack) => {
    const cluster = removedTwice();
    cluster.put(joiner, 'meanwhile', 1);

    bringBack(cluster);
    cluster.runFor(3_000);

    for (const name of cluster.names) expect(cluster.get(name, 'meanwhile').kind).toBe('found');
  });
});

it('a removal holds after an addition by a replica that had missed a restart', () => {
  const cluster = CausalStoreTestCluster.ready(3);
  cluster.changeView('r1', joiner, false);
  cluster.runFor(3_000);
  const withoutAdder = cluster.isolate('r3');
  restart(cluster);
  cluster.runFor(5_000);
  const withoutJoiner = cluster.isolate(joiner);
  cluster.runFor(10_000);
  expect(cluster.changeView('r3', joiner, true).kind).toBe('changed');
  withoutAdder.mend();
  cluster.runFor(15_000);

  expect(cluster.changeView('r1', joiner, false).kind).toBe('changed');
  withoutJoiner.mend();
  cluster.runFor(30_000);

  expect(memberAt(cluster, 'r1').presence.present).toBe(false);
});

it('a replica whose removal was lost with a disk stays a member when a copy of it starts', () => {
  const cluster = CausalStoreTestCluster.ready(2);
  cluster.changeView('r1', joiner, false);
  cluster.runFor(3_000);
  restartFrom(cluster, 'r1', undefined);
  cluster.runFor(20_000);
  expect(cluster.changeView(joiner, joiner, true).kind).toBe('unchanged');

  cluster.boot('copy', ['r1', 'copy']);
  restartFrom(cluster, 'copy', cluster.host(joiner).diskImage());
  cluster.runFor(30_000);

  expect(cluster.store('r1').view()).toHaveLength(3);
});

it('a removal holds at a replica that has met only an earlier process', () => {
  const cluster = CausalStoreTestCluster.ready(3);
  const withoutRemover = cluster.simulation.partition(['r1'], [joiner]);
  restart(cluster);
  cluster.runFor(10_000);
  const withoutJoiner = cluster.isolate(joiner);
  for (const present of [false, true]) {
    expect(cluster.changeView('r3', joiner, present).kind).toBe('changed');
    cluster.runFor(3_000);
  }

  expect(cluster.changeView('r1', joiner, false).kind).toBe('changed');
  withoutRemover.mend();
  withoutJoiner.mend();
  cluster.runFor(30_000);

  expect(memberAt(cluster, 'r1').presence.present).toBe(false);
});

it("a removal holds although a copy of the replica's disk had given up the address", () => {
  const cluster = CausalStoreTestCluster.ready(2);
  cluster.simulation.host('copy');
  const partition = cluster.simulation.partition([joiner], ['r1', 'copy']);
  cluster.runFor(100);
  cluster.boot('copy', ['r1', 'copy']);
  restartFrom(cluster, 'copy', cluster.host(joiner).diskImage());
  cluster.runFor(15_000);

  expect(cluster.changeView('r1', joiner, true).kind).toBe('changed');
  expect(cluster.changeView('r1', joiner, false).kind).toBe('changed');
  partition.mend();
  cluster.runFor(30_000);

  expect(memberAt(cluster, 'r1').presence.present).toBe(false);
});

it('two replicas that have removed each other say how to join again, and do', () => {
  const cluster = CausalStoreTestCluster.ready(2);
  const partition = cluster.isolate(joiner);
  cluster.changeView('r1', joiner, false);
  cluster.changeView(joiner, 'r1', false);
  partition.mend();
  add(cluster);
  cluster.runFor(10_000);
  expect(cluster.store(joiner).status().problem).toMatch(`has removed ${replicaAddressOf('r1')}`);

  cluster.changeView(joiner, 'r1', true);
  cluster.put(joiner, 'key', 1);
  cluster.runFor(10_000);

  expect(cluster.get('r1', 'key').kind).toBe('found');
});

it('a removed replica that is cut off removes nobody, and returns if it adds itself', () => {
  const cluster = CausalStoreTestCluster.ready(3);
  cluster.changeView('r1', joiner, false);
  cluster.runFor(1_000);
  const partition = cluster.isolate(joiner);
  cluster.runFor(15_000);

  expect(cluster.changeView(joiner, 'r3', false).kind).toBe('refused');
  expect(cluster.changeView(joiner, joiner, true).kind).toBe('changed');
  partition.mend();
  cluster.runFor(10_000);

  expect(cluster.store('r1').view()).toHaveLength(3);
});
