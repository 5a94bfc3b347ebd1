import { expect, it } from 'vitest';
import { CausalStoreTestCluster, replicaAddressOf } from './testing/cluster.ts';
import { fillDisk, readReleasedDisks } from './testing/released-disks.ts';

// 0.10.0 wrote these disks, of a store named `carts`. Never rewrite them. r2 was removed, took a write, and
// was added again after a delete had been collected. `moved` went to port 8091. Three addresses are removed:
// `ran` took a write afterwards, `listed` was only an initial member, and `added` never started.
const disks = await readReleasedDisks('0.10.0');
const removed = ['ran', 'listed', 'added'];
const members = ['r1', 'r2', 'moved'];
const view = ['r1:8090', 'moved:8091', 'r2:8090'];
const values = { contested: '"second"', kept: '"first"', merged: '"outside"' };
const tokenBeforeMerge = 'AQEAAfdKxtDI6dNeBg';

function start(cluster, name) {
  fillDisk(cluster, name, disks[name] ?? new Map());
  cluster.boot(name, ['r1', 'r2']);
  cluster.until(() => cluster.isUp(name), `${name} is up`);
}

function startStore(names) {
  const cluster = new CausalStoreTestCluster(0, { store: { name: 'carts' } });
  cluster.setPort('moved', 8091);
  for (const name of names) start(cluster, name);
  cluster.runFor(3_000);
  return cluster;
}

function valuesAt(cluster, name) {
  const { keys } = cluster.store(name).page('', undefined, 100);
  return Object.fromEntries(keys.map((key) => [key, cluster.get(name, key, tokenBeforeMerge).value]));
}

it.each(members)('opens the journal that 0.10.0 wrote at %s, with its values and removals', (name) => {
  const cluster = startStore([name]);
  const stored = cluster.store(name).replica.ledger.state.members;

  expect(valuesAt(cluster, name)).toEqual(values);
  expect(stored.present().map(({ address }) => address)).toEqual(view);
  for (const each of removed) expect(stored.isRemovedByOperator(replicaAddressOf(each))).toBe(true);
});

it('continues the store of 0.10.0, and collects a delete without waiting for a removed address', () => {
  const cluster = startStore(members);

  expect(cluster.put('moved', 'new', 1, tokenBeforeMerge, 3)).toMatchObject({ isReplicated: true });
  expect(cluster.delete('r1', 'new').kind).toBe('deleted');
  cluster.runFor(10_000);

  for (const name of members) {
    expect(cluster.store(name).view()).toEqual(view);
    expect(valuesAt(cluster, name)).toEqual(values);
    expect(cluster.tombstonesOf(name)).toBe(0);
  }
});

it.each(removed)('ends the removal of %s when a replica starts there, with its own writes', (name) => {
  const cluster = startStore(members);

  start(cluster, name);
  cluster.runFor(10_000);

  const expected = name === 'ran' ? { ...values, unsent: '"removed"' } : values;
  for (const each of [...members, name]) {
    expect(cluster.store(each).view()).toContain(replicaAddressOf(name));
    expect(valuesAt(cluster, each)).toEqual(expected);
  }
});
