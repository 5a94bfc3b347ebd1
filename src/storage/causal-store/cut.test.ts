import { describe, expect, it } from 'vitest';
import { limits } from './limits.ts';
import { CausalStoreTestCluster, causalTokenOf, replicaAddressOf } from './testing/cluster.ts';

/** Runs until the replica hears from every peer again, and returns the time of each contact by address. */
function contactsOf(cluster: CausalStoreTestCluster, name: string): Map<string, number> {
  const contacts = new Map<string, number>();
  const { peers } = cluster.store(name).replica.parts;
  cluster.until(() => {
    for (const { address, connection } of peers) {
      if (connection.state === 'live' && !contacts.has(address)) contacts.set(address, cluster.nowMs);
    }
    return contacts.size === cluster.names.length - 1;
  }, 'contact');
  return contacts;
}

function cutFor(cluster: CausalStoreTestCluster, name: string, ms: number): void {
  const cut = cluster.isolate(name);
  cluster.runFor(ms);
  cut.mend();
}

describe('after a partition heals', () => {
  const seeds = Array.from({ length: 8 }, (_, index) => index + 1);

  it.each(seeds)('missed writes arrive between 2.5 s and 5 s after contact (seed %d)', (seed) => {
    const cluster = CausalStoreTestCluster.ready(3, { seed });
    const beganMs = cluster.nowMs;
    const cut = cluster.isolate('r3');
    cluster.runFor(1_500);
    const token = causalTokenOf(cluster.put('r1', 'a', seed));
    cluster.runFor(seed * 500);
    cut.mend();
    const contacts = contactsOf(cluster, 'r3');
    const { table } = cluster.store('r3').replica.ledger.state;
    cluster.until(() => table.get('a') !== undefined, 'it is there');
    const takenMs = cluster.nowMs;
    expect(takenMs - Math.min(...contacts.values())).toBeGreaterThanOrEqual(2_500);
    expect(takenMs - Math.min(...contacts.values())).toBeLessThanOrEqual(5_000);
    expect(cluster.get('r3', 'a', token)).toMatchObject({ value: String(seed) });
    cluster.runFor(5_000);
    const firsts = cluster
      .eventsOf('r3', 'exchange')
      .filter(({ atMs, isFirstAfterCut }) => atMs > beganMs && isFirstAfterCut === true);
    expect(firsts.map(({ peer }) => peer).sort()).toEqual(['r1', 'r2'].map(replicaAddressOf));
    for (const { atMs, peer } of firsts) {
      const sinceMs = atMs - (contacts.get(String(peer)) ?? 0);
      expect(sinceMs).toBeGreaterThanOrEqual(2_500);
      expect(sinceMs).toBeLessThanOrEqual(5_000);
    }
  });

  it('replication resumes at once after a partition of less than 750 ms', () => {
    const cluster = CausalStoreTestCluster.ready(3);
    const cut = cluster.isolate('r3');
    cluster.put('r1', 'a', 1);
    cluster.runFor(300);
    cut.mend();
    const { table } = cluster.store('r3').replica.ledger.state;
    cluster.until(() => table.get('a') !== undefined, 'it is there', 1_000);
    expect(cluster.eventsOf('r3', 'cut')).toEqual([]);
  });

  it('a paused replica waits for the same healing delay as a partitioned one', () => {
    const cluster = CausalStoreTestCluster.ready(3);
    cluster.host('r3').pause();
    cluster.runFor(1_200);
    cluster.put('r1', 'a', 1);
    cluster.host('r3').resume();
    const resumedMs = cluster.nowMs;
    const { table } = cluster.store('r3').replica.ledger.state;
    cluster.until(() => table.get('a') !== undefined, 'it is there');
    expect(cluster.nowMs - resumedMs).toBeGreaterThanOrEqual(2_500);
    expect(cluster.nowMs - resumedMs).toBeLessThanOrEqual(5_100);
  });

  it('both sides of a partition serve reads and writes whose token is covered', () => {
    const cluster = CausalStoreTestCluster.ready(3);
    const token = causalTokenOf(cluster.put('r1', 'a', 1));
    cluster.untilEqual();
    cluster.isolate('r3');
    cluster.runFor(1_000);
    const mine = cluster.put('r3', 'b', 2, token);
    expect(mine).toMatchObject({ kind: 'created' });
    expect(cluster.get('r3', 'b', causalTokenOf(mine))).toMatchObject({ kind: 'found' });
    expect(cluster.put('r1', 'b', 3, token)).toMatchObject({ kind: 'created' });
  });
});

describe('the view', () => {
  it('the view drops a crashed replica within 6 s without revoking its membership', () => {
    for (const kind of ['process', 'power'] as const) {
      const cluster = CausalStoreTestCluster.ready(3);
      cluster.runFor(2_000);
      cluster.host('r3').crash(kind);
      const living = ['r1', 'r2'].map(replicaAddressOf);
      cluster.until(() => cluster.store('r1').view().length === 2, 'r3 is out of the view', 6_000);
      expect(cluster.store('r1').view()).toEqual(living);
      expect(cluster.store('r1').members).toBe(3);
    }
  });

  it('the view includes a new or restarted replica within 3 s', () => {
    const cluster = CausalStoreTestCluster.ready(3);
    cluster.boot('r4', [...cluster.names, 'r4']);
    const allReplicas = [...cluster.names, 'r4'].map(replicaAddressOf);
    cluster.until(
      () => cluster.store('r1').view().includes(replicaAddressOf('r4')),
      'r4 is in the view',
      3_000,
    );
    cluster.until(
      () => cluster.isUp('r4') && cluster.store('r4').view().length === 4,
      'r4 sees all',
      3_000,
    );
    expect(cluster.store('r4').view()).toEqual(allReplicas);
    cluster.host('r2').crash('process');
    cluster.until(() => !cluster.store('r1').view().includes(replicaAddressOf('r2')), 'r2 is out', 6_000);
    cluster.restart('r2');
    cluster.until(() => cluster.store('r1').view().includes(replicaAddressOf('r2')), 'r2 is back', 3_000);
  });

  it('the view includes listed members that were never seen until the startup grace period ends', () => {
    const cluster = new CausalStoreTestCluster(0);
    cluster.boot('r1', ['r1', 'r2']);
    cluster.until(() => cluster.isUp('r1'), 'it is up');
    expect(cluster.store('r1').view()).toEqual(['r1', 'r2'].map(replicaAddressOf));
    cluster.runFor(limits.graceMs + 100);
    expect(cluster.store('r1').view()).toEqual([replicaAddressOf('r1')]);
  });

  it('the view excludes a replica removed by a peer that had no direct contact since its restart', () => {
    const cluster = CausalStoreTestCluster.ready(3);
    const cut = cluster.simulation.partition(['r1'], ['r2']);
    cluster.runFor(3_000);
    cluster.host('r1').crash('process');
    cluster.restart('r1');
    const written = causalTokenOf(cluster.put('r1', 'a', 1));
    cluster.until(() => cluster.get('r2', 'a', written).kind === 'found', 'r2 hears of it through r3');
    expect(cluster.changeView('r2', 'r1', false)).toEqual({ kind: 'changed' });
    cut.mend();
    cluster.runFor(20_000);
    for (const name of ['r2', 'r3']) {
      expect(cluster.store(name).view()).toEqual(['r2', 'r3'].map(replicaAddressOf));
    }
  });

  it('the view includes a replica that was down while all others lost their disks and rejoined', () => {
    const cluster = CausalStoreTestCluster.ready(3);
    const early = causalTokenOf(cluster.put('r3', 'early', 1, '', 3));
    cluster.host('r3').crash('process');
    for (const name of ['r2', 'r1']) {
      cluster.runFor(3_000);
      cluster.host(name).crash('power');
      cluster.host(name).replaceDisk();
      cluster.restart(name);
      cluster.until(() => cluster.eventsOf(name, 'snapshot-taken').length > 0, `${name} is in again`);
    }
    const late = causalTokenOf(cluster.put('r1', 'late', 1));
    cluster.restart('r3');
    const only = causalTokenOf(cluster.put('r3', 'only', 1));
    cluster.until(() => cluster.get('r3', 'late', late).kind === 'found', 'r3 is in again', 5_000);
    cluster.until(() => cluster.get('r1', 'only', only).kind === 'found', 'what r3 wrote alone is there');
    expect(cluster.get('r1', 'early', early).kind).toBe('found');
    cluster.untilEqual();
    expect(cluster.store('r3').view()).toEqual(['r1', 'r2', 'r3'].map(replicaAddressOf));
  });

  it('the view includes a joiner that first contacted a removed replica', () => {
    const cluster = CausalStoreTestCluster.ready(3, { seed: 2 });
    cluster.runFor(2_000);
    cluster.changeView('r2', 'r1', false);
    cluster.until(() => cluster.eventsOf('r1', 'fenced').length > 0, 'r1 is told');
    const written = causalTokenOf(cluster.put('r2', 'a', 1));
    cluster.boot('r4', ['r1', 'r2', 'r3', 'r4']);
    cluster.until(() => cluster.isUp('r4'), 'r4 is up');
    cluster.until(() => cluster.get('r4', 'a', written).kind === 'found', 'r4 has what the members have');
    expect(cluster.store('r3').view()).toEqual(['r2', 'r3', 'r4'].map(replicaAddressOf));
  });

  it('the view excludes a replica that an operator removed until it is added again', () => {
    const cluster = CausalStoreTestCluster.ready(3);
    expect(cluster.changeView('r1', 'r3', false)).toEqual({ kind: 'changed' });
    expect(cluster.changeView('r1', 'r3', false)).toEqual({ kind: 'unchanged' });
    cluster.until(() => cluster.eventsOf('r3', 'fenced').length > 0, 'r3 is told');
    const written = cluster.put('r3', 'a', 1);
    cluster.runFor(30_000);
    expect(cluster.store('r2').view()).toEqual(['r1', 'r2'].map(replicaAddressOf));
    // Each peer tells the removed replica on every connection that it is fenced, so the `fenced` event is
    // rate-limited.
    expect(cluster.eventsOf('r3', 'fenced').length).toBe(2);
    expect(cluster.get('r2', 'a', causalTokenOf(written))).toEqual({ kind: 'uncovered' });
    expect(cluster.changeView('r2', 'r3', true)).toEqual({ kind: 'changed' });
    cluster.until(
      () => cluster.get('r2', 'a', causalTokenOf(written)).kind === 'found',
      'its write is back',
    );
    expect(cluster.store('r1').view()).toEqual(['r1', 'r2', 'r3'].map(replicaAddressOf));
  });
});

it('replicas converge after a partition', () => {
  const cluster = CausalStoreTestCluster.ready(3);
  cutFor(cluster, 'r2', 3_000);
  cluster.put('r2', 'a', 1);
  cluster.untilEqual();
  expect(new Set(cluster.names.map((name) => cluster.get(name, 'a').kind))).toEqual(new Set(['found']));
});

it('keeps a tombstone until all members know of the removal of a replica with an older write', () => {
  const cluster = CausalStoreTestCluster.ready(3, { seed: 2 });
  cluster.put('r1', 'k', 'old');
  cluster.untilEqual();
  const alone = cluster.isolate('r3');
  cluster.runFor(3_000);
  cluster.put('r3', 'k', 'only there');
  cluster.runFor(2_000);
  cluster.delete('r1', 'k');
  cluster.runFor(8_000);
  alone.mend();
  // r2 accepts r3's write, which loses to a conflicting write. r1 never sees r3's write, and removes r3.
  const cut = cluster.simulation.partition(['r1'], ['r2', 'r3']);
  cluster.runFor(10_000);
  expect(cluster.changeView('r1', 'r3', false)).toEqual({ kind: 'changed' });
  cluster.runFor(2_000);
  expect(cluster.tombstonesOf('r1')).toBe(1);
  cut.mend();
  cluster.untilEqual(['r1', 'r2']);
  for (const name of ['r1', 'r2']) expect(cluster.get(name, 'k').kind).toBe('absent');
  cluster.until(() => cluster.tombstonesOf('r1') + cluster.tombstonesOf('r2') === 0, 'it is forgotten');
});

it('a member that stays cut off is reported every minute, with the number of tombstones it holds up', () => {
  const cluster = CausalStoreTestCluster.ready(2);
  const warnings = () => cluster.eventsOf('r1', 'collection-held');
  const cut = cluster.isolate('r2');
  for (const key of ['a', 'b']) {
    cluster.put('r1', key, 1);
    cluster.delete('r1', key);
  }

  cluster.runFor(limits.absenceWarnMs);
  expect(warnings()).toEqual([]);

  cluster.runFor(limits.warnEveryMs + 10_000);
  const warning = { by: replicaAddressOf('r2'), tombstones: 2 };
  expect(warnings()).toMatchObject([warning, warning]);

  cut.mend();
  cluster.runFor(2 * limits.warnEveryMs);
  expect(warnings()).toHaveLength(2);
});
