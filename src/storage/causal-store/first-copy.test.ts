import { expect, it } from 'vitest';
import { CausalStoreTestCluster } from './testing/cluster.ts';

/** Returns a cluster that has the key "cart" and `photos` large values. Those in `wiped` are down. */
function withWiped(size, wiped, photos = 0) {
  const cluster = CausalStoreTestCluster.ready(size, { store: { segmentBytes: 1024 * 1024 } });
  cluster.put('r1', 'cart', 1);
  for (let photo = 0; photo < photos; photo++) cluster.put('r1', `photo-${photo}`, 'x'.repeat(200_000));
  cluster.untilEqual();
  for (const name of wiped) {
    cluster.host(name).crash('power');
    cluster.host(name).replaceDisk(undefined);
  }
  return cluster;
}

const slowDown = (cluster, name, delayMs) => cluster.host(name).faults.inject({ kind: 'disk', delayMs });
const copying = { kind: 'refused', why: 'busy', cause: 'first-copy' };

it('a delete at a blank replica waits for the copy, and takes effect', () => {
  const cluster = withWiped(2, ['r2']);
  cluster.restart('r2');
  expect(cluster.store('r2').isReady).toBe(false);

  expect(cluster.delete('r2', 'cart').kind).toBe('deleted');
  expect(cluster.store('r2').isReady).toBe(true);
});

it('a member that starts late for the first time waits for the keys of the peer that accepts it', () => {
  const cluster = new CausalStoreTestCluster(2);
  cluster.host('r2').crash('power');
  cluster.until(() => cluster.isUp('r1'), 'r1 is up');
  cluster.put('r1', 'cart', 1);

  cluster.restart('r2');
  expect(cluster.delete('r2', 'cart').kind).toBe('deleted');
  expect(cluster.eventsOf('r2', 'rejoining')).toEqual([]);
});

it('a slow copy refuses requests after two seconds, and is fetched only once', () => {
  const cluster = withWiped(2, ['r2'], 20);
  cluster.restart('r2');
  slowDown(cluster, 'r2', 1_500);
  const startMs = cluster.nowMs;
  expect(cluster.get('r2', 'cart')).toEqual(copying);
  expect(cluster.nowMs - startMs).toBeCloseTo(2_000, -1);

  // On a slow network, the peer's old verdict still stands for a while after the installation.
  cluster.host('r2').faults.inject({ kind: 'network', peer: 'r1', delayMs: 550 });
  cluster.until(() => cluster.store('r2').isReady, 'the copy is installed', 120_000);
  expect(cluster.nowMs - startMs).toBeGreaterThan(10_000);
  expect(cluster.get('r2', 'cart').kind).toBe('found');
  cluster.runFor(30_000);
  expect(cluster.events.filter(({ type }) => type === 'rejoining')).toHaveLength(1);
});

it('a replica that crashed during its copy is still blank', () => {
  const cluster = withWiped(2, ['r2']);
  slowDown(cluster, 'r1', 500);
  cluster.restart('r2');
  cluster.runFor(200);
  cluster.host('r2').crash('process');
  cluster.restart('r2');
  expect(cluster.store('r2').isReady).toBe(false);
});

it('two blank replicas that accept each other still wait for the copy of the third', () => {
  const cluster = withWiped(3, ['r2', 'r3']);
  slowDown(cluster, 'r1', 600);
  cluster.restart('r2');
  cluster.restart('r3');
  cluster.runFor(300);
  expect(cluster.get('r2', 'cart').kind).toBe('found');
});

it('a blank replica that is cut off serves requests after a second', () => {
  const cluster = withWiped(2, ['r2']);
  cluster.isolate('r2');
  cluster.restart('r2');
  const startMs = cluster.nowMs;
  expect(cluster.put('r2', 'note', 1).kind).toBe('created');
  expect(cluster.nowMs - startMs).toBeCloseTo(1_000, -2);
});

it('a replica that has met its peers is ready at once after a restart', () => {
  const cluster = CausalStoreTestCluster.ready(2);
  cluster.isolate('r2');
  cluster.host('r2').crash('process');
  cluster.restart('r2');
  expect(cluster.store('r2').isReady).toBe(true);
});

it('a replica that is removed before its first copy serves the keys that it has', () => {
  const cluster = withWiped(2, ['r2']);
  const partition = cluster.isolate('r2');
  cluster.restart('r2');
  expect(cluster.put('r2', 'note', 1).kind).toBe('created');
  partition.mend();
  const asksToJoin = ({ judgement }) => judgement === 'rejoin';
  cluster.until(() => cluster.eventsOf('r1', 'peer-judged').some(asksToJoin), 'r2 has to join');

  cluster.changeView('r1', 'r2', false);
  cluster.runFor(5_000);

  expect(cluster.store('r2').status().problem).toMatch('was removed');
  expect(cluster.get('r2', 'note').kind).toBe('found');
});

it('a replica that removes its only peer before its first copy serves the keys that it has', () => {
  const cluster = withWiped(2, ['r2']);
  const judged = cluster.eventsOf('r2', 'peer-judged').length;
  cluster.restart('r2');
  cluster.until(() => cluster.eventsOf('r2', 'peer-judged').length > judged, 'r1 has greeted r2');
  const partition = cluster.isolate('r2');
  cluster.runFor(5_000);
  expect(cluster.put('r2', 'note', 1).kind).toBe('created');

  expect(cluster.changeView('r2', 'r1', false).kind).toBe('changed');
  partition.mend();
  cluster.runFor(20_000);

  expect(cluster.get('r2', 'note').kind).toBe('found');
});
