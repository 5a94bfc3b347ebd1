import { describe, expect, it } from 'vitest';
import { CausalStoreTestCluster, replicaAddressOf } from './testing/cluster.ts';

const hourMs = 3_600_000;
const removed = 'r2';

function restart(cluster, isBlank = false) {
  cluster.host(removed).crash('power');
  if (isBlank) cluster.host(removed).replaceDisk(undefined);
  cluster.restart(removed);
}

function isMemberAt(cluster, name) {
  return cluster.store(name).replica.ledger.state.members.has(replicaAddressOf(removed));
}

function remove(cluster) {
  expect(cluster.changeView('r1', removed, false).kind).toBe('changed');
}

/** The store's timestamps then stay an hour ahead of every clock. The removed replica has not seen them. */
function removeAfterClockWasAhead(cluster) {
  const partition = cluster.isolate(removed);
  cluster.host('r3').jumpClock(hourMs);
  cluster.put('r3', 'early', 1, '', 2);
  cluster.host('r3').jumpClock(-hourMs);
  remove(cluster);
  cluster.runFor(3_000);
  partition.mend();
}

function removeAndSetClockBack(cluster) {
  remove(cluster);
  cluster.host(removed).jumpClock(-hourMs);
}

describe.each([
  ['a clock was once ahead', removeAfterClockWasAhead],
  ['its clock is behind', removeAndSetClockBack],
])('a removed replica, if %s,', (_, prepare) => {
  it.each([
    ['its own disk', false],
    ['a blank disk', true],
  ])('stays out until it restarts on %s, and can be removed again', (_disk, isBlank) => {
    const cluster = CausalStoreTestCluster.ready(3);
    cluster.put('r1', 'key', 1);
    prepare(cluster);
    cluster.runFor(15_000);
    expect(isMemberAt(cluster, 'r1')).toBe(false);

    restart(cluster, isBlank);
    cluster.runFor(3_000);
    for (const name of cluster.names) expect(cluster.store(name).view()).toHaveLength(3);
    expect(cluster.get(removed, 'key').kind).toBe('found');

    remove(cluster);
    cluster.runFor(30_000);
    for (const name of ['r1', 'r3']) expect(isMemberAt(cluster, name)).toBe(false);
  });
});

it.each([
  ['an hour', hourMs],
  ['twenty years', 20 * 365 * 24 * hourMs],
])('a replica whose clock is %s ahead stays out if it is removed just after its start', (_, aheadMs) => {
  const cluster = CausalStoreTestCluster.ready(3);
  const judgedBefore = cluster.eventsOf('r1', 'peer-judged').length;
  cluster.host(removed).jumpClock(aheadMs);
  restart(cluster);
  cluster.until(() => cluster.eventsOf('r1', 'peer-judged').length > judgedBefore, 'r1 has met it');
  const { origin } = cluster.store(removed).replica.ledger.own;
  expect(cluster.store('r1').vector()[origin]).toBeUndefined();

  remove(cluster);
  cluster.runFor(30_000);

  for (const name of ['r1', 'r3']) expect(isMemberAt(cluster, name)).toBe(false);
});

it('a restarted replica returns, although it first meets another removed one', () => {
  const cluster = CausalStoreTestCluster.ready(3);
  cluster.host('r1').jumpClock(hourMs);
  cluster.host(removed).crash('power');
  cluster.changeView('r1', 'r3', false);
  cluster.runFor(3_000);
  remove(cluster);

  const partition = cluster.simulation.partition(['r1'], [removed]);
  cluster.restart(removed);
  cluster.runFor(1_000);
  partition.mend();
  cluster.runFor(15_000);

  expect(isMemberAt(cluster, 'r1')).toBe(true);
});

it.each([
  ['long after its start', (cluster) => cluster.runFor(5_000)],
  ['before its start has been recorded there', () => {}],
])('a replica that is removed %s stays out, although it hears of that from a new peer', (_, wait) => {
  const cluster = CausalStoreTestCluster.ready(3);
  const withoutReporter = cluster.simulation.partition([removed], ['r3']);
  restart(cluster);
  const { peers } = cluster.store(removed).replica.parts;
  const hasMetRemover = () => peers.get(replicaAddressOf('r1'))?.handshake.verdictReceived !== undefined;
  cluster.until(hasMetRemover, 'it has met r1');
  wait(cluster);

  cluster.simulation.partition([removed], ['r1']);
  remove(cluster);
  cluster.runFor(3_000);
  withoutReporter.mend();
  cluster.runFor(30_000);

  expect(cluster.store(removed).status().problem).toMatch('this replica was removed');
  for (const name of ['r1', 'r3']) expect(isMemberAt(cluster, name)).toBe(false);
});
