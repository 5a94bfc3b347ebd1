import { describe, expect, it } from 'vitest';
import { CausalStoreTestCluster, replicaAddressOf } from './testing/cluster.ts';
import { fillDisk, readReleasedDisks } from './testing/released-disks.ts';

// 0.9.0 wrote these disks. Never rewrite them. r2 was removed, took writes, and was added again after a
// delete had been collected, so every member has merged and has a mark. Five addresses are removed:
const removals = [
  ['ran', 'names an incarnation'],
  ['joining', 'names a node'],
  ['added', 'names nothing'],
  ['listed', 'names nothing, of an address known only from the initial list'],
  ['moved', 'is a move to port 8091'],
];
const disks = await readReleasedDisks('0.9.0');
const values = { contested: '"second"', kept: '"first"', merged: '"outside"' };
const tokenBeforeMerge = 'AQEAAVcZpM2FSMmdCg';
const view = ['r1:8090', 'r2:8090', 'moved:8091'];

function start(cluster, name) {
  fillDisk(cluster, name, disks[name] ?? new Map());
  cluster.boot(name, ['r1', 'r2']);
  cluster.until(() => cluster.isUp(name), `${name} is up`);
}

function membersAt(cluster, name) {
  const { members } = cluster.store(name).replica.ledger.state;
  return members.present().map(({ address }) => address);
}

function valuesAt(cluster, name) {
  const { keys } = cluster.store(name).page('', undefined, 100);
  return Object.fromEntries(keys.map((key) => [key, cluster.get(name, key, tokenBeforeMerge).value]));
}

function startMembers() {
  const cluster = new CausalStoreTestCluster(0);
  for (const name of ['r1', 'r2']) start(cluster, name);
  cluster.runFor(3_000);
  return cluster;
}

it.each(['r1', 'r2'])('opens the journal that 0.9.0 wrote at %s, with its values and members', (name) => {
  const cluster = new CausalStoreTestCluster(0);
  start(cluster, name);

  expect(valuesAt(cluster, name)).toEqual(values);
  expect(membersAt(cluster, name)).toEqual(view);
});

it('continues the store of 0.9.0, and collects a delete without waiting for a removed address', () => {
  const cluster = startMembers();
  cluster.setPort('moved', 8091);
  start(cluster, 'moved');
  cluster.runFor(3_000);

  expect(cluster.put('moved', 'new', 1, tokenBeforeMerge, 3)).toMatchObject({ isReplicated: true });
  expect(cluster.delete('r1', 'new').kind).toBe('deleted');
  cluster.runFor(10_000);

  for (const name of ['r1', 'r2', 'moved']) {
    expect(cluster.store(name).view()).toEqual(view);
    expect(valuesAt(cluster, name)).toEqual(values);
    expect(cluster.tombstonesOf(name)).toBe(0);
  }
});

describe.each(removals)('the removal of %s, which %s', (name) => {
  const address = replicaAddressOf(name);
  const isMove = name === 'moved';

  it(isMove ? 'leaves the address to be dialled' : 'ends the dialling of the address', () => {
    const cluster = new CausalStoreTestCluster(0);
    fillDisk(cluster, 'r1', disks.r1);
    cluster.boot('r1', ['r1', name]);
    cluster.runFor(1_000);

    expect(cluster.store('r1').replica.contacts().includes(address)).toBe(isMove);
  });

  it('ends when a replica starts there, which brings its own writes', () => {
    const cluster = startMembers();
    expect(membersAt(cluster, 'r1')).not.toContain(address);

    start(cluster, name);
    cluster.runFor(10_000);

    const expected = name === 'ran' ? { ...values, unsent: '"removed"' } : values;
    for (const each of ['r1', 'r2', name]) {
      expect(cluster.store(each).view()).toContain(address);
      expect(valuesAt(cluster, each)).toEqual(expected);
    }
  });
});
