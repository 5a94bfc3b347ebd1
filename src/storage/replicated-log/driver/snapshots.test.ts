import { describe, expect, it, vi } from 'vitest';
import { MalformedBytes } from '../../../foundation/std/index.ts';
import { journalLimits } from '../../journal/index.ts';
import { RaftTestCluster } from '../testing/cluster.ts';
import { ListStateMachine } from '../testing/list-machine.ts';

/** Returns a cluster whose leader has compacted its log once, and has applied more entries since. */
function compactedCluster() {
  const buffers = { journalBytesMin: 2_000, trailingEntriesMax: 0 };
  const cluster = RaftTestCluster.ready(3, { log: { buffers } });
  cluster.propose('n3', 'x'.repeat(10_000));
  cluster.until(() => cluster.eventsOf('n3', 'snapshot').length > 0, 'n3 has a snapshot');
  cluster.propose('n3', 'later');
  return cluster;
}

function replaceDisk(cluster, name) {
  cluster.crash(name);
  cluster.host(name).replaceDisk(undefined);
  cluster.restart(name);
  cluster.until(() => cluster.texts(name).length === 2, `${name} has both texts`);
}

it('a leader sends its stored snapshot, and does not serialize its state again', () => {
  const cluster = compactedCluster();
  const serialize = vi.spyOn(cluster.log('n3').replica.applied, 'snapshot');

  replaceDisk(cluster, 'n1');
  expect(cluster.texts('n1')).toEqual(cluster.texts('n3'));
  expect(cluster.log('n1').replica.state.log.base.index).toBeGreaterThan(0);
  expect(serialize).not.toHaveBeenCalled();
});

it('a leader whose stored snapshot is damaged reports that, and sends and stores its current state', () => {
  const cluster = compactedCluster();
  const [{ position }] = cluster.eventsOf('n3', 'snapshot');
  const path = `/data/log/${String(position).padStart(16, '0')}.snapshot`;
  cluster.host('n3').disk.open(path, { create: false }, ({ value: file }) => {
    file.write(5_000, Buffer.from('rot'), () => {});
  });
  cluster.simulation.runFor(100);

  replaceDisk(cluster, 'n1');
  expect(cluster.texts('n1')).toEqual(cluster.texts('n3'));
  expect(cluster.eventsOf('n3', 'snapshot-failed')).toMatchObject([
    { message: expect.stringContaining('cannot be read') },
  ]);

  cluster.until(() => cluster.eventsOf('n3', 'snapshot').length === 2, 'n3 has a new snapshot');
  cluster.restart('n3');
  cluster.until(() => cluster.texts('n3').length === 2, 'n3 has both texts');
  expect(cluster.eventsOf('n3', 'doubt')).toEqual([]);
});

it('many restarts compact the log, although it is small', () => {
  const cluster = RaftTestCluster.ready(1);
  for (let start = 0; start < journalLimits.fragmentedSegmentsMin; start++) {
    cluster.propose('n1', `${start}`);
    cluster.restart('n1');
    cluster.leader();
  }
  cluster.simulation.runFor(1_000);

  cluster.restart('n1');
  cluster.problem('n1');
  expect(cluster.texts('n1')).toHaveLength(journalLimits.fragmentedSegmentsMin);
});

describe.each([
  ['on disk', '/data'],
  ['in memory', undefined],
])('a log %s whose state a snapshot would change', (_where, folder) => {
  const problem = 'The list is unstorable.';
  const large = 'x'.repeat(10_000);

  /** Returns a cluster that has compacted its log once, before its state became unstorable. */
  function unstorableCluster() {
    const buffers = { journalBytesMin: 2_000, trailingEntriesMax: 0, uncompactedBytesMax: 45_000 };
    const cluster = RaftTestCluster.ready(3, { log: { folder, buffers } });
    cluster.propose('n3', large);
    cluster.simulation.runFor(2_000);
    cluster.propose('n3', '!unstorable');
    return cluster;
  }

  it('reports that once on every replica before a snapshot is due, and stays ready', () => {
    const cluster = unstorableCluster();
    cluster.simulation.runFor(2_000);
    cluster.propose('n3', 'later');
    cluster.simulation.runFor(2_000);

    for (const name of cluster.names) {
      expect(cluster.log(name).status()).toMatchObject({ problem, isReady: true });
      expect(cluster.eventsOf(name, 'snapshot-refused')).toMatchObject([{ problem }]);
    }
  });

  it('keeps its entries for an empty replica, and refuses only commands at their limit', () => {
    const cluster = unstorableCluster();
    const { base } = cluster.log('n3').replica.state.log;
    expect(base.index).toBeGreaterThan(0);
    for (let count = 0; count < 5; count++) expect(cluster.propose('n3', large).kind).toBe('applied');

    cluster.crash('n1');
    cluster.host('n1').replaceDisk(undefined);
    cluster.restart('n1');
    cluster.until(() => cluster.texts('n1').length === 7, 'n1 has all texts');
    expect(cluster.log('n3').replica.state.log.base).toEqual(base);

    cluster.restart('n3');
    cluster.simulation.runFor(10_000);
    expect(cluster.propose('n3', 'more')).toEqual({ kind: 'refused', why: 'full', problem });
    expect(cluster.read('n3')).toBe('ready');
  });

  it('compacts its entries once the state can be stored again', () => {
    const cluster = unstorableCluster();
    for (let count = 0; count < 3; count++) cluster.propose('n3', large);
    cluster.simulation.runFor(2_000);

    const { index } = cluster.propose('n3', '!plain');
    cluster.until(() => cluster.log('n3').replica.state.log.base.index === index, 'n3 has compacted');
    expect(cluster.log('n3').status().problem).toBeUndefined();
  });
});

it("a follower that cannot read its leader's snapshot says why, and ends", () => {
  const cluster = compactedCluster();
  const machine = new ListStateMachine();
  machine.restore = (chunks) => {
    if (chunks.length > 0) throw new MalformedBytes('It is too new.');
  };

  cluster.crash('n1');
  cluster.host('n1').replaceDisk(undefined);
  cluster.restartWith('n1', { machine });
  cluster.until(() => !cluster.host('n1').up, 'n1 has ended');
  expect(cluster.eventsOf('n1', 'fatal')).toMatchObject([
    { message: "The leader's snapshot cannot be read: It is too new." },
  ]);
});
