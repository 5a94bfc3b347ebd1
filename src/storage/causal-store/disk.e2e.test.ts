import { describe, expect, it } from 'vitest';
import { calm } from '../../verification/simulator/index.ts';
import { journalLimits } from '../journal/index.ts';
import { limits } from './limits.ts';
import { CausalStoreTestCluster, causalTokenOf } from './testing/cluster.ts';

const journalBytesMin = 1024 * 1024;

/** Returns a single-replica store whose journal is compacted at a small size. */
function shortLived(): CausalStoreTestCluster {
  const store = { members: [], segmentBytes: 8 * 1024 * 1024, buffers: { journalBytesMin } };
  const cluster = new CausalStoreTestCluster(1, { store });
  cluster.until(() => cluster.isUp('r1'), 'it is up');
  return cluster;
}

/** Writes `keys` keys, each a third of the compaction threshold in size, and pauses after each. */
function writeKeys(cluster: CausalStoreTestCluster, keys: number, word: string): void {
  for (let key = 0; key < keys; key++) {
    cluster.put('r1', `k${key}`, word.padEnd(journalBytesMin / 3, 'x'));
    cluster.runFor(1_500);
  }
}

describe('a full disk', () => {
  it('a full disk refuses writes but serves reads, and recovers when space is freed', () => {
    const cluster = CausalStoreTestCluster.ready(3);
    cluster.put('r1', 'a', 1);
    cluster.untilEqual();
    cluster.host('r3').setDiskFull(true);
    const long = 'x'.repeat(20_000);
    cluster.until(() => {
      cluster.store('r3').put({ key: 'b', value: JSON.stringify(long), token: '' }, () => {});
      cluster.runFor(5);
      return cluster.put('r3', 'c', 1).kind === 'refused';
    }, 'it refuses');
    expect(cluster.put('r3', 'c', 1)).toEqual({ kind: 'refused', why: 'full' });
    expect(cluster.changeView('r3', 'r1', false)).toEqual({ kind: 'refused', why: 'full' });
    expect(cluster.get('r3', 'a')).toMatchObject({ kind: 'found' });
    const meanwhile = causalTokenOf(cluster.put('r1', 'd', 4));
    cluster.runFor(5_000);
    cluster.host('r3').setDiskFull(false);
    cluster.until(() => cluster.put('r3', 'c', 1).kind !== 'refused', 'it writes again', 10_000);
    cluster.until(() => cluster.get('r3', 'd', meanwhile).kind === 'found', 'it takes from peers again');
    cluster.untilEqual();
  });
});

describe('a journal', () => {
  it('a journal restores all writes after a process crash or a power loss', () => {
    const cluster = CausalStoreTestCluster.ready(1);
    for (const kind of ['process', 'power'] as const) {
      for (let index = 0; index < 20; index++) cluster.put('r1', `k${index}`, `${kind} ${index}`);
      cluster.delete('r1', 'k3');
      cluster.host('r1').crash(kind);
      cluster.restart('r1');
      expect(cluster.get('r1', 'k7')).toMatchObject({ value: `"${kind} 7"` });
      expect(cluster.get('r1', 'k3')).toMatchObject({ kind: 'absent' });
    }
  });

  it('a journal is compacted into a snapshot at the size threshold, and a restart loads the snapshot', () => {
    const cluster = shortLived();
    writeKeys(cluster, 5, 'first');
    expect(cluster.eventsOf('r1', 'snapshot')).toMatchObject([{ bytes: expect.any(Number) }]);
    const token = causalTokenOf(cluster.put('r1', 'behind', 'it'));
    cluster.host('r1').crash('power');
    cluster.restart('r1');
    expect(cluster.get('r1', 'behind', token)).toMatchObject({ value: '"it"' });
    expect(cluster.get('r1', 'k0')).toMatchObject({ value: expect.stringMatching(/^"first/) });
    expect(cluster.store('r1').page('', undefined, 10).keys).toEqual([
      'behind',
      'k0',
      'k1',
      'k2',
      'k3',
      'k4',
    ]);
  });

  it('a journal is compacted again at twice the size of its snapshot, even after a restart', () => {
    const cluster = shortLived();
    writeKeys(cluster, 20, 'first');
    const before = cluster.eventsOf('r1', 'snapshot');
    expect(before.at(-1)?.bytes).toBeGreaterThan(2 * journalBytesMin);
    cluster.host('r1').crash('power');
    cluster.restart('r1');
    writeKeys(cluster, 5, 'second');
    expect(cluster.eventsOf('r1', 'snapshot').length).toBe(before.length);
    writeKeys(cluster, 10, 'third');
    expect(cluster.eventsOf('r1', 'snapshot').length).toBe(before.length + 1);
  });

  it('a journal is compacted after many starts, although it is small', () => {
    const cluster = CausalStoreTestCluster.ready(1);
    for (let start = 0; start < journalLimits.fragmentedSegmentsMin; start++) {
      cluster.put('r1', `k${start}`, start);
      cluster.host('r1').crash('process');
      cluster.restart('r1');
    }
    cluster.runFor(5_000);

    expect(cluster.eventsOf('r1', 'snapshot')).toHaveLength(1);
    expect(cluster.get('r1', 'k0')).toMatchObject({ value: '0' });
  });

  it('a journal retries a failed compaction only after a delay', () => {
    const cluster = shortLived();
    cluster.host('r1').setDiskFull(true);
    writeKeys(cluster, 4, 'more');
    cluster.runFor(limits.shortenRetryMs - 5_000);
    expect(cluster.eventsOf('r1', 'journal-snapshot-failed').length).toBe(1);
    cluster.host('r1').setDiskFull(false);
    cluster.runFor(10_000);
    expect(cluster.eventsOf('r1', 'snapshot').length).toBe(1);
  });

  it('a journal keeps a delete made during compaction and collects its tombstone afterwards', () => {
    const store = { members: [], segmentBytes: 64 * 1024 * 1024, buffers: { journalBytesMin: 15_000_000 } };
    const profile = { ...calm, disk: { ...calm.disk, latencyMsMin: 80, latencyMsMax: 80 } };
    const cluster = new CausalStoreTestCluster(1, { store, profile });
    cluster.until(() => cluster.isUp('r1'), 'it is up');
    for (let key = 0; key < 200; key++) cluster.put('r1', `k${key}`, 'x'.repeat(80_000));
    cluster.runFor(1_200);
    expect(cluster.eventsOf('r1', 'snapshot')).toEqual([]);
    expect(cluster.delete('r1', 'k0').kind).toBe('deleted');
    cluster.until(() => cluster.eventsOf('r1', 'snapshot').length === 1, 'it is cut short', 60_000);
    cluster.until(() => cluster.tombstonesOf('r1') === 0, 'the delete is forgotten', 5_000);
    cluster.host('r1').crash('process');
    cluster.restart('r1');
    expect(cluster.get('r1', 'k0').kind).toBe('absent');
  });

  it('a journal is recovered from the peers after the disk is replaced', () => {
    const cluster = CausalStoreTestCluster.ready(3);
    const token = causalTokenOf(cluster.put('r1', 'a', 1, '', 3));
    cluster.host('r3').crash('power');
    cluster.host('r3').replaceDisk();
    cluster.restart('r3');
    cluster.until(() => cluster.get('r3', 'a', token).kind === 'found', 'it is back');
    cluster.untilEqual();
  });
});
