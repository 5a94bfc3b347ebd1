import { describe, expect, it } from 'vitest';
import { createSimulation, type SimulatedHost } from '../../../verification/simulator/index.ts';
import { openJournal } from '../../journal/index.ts';
import { limits } from '../limits.ts';
import { RaftTestCluster } from '../testing/cluster.ts';
import { ListStateMachine } from '../testing/list-machine.ts';
import { openReplicatedLog } from './open.ts';

/** Lists a folder on a host's disk. */
function namesIn(cluster: RaftTestCluster, name: string, folder: string): readonly string[] {
  let names: readonly string[] | undefined;
  cluster.host(name).disk.list(folder, (listed) => {
    names = listed.ok ? listed.value : [];
  });
  cluster.until(() => names !== undefined, 'the names');
  return names ?? [];
}

/** Overwrites a journal's files, or those with this suffix, with `bytes` at offset `at`. */
function overwrite(
  cluster: RaftTestCluster,
  name: string,
  at: number,
  bytes: Uint8Array,
  suffix = '',
): void {
  const files = namesIn(cluster, name, '/data/log').filter(
    (file) => file !== 'lock' && file.endsWith(suffix),
  );
  let left = files.length;
  const { disk } = cluster.host(name);
  for (const file of files) {
    disk.open(`/data/log/${file}`, { create: false, writeThrough: true }, (opened) => {
      if (!opened.ok) throw new Error(opened.failure.message);
      opened.value.write(at, bytes, () => opened.value.close(() => left--));
    });
  }
  cluster.until(() => left === 0, 'all is written over');
}

/** Writes a journal with one record. */
function writeJournal(cluster: RaftTestCluster, name: string, record: Uint8Array): void {
  const { disk, clock } = cluster.host(name);
  const fatal = (failure: { readonly message: string }): never => {
    throw new Error(failure.message);
  };
  const options = { disk, clock, folder: '/data/log', onDamage: 'stop' as const, fatal };
  let isClosed = false;
  openJournal(options, { snapshot: () => {}, record: () => {} }, (outcome) => {
    if (!outcome.ok) throw new Error(outcome.failure.message);
    const { journal } = outcome;
    journal.append(record, () => journal.close(() => (isClosed = true)));
  });
  cluster.until(() => isClosed, 'the journal is written');
}

function close(cluster: RaftTestCluster, name: string): void {
  let isClosed = false;
  cluster.log(name).close(() => {
    isClosed = true;
  });
  cluster.until(() => isClosed, 'it is closed');
}

describe('a starting replica', () => {
  it('creates a log on an empty disk and recovers it after a restart', () => {
    const cluster = RaftTestCluster.ready(3);
    expect(cluster.propose('n3', 'x')).toMatchObject({ kind: 'applied', index: 2 });
    for (const name of cluster.names) cluster.crash(name);
    for (const name of cluster.names) cluster.restart(name);
    const leader = cluster.leader();
    expect(cluster.texts(leader)).toEqual(['x']);
    expect(cluster.events.filter(({ type }) => type === 'doubt')).toEqual([]);
    cluster.untilEqual();
  });

  it.each([
    ['fetches the state again if a snapshot from the leader is corrupt', 3],
    ['falls back on its records if it is the only member and its snapshot is corrupt', 1],
  ])('%s', (_title, size) => {
    const buffers = { journalBytesMin: 500, trailingEntriesMax: 0 };
    const cluster = RaftTestCluster.ready(size, { log: { buffers } });
    const leader = `n${size}`;
    if (size > 1) cluster.crash('n1');
    for (let at = 0; at < 60; at++) cluster.propose(leader, `entry ${at}`);
    cluster.simulation.runFor(1_000);
    if (size > 1) cluster.restart('n1');
    cluster.simulation.runFor(2_000);
    cluster.propose(leader, 'after the snapshot');
    cluster.untilEqual();

    close(cluster, 'n1');
    overwrite(cluster, 'n1', 60, Buffer.alloc(8, 0xa5), '.snapshot');
    cluster.restart('n1');
    expect(cluster.problem('n1')).toBeUndefined();
    expect(cluster.eventsOf('n1', 'damage').at(-1)).toMatchObject({ damage: { where: 'snapshot' } });
    cluster.until(() => cluster.texts('n1').length === 61, 'it has all entries');
  });

  it('says in its status and once a minute why it has no leader, until it has one', () => {
    const cluster = RaftTestCluster.ready(3);
    cluster.crash('n3');
    cluster.simulation.runFor(10_000);
    expect(cluster.eventsOf('n1', 'stalled')).toEqual([]);

    cluster.crash('n2');
    cluster.simulation.runFor(90_000);
    const { problem } = cluster.log('n1').status();
    expect(problem).toMatch('cannot reach replica 2 at n2:8111 and replica 3 at n3:8111');
    expect(cluster.eventsOf('n1', 'stalled').filter((event) => event.problem === problem)).toHaveLength(2);

    cluster.restart('n2');
    cluster.leader();
    expect(cluster.log('n1').status()).not.toHaveProperty('problem');
  });

  it('refuses the journal of another replica', () => {
    const cluster = RaftTestCluster.ready(1);
    cluster.crash('n1');
    cluster.host('n1').restart();
    cluster.until(() => cluster.problem('n1') === undefined, 'its own is opened');
    close(cluster, 'n1');
    cluster.boot('n1', { id: 2, members: [{ id: 2, address: 'n1:8111' }] });
    expect(cluster.problem('n1')).toBe(
      'The journal in /data belongs to replica 1, and this is 2. Give each a folder of its own.',
    );
  });

  it('persists a recovery marker on corruption and rejoins once all peers have responded', () => {
    const cluster = RaftTestCluster.ready(3);
    for (let at = 0; at < 20; at++) cluster.propose('n3', `x${at}`);
    cluster.untilEqual();
    cluster.simulation.runFor(1_000);
    close(cluster, 'n1');
    overwrite(cluster, 'n1', 400, Buffer.alloc(64, 0xa5));
    cluster.crash('n2');
    cluster.restart('n1');
    cluster.until(() => cluster.eventsOf('n1', 'doubt').length === 1, 'it doubts');
    cluster.simulation.runFor(3_000);
    expect(namesIn(cluster, 'n1', '/data')).toContain('forgotten');
    expect(cluster.names.some((name) => cluster.isLeading(name))).toBe(false);
    cluster.restart('n2');
    cluster.leader();
    cluster.untilEqual();
    cluster.until(() => !namesIn(cluster, 'n1', '/data').includes('forgotten'), 'nothing is doubted');
  });

  it('moves an unreadable journal aside and recovers from its peers', () => {
    const log = { buffers: { journalBytesMin: 1_000 } };
    const cluster = RaftTestCluster.ready(3, { log });
    for (let at = 0; at < 20; at++) cluster.propose('n3', 'x'.repeat(200));
    cluster.untilEqual();
    cluster.until(() => cluster.eventsOf('n1', 'snapshot').length > 0, 'its journal is cut short');
    cluster.simulation.runFor(1_000);
    close(cluster, 'n1');
    overwrite(cluster, 'n1', 0, Buffer.alloc(4_096, 0xa5));
    cluster.restart('n1');
    cluster.until(() => cluster.eventsOf('n1', 'recollected').length === 2, 'it is back');
    cluster.untilEqual();
    const names = namesIn(cluster, 'n1', '/data');
    expect(names.some((name) => name.startsWith('log.damaged-'))).toBe(true);
  });

  it('uses the configured peer addresses instead of those in its snapshot', () => {
    const cluster = RaftTestCluster.ready(3, { log: { buffers: { journalBytesMin: 1_000 } } });
    for (let at = 0; at < 20; at++) cluster.propose('n3', 'x'.repeat(200));
    cluster.untilEqual();
    cluster.until(
      () => cluster.names.every((name) => cluster.eventsOf(name, 'snapshot').length > 0),
      'all are cut short',
    );
    for (const name of cluster.names) cluster.crash(name);
    cluster.port = 9111;
    for (const name of cluster.names) cluster.restart(name);
    cluster.propose(cluster.leader(), 'y');
    cluster.untilEqual();
  });

  it('refuses a journal written by a newer version and explains what to do', () => {
    const cluster = new RaftTestCluster(0);
    writeJournal(cluster, 'n1', Buffer.from('010201', 'hex'));
    cluster.boot('n1');
    expect(cluster.problem('n1')).toMatch(
      /cannot be read by this version.*Start the version that wrote it/,
    );
  });
});

describe('a member list', () => {
  const member = (id: number, address = `n${id}:1`) => ({ id, address });
  it.each([
    ['without this replica', [member(2)]],
    ['with an id twice', [member(1), member(1, 'n9:1')]],
    ['with an address twice', [member(1), member(2, 'n1:1')]],
    ['with the id 0', [member(1), member(0)]],
    ['with a fractional id', [member(1), member(1.5)]],
    ['with an id that is too high', [member(1), member(limits.memberIdMax + 1)]],
    [
      'with too many members',
      Array.from({ length: limits.membersMax + 1 }, (_, index) => member(index + 1)),
    ],
  ])('a member list %s is rejected synchronously', (_, members) => {
    const host: SimulatedHost = createSimulation({ seed: 1 }).host('n1');
    const options = {
      host,
      id: 1,
      members,
      folder: undefined,
      machine: new ListStateMachine(),
      fatal: () => {},
    };
    expect(() => openReplicatedLog(options, () => {})).toThrow(/^The members of a log are up to 15/);
  });
});
