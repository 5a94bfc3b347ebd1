import { describe, expect, it } from 'vitest';
import { JournalReplay } from './core/replay.ts';
import { CausalReplicaCore } from './core/replica.ts';
import { CausalStoreTestCluster, replicaAddressOf } from './testing/cluster.ts';
import { testNodeIdFromHexDigit } from './testing/records.ts';

function production() {
  const cluster = CausalStoreTestCluster.ready(3);
  cluster.put('r1', 'price', 'real', '', 3);
  cluster.runFor(5_000);
  return cluster;
}

function startCopy(cluster, original, name, view) {
  const host = cluster.simulation.host(name);
  host.crash('power');
  host.replaceDisk(cluster.host(original).diskImage());
  host.restart();
  cluster.boot(name, view);
  cluster.until(() => cluster.isUp(name), `${name} is up`);
}

function expectProductionUnchanged(cluster) {
  for (const name of cluster.names) {
    expect(cluster.get(name, 'price').value).toBe('"real"');
    expect(cluster.store(name).view()).toEqual(cluster.names.map(replicaAddressOf));
  }
}

describe('a copy at a new address, with a view of none of its members,', () => {
  it('reports that it leaves them, and stays apart after a restart', () => {
    const cluster = production();
    startCopy(cluster, 'r2', 'copy', ['copy']);
    expect(cluster.store('copy').replica.contacts()).toEqual([]);
    expect(cluster.get('copy', 'price').value).toBe('"real"');

    cluster.put('copy', 'price', 'test');
    cluster.host('copy').crash('power');
    cluster.restart('copy');
    cluster.delete('copy', 'price');
    cluster.runFor(30_000);

    expectProductionUnchanged(cluster);
    expect(cluster.tombstonesOf('copy')).toBe(0);
    expect(cluster.eventsOf('copy', 'members-left')).toMatchObject([{ addresses: ['r1:8090', 'r3:8090'] }]);
  });

  it('stays apart if the original had been removed', () => {
    const cluster = production();
    cluster.changeView('r2', 'r2', false);
    startCopy(cluster, 'r2', 'copy', ['copy']);

    cluster.put('copy', 'price', 'test');
    cluster.runFor(30_000);

    expect(cluster.get('r1', 'price').value).toBe('"real"');
  });

  it('forms a store with the other copies in that view', () => {
    const cluster = production();
    const staging = ['s1', 's2'];
    startCopy(cluster, 'r1', 's1', staging);
    startCopy(cluster, 'r2', 's2', staging);

    cluster.put('s1', 'price', 'test');
    cluster.runFor(30_000);

    expectProductionUnchanged(cluster);
    expect(cluster.get('s2', 'price').value).toBe('"test"');
    for (const name of staging) expect(cluster.store(name).view()).toEqual(staging.map(replicaAddressOf));
  });
});

it.each([
  ['a member', 'r1', 'moved'],
  ['the moved replica', 'moved', 'r1'],
])('one addition at %s reunites a replica that has moved with a view of itself', (_, at, whom) => {
  const cluster = production();
  cluster.host('r2').crash('power');
  startCopy(cluster, 'r2', 'moved', ['moved']);
  cluster.put('moved', 'there', 1);
  cluster.put('r3', 'here', 1);
  cluster.delete('r1', 'price');
  cluster.runFor(20_000);

  expect(cluster.changeView(at, whom, true).kind).toBe('changed');
  cluster.runFor(10_000);

  for (const name of ['r1', 'r3', 'moved']) {
    expect(cluster.store(name).view().sort()).toEqual(['moved:8090', 'r1:8090', 'r3:8090']);
    expect(cluster.store(name).page('', undefined, 10).keys).toEqual(['here', 'there']);
  }
});

it('a copy whose view names one member joins all of them', () => {
  const cluster = production();

  startCopy(cluster, 'r2', 'copy', ['r1', 'copy']);
  cluster.runFor(10_000);

  expect(cluster.store('r3').view()).toHaveLength(4);
  expect(cluster.eventsOf('copy', 'members-left')).toEqual([]);
});

it('a replica that restarts at its address keeps its members, although its view names none', () => {
  const cluster = new CausalStoreTestCluster(0);
  cluster.boot('first', ['first']);
  cluster.boot('second', ['first', 'second']);
  cluster.runFor(5_000);

  cluster.host('first').crash('power');
  cluster.restart('first');

  expect(cluster.store('first').replica.contacts()).toEqual(['second:8090']);
});

it('a copy dials no member, whichever part of its first start a crash has left in the journal', () => {
  let ids = 0;
  function start(journal, address, initialMembers) {
    const recovered = new JournalReplay(0);
    for (const bytes of journal) recovered.entry(bytes);

    const newId = () => testNodeIdFromHexDigit((++ids).toString(16));
    const options = { group: 0, seed: 1, antiEntropyMs: 3_000, causalWaitMs: 50, newId };
    const replica = new CausalReplicaCore({ ...options, address, initialMembers }, recovered);
    const effects = replica.step({ type: 'start', nowMs: 0, wallMs: ids });
    return { replica, appended: effects.filter(({ type }) => type === 'append').map(({ bytes }) => bytes) };
  }
  const backup = start([], 'a:1', ['a:1', 'b:1', 'c:1']).appended;
  const { appended } = start(backup, 'copy:1', ['copy:1']);

  for (let kept = 0; kept <= appended.length; kept++) {
    const { replica } = start([...backup, ...appended.slice(0, kept)], 'copy:1', ['copy:1']);
    expect(replica.contacts()).toEqual([]);
  }
});
