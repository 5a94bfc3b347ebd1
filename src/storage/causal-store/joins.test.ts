import { describe, expect, it } from 'vitest';
import { CausalStoreTestCluster, causalTokenOf, replicaAddressOf, replicaPort } from './testing/cluster.ts';

/** Partitions machines, some of which may have no replica yet. */
function split(cluster, here, there) {
  for (const name of there) cluster.host(name);
  return cluster.simulation.partition(here, there);
}

function deleteAndCollect(cluster, name, key) {
  cluster.delete(name, key);
  cluster.until(() => cluster.tombstonesOf(name) === 0, 'the tombstone is collected', 60_000);
}

/** Starts a replica with an empty disk, and waits until it is ready. */
function startNew(cluster, name, view) {
  cluster.boot(name, view);
  cluster.runFor(3_000);
  expect(cluster.store(name).isReady).toBe(true);
}

function membersAt(cluster, name) {
  const { members } = cluster.store(name).replica.ledger.state;
  return members.present().map(({ address }) => address);
}

function expectOneStore(cluster, names, keys) {
  cluster.runFor(20_000);
  for (const name of names) {
    expect(membersAt(cluster, name).sort()).toEqual(names.map(replicaAddressOf));
    expect(cluster.store(name).page('', undefined, 100).keys).toEqual(keys);
    expect(cluster.store(name).status().problem).toBeUndefined();
  }
}

describe.each([1, 2, 3])('with seed %i', (seed) => {
  it('keeps the write of a newcomer that was cut off while the members collected a delete', () => {
    const cluster = CausalStoreTestCluster.ready(2, { seed });
    cluster.put('r1', 'deleted', 1);
    const partition = split(cluster, ['r1', 'r2'], ['r3']);
    startNew(cluster, 'r3', ['r1', 'r2', 'r3']);
    const token = causalTokenOf(cluster.put('r3', 'new', 1));
    deleteAndCollect(cluster, 'r1', 'deleted');

    partition.mend();

    expectOneStore(cluster, ['r1', 'r2', 'r3'], ['new']);
    expect(cluster.get('r1', 'new', token).kind).toBe('found');
  });

  it('drops a value everywhere that outlived a delete on one side, and lost to it on the other', () => {
    const cluster = CausalStoreTestCluster.ready(2, { seed });
    cluster.put('r1', 'key', 1, '', 2);
    const joins = [split(cluster, ['r1'], ['r3']), split(cluster, ['r2'], ['r4'])];
    const cuts = [split(cluster, ['r1'], ['r4']), split(cluster, ['r2'], ['r3'])];
    cluster.boot('r3', ['r1', 'r3', 'r4']);
    startNew(cluster, 'r4', ['r2', 'r3', 'r4']);
    cluster.put('r3', 'key', 2, '', 2);
    cluster.runFor(1_000);
    // Both members get the tombstone, and only r1 collects it.
    cluster.delete('r1', 'key');
    cluster.runFor(20);
    cuts.push(split(cluster, ['r1'], ['r2']), split(cluster, ['r3'], ['r4']));
    cluster.changeView('r1', 'r2', false);
    cluster.until(() => cluster.tombstonesOf('r1') === 0, 'the tombstone is collected', 60_000);

    for (const partition of joins) partition.mend();
    cluster.runFor(20_000);
    expect(['r1', 'r2'].map((name) => cluster.get(name, 'key').kind)).toEqual(['found', 'absent']);

    for (const partition of cuts) partition.mend();
    cluster.changeView('r1', 'r2', true);
    expectOneStore(cluster, ['r1', 'r2', 'r3', 'r4'], []);
  });

  it('brings no deleted key back through a newcomer that has copied a removed replica', () => {
    const cluster = CausalStoreTestCluster.ready(2, { seed });
    cluster.put('r1', 'deleted', 1, '', 2);
    const partition = split(cluster, ['r1'], ['r2', 'r3']);
    cluster.changeView('r1', 'r2', false);
    deleteAndCollect(cluster, 'r1', 'deleted');
    startNew(cluster, 'r3', ['r1', 'r2', 'r3']);
    expect(cluster.get('r3', 'deleted').kind).toBe('found');
    cluster.put('r2', 'kept', 1);

    partition.mend();
    cluster.changeView('r1', 'r2', true);

    expectOneStore(cluster, ['r1', 'r2', 'r3'], ['kept']);
  });

  it('merges the members with newcomers that have formed a store of their own', () => {
    const cluster = CausalStoreTestCluster.ready(2, { seed });
    const partition = split(cluster, ['r1', 'r2'], ['r3', 'r4']);
    startNew(cluster, 'r3', ['r1', 'r3', 'r4']);
    startNew(cluster, 'r4', ['r3', 'r4']);
    for (const name of ['r1', 'r2', 'r3', 'r4']) cluster.put(name, name, 1);

    partition.mend();

    expectOneStore(cluster, ['r1', 'r2', 'r3', 'r4'], ['r1', 'r2', 'r3', 'r4']);
  });

  it('keeps a removal that a member acknowledged while the others took in a newcomer', () => {
    const cluster = CausalStoreTestCluster.ready(3, { seed });
    cluster.host('r3').crash('power');
    const partition = split(cluster, ['r1'], ['r2', 'r4']);
    expect(cluster.changeView('r1', 'r3', false).kind).toBe('changed');
    startNew(cluster, 'r4', ['r2', 'r3', 'r4']);
    cluster.host('r2').crash('power');
    cluster.host('r2').replaceDisk(undefined);
    cluster.restart('r2');
    cluster.runFor(5_000);

    partition.mend();

    expectOneStore(cluster, ['r1', 'r2', 'r4'], []);
  });
});

describe('a removed replica', () => {
  function withRemovedThird() {
    const cluster = CausalStoreTestCluster.ready(3);
    cluster.changeView('r1', 'r3', false);
    cluster.until(() => cluster.eventsOf('r3', 'fenced').length > 0, 'r3 knows of its removal');
    cluster.runFor(5_000);
    return cluster;
  }

  it('refuses to remove a member', () => {
    const result = withRemovedThird().changeView('r3', 'r1', false);

    expect(result).toEqual({ kind: 'refused', why: 'busy', cause: 'outsider' });
  });

  it.each(['r1', 'r3'])('returns with its writes when it is added at %s', (at) => {
    const cluster = withRemovedThird();
    cluster.put('r3', 'kept', 1);

    expect(cluster.changeView(at, 'r3', true).kind).toBe('changed');

    expectOneStore(cluster, cluster.names, ['kept']);
  });
});

it('joins replicas that have removed each other, once each has added the other', () => {
  const cluster = CausalStoreTestCluster.ready(2);
  const partition = cluster.isolate('r2');
  cluster.changeView('r1', 'r2', false);
  cluster.changeView('r2', 'r1', false);
  for (const name of cluster.names) cluster.put(name, name, 1);
  partition.mend();

  cluster.changeView('r1', 'r2', true);
  cluster.changeView('r2', 'r1', true);

  expectOneStore(cluster, cluster.names, cluster.names);
});

it('applies a delete only after the value that it deleted, even without a token', () => {
  const cluster = CausalStoreTestCluster.ready(3);
  cluster.simulation.partition(['r2'], ['r3']);
  cluster.runFor(1_000);
  cluster.put('r3', 'key', 1, '', 2);
  const [replaced] = cluster.store('r1').replica.ledger.state.table.writes();
  let hadSeen = false;
  cluster.onApplying = (name, { kind, value }) => {
    const isDelete = name === 'r2' && kind === 'write' && value === undefined;
    if (isDelete) hadSeen = cluster.store('r2').replica.ledger.state.covers(replaced);
  };

  cluster.delete('r1', 'key');
  cluster.runFor(5_000);

  expect(hadSeen).toBe(true);
});

describe('a replica that was added again while a member was down', () => {
  function withStaleSecond(meanwhile = () => {}) {
    const cluster = CausalStoreTestCluster.ready(3);
    cluster.changeView('r1', 'r3', false);
    cluster.runFor(5_000);
    cluster.host('r2').crash('power');
    cluster.changeView('r1', 'r3', true);
    cluster.runFor(10_000);

    const partition = cluster.isolate('r1');
    meanwhile(cluster);
    cluster.restart('r2');
    cluster.runFor(10_000);
    return { cluster, partition };
  }

  it('is accepted by that member, although nobody else can tell it', () => {
    expect(withStaleSecond().cluster.store('r2').view()).toContain(replicaAddressOf('r3'));
  });

  it('stays out after a second removal that neither of them had heard of', () => {
    const { cluster, partition } = withStaleSecond((each) => each.changeView('r1', 'r3', false));

    partition.mend();
    cluster.runFor(20_000);

    for (const name of ['r1', 'r2']) expect(membersAt(cluster, name)).not.toContain(replicaAddressOf('r3'));
  });
});

it('makes the last replica a member again when it restarts after its removal', () => {
  const cluster = CausalStoreTestCluster.ready(1);
  cluster.changeView('r1', 'r1', false);

  cluster.host('r1').crash('power');
  cluster.restart('r1');

  expectOneStore(cluster, ['r1'], []);
});

it('makes a replica a member at an address to which it moves back, although no peer can admit it', () => {
  const cluster = CausalStoreTestCluster.ready(1);
  cluster.moveTo(replicaPort + 1);
  cluster.put('r1', 'deleted', 1);

  cluster.moveTo(replicaPort);
  cluster.delete('r1', 'deleted');

  expectOneStore(cluster, ['r1'], []);
  expect(cluster.tombstonesOf('r1')).toBe(0);
});

it('ends a removal by a restart while the only other member is gone', () => {
  const cluster = CausalStoreTestCluster.ready(2);
  cluster.host('r2').crash('power');
  cluster.changeView('r1', 'r1', false);

  cluster.host('r1').crash('power');
  cluster.restart('r1');
  cluster.changeView('r1', 'r2', false);

  expectOneStore(cluster, ['r1'], []);
});

it('collects a delete that was the last record before a restart', () => {
  const cluster = CausalStoreTestCluster.ready(2);
  cluster.put('r1', 'key', 1);
  const partition = cluster.isolate('r1');
  cluster.delete('r1', 'key');
  const { origin } = cluster.store('r1').replica.ledger.own;
  const openings = [];
  cluster.onApplying = (name, record) =>
    name === 'r1' && record.kind === 'opening' && openings.push(record);

  cluster.host('r1').crash('power');
  cluster.restart('r1');
  partition.mend();
  cluster.runFor(20_000);

  expect(openings[0].dependencies.map((dot) => dot.origin)).toContain(origin);
  expect(cluster.names.map((name) => cluster.tombstonesOf(name))).toEqual([0, 0]);
});
