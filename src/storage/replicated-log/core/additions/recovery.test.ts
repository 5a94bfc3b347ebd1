import { describe, expect, it } from 'vitest';
import { limits } from '../../limits.ts';
import { ManuallySteppedRaftNetwork } from '../../testing/core-network.ts';
import { formatRaftLogShorthand } from '../../testing/entries.ts';
import { commandRaftEntry } from '../../wire.ts';

const three = ['r1', 'r2', 'r3'];

/**
 * Returns a network in which r3 leads, x is committed everywhere, and each replica has persisted its peers'
 * counts of durable votes and entries.
 */
function begun(addresses: readonly string[] = three): ManuallySteppedRaftNetwork {
  const network = ManuallySteppedRaftNetwork.ready(addresses);
  network.elect('r3');
  network.propose('r3', 'x');
  network.pass(300);
  return network;
}

function doubtsOf(network: ManuallySteppedRaftNetwork, address: string): string[] {
  return network.reports.flatMap((report) =>
    report.type === 'doubt' && report.at === address ? [report.why] : [],
  );
}

function isBack(network: ManuallySteppedRaftNetwork, address: string): boolean {
  return network.reports.findLast(({ at }) => at === address)?.type !== 'doubt';
}

describe('a replica with an undamaged disk', () => {
  it('an undamaged replica participates as soon as all peers have responded', () => {
    const network = begun();
    network.crash('r1');
    network.start('r1');
    network.settle();
    expect(network.reports.at(-1)).toMatchObject({ type: 'recollected', at: 'r1', tookMs: 0 });
    expect(doubtsOf(network, 'r1')).toEqual([]);
  });

  it('stops waiting for unresponsive peers after the recovery timeout', () => {
    const network = begun();
    for (const address of three) network.crash(address);
    for (const address of ['r1', 'r2']) network.start(address);
    network.pass(limits.recallPatienceMs - 1);
    expect(network.reports.filter(({ type }) => type === 'recollected').length).toBe(3);
    network.pass(2);
    expect(network.reports.filter(({ type }) => type === 'recollected').length).toBe(5);
    network.pass(2_000);
    expect(network.replica('r2').role).toBe('leader');
  });

  it('a replica whose disk was once replaced restarts while a minority is down', () => {
    const network = begun();
    network.crash('r1');
    network.disk('r1').wipe();
    network.start('r1');
    network.pass(1_000);
    network.crash('r2');

    network.crash('r1');
    network.start('r1');
    network.pass(5_000);

    expect(doubtsOf(network, 'r1')).toEqual(['blank']);
    expect(network.replica('r1').hasLeader).toBe(true);
  });

  it('a replica learns from its peers that its disk is an old copy, and catches up', () => {
    const network = begun();
    network.crash('r1');
    const disk = network.disk('r1');
    const records = [...disk.records];
    network.start('r1');
    for (const text of ['y', 'z']) network.propose('r3', text);
    network.pass(300);
    network.crash('r1');
    disk.wipe();
    disk.records = records;
    disk.durable = records.length;
    network.start('r1');
    network.settle();
    expect(doubtsOf(network, 'r1')).toEqual(['old-copy']);
    network.pass(300);
    expect([network.texts('r1'), disk.isDoubted]).toEqual([['x', 'y', 'z'], false]);
  });
});

describe('a replica that has lost its data', () => {
  it('a replica without its data persists a recovery marker that survives a crash', () => {
    const network = begun();
    network.crash('r1');
    network.crash('r2');
    network.disk('r1').wipe();
    network.start('r1');
    network.settle();
    expect([doubtsOf(network, 'r1'), network.disk('r1').isDoubted]).toEqual([['blank'], true]);
    network.crash('r1');
    network.start('r1');
    expect(doubtsOf(network, 'r1')).toEqual(['blank', 'damaged']);
  });

  it('a replica without its data waits for every other voter, and votes in later terms only', () => {
    const network = begun();
    network.crash('r2');
    network.crash('r1');
    network.disk('r1').wipe();
    network.start('r1');
    network.pass(10_000);
    // r3 has no quorum, because a replica that lost its data does not count.
    expect([network.replica('r3').role, isBack(network, 'r1')]).toEqual(['candidate', false]);
    expect(network.replica('r1').problem).toMatch(
      /may have lost data, .* waits for replica 2 at r2\. Start/,
    );
    network.start('r2');
    network.settle();
    expect(network.replica('r1').state.ballot).toEqual({ term: 1, vote: 'nobody' });
    network.pass(2_000);
    expect(network.texts('r1')).toEqual(['x']);
  });

  it('a replica without its data does not help elect a candidate that lacks a committed entry', () => {
    const network = begun();
    network.isolate('r2');
    network.propose('r3', 'y');
    network.settle();
    network.crash('r1');
    network.disk('r1').wipe();
    network.start('r1');
    network.settle();
    network.link('r2', 'r1');
    network.link('r2', 'r3');
    network.crash('r3');
    // Only r3 reported y to r1 before the crash. r2 lacks it.
    expect(formatRaftLogShorthand(network.replica('r2').state.log)).not.toMatch('y');
    network.pass(5_000);
    expect(network.replica('r2').role).not.toBe('leader');
    expect(network.replica('r1').problem).toMatch(/lost entries up to 3, .* cannot reach replica 3/);
    network.start('r3');
    network.pass(3_000);
    expect([network.texts('r1'), network.texts('r2')]).toEqual([
      ['x', 'y'],
      ['x', 'y'],
    ]);
  });

  it('a replica without its data does not wait for a voter that has been removed meanwhile', () => {
    const network = begun([...three, 'r4', 'r5']);
    network.crash('r5');
    network.crash('r4');
    network.disk('r4').isDoubted = true;
    network.start('r4');
    network.pass(1_000);
    expect(isBack(network, 'r4')).toBe(false);
    network.change('r3', { kind: 'remove', id: 5 });
    network.pass(5_000);
    expect(network.answers.get('remove r5')).toEqual({ kind: 'changed' });
    expect(isBack(network, 'r4')).toBe(true);
  });
});

it('a replica of a log without an id stays out of another log until its peers adopt its own', () => {
  const ballot = { kind: 'ballot', ballot: { term: 1, vote: 'nobody' } };
  const entries = Array.from({ length: limits.promisesHeardMin + 1 }, (_, at) => ({
    kind: 'entries',
    first: at + 1,
    entries: [commandRaftEntry(1, Buffer.from('x'), '')],
  }));
  const journals = { r1: [ballot], r2: [ballot], r3: [ballot, ...entries] };
  const network = ManuallySteppedRaftNetwork.ready(three, { journals }, ['r1', 'r2']);
  network.pass(3_000);
  network.propose('r2', 'new');
  network.start('r3');
  network.pass(5_000);
  expect(network.reports).toContainEqual({ type: 'stranger', at: 'r3' });
  expect(network.replica('r3').state.log.lastIndex).toBe(entries.length);
  expect(network.replica('r3').problem).toMatch('Decide which log counts');
  expect([network.texts('r1'), network.texts('r2')]).toEqual([['new'], ['new']]);
  for (const address of ['r1', 'r2']) {
    network.crash(address);
    network.disk(address).wipe();
  }
  for (const address of ['r1', 'r2']) network.start(address);
  network.pass(5_000);
  expect(network.texts('r1')).toHaveLength(limits.promisesHeardMin + 1);
});

it('a replica with an empty disk waits for the only holder of an entry that it had acknowledged', () => {
  const network = begun();
  network.crash('r2');
  network.propose('r3', 'y');
  network.pass(300);
  for (const address of ['r3', 'r1']) network.crash(address);
  network.disk('r1').wipe();

  for (const address of ['r1', 'r2']) network.start(address);
  network.pass(30_000);
  expect(network.replica('r1').problem).toMatch('waits for replica 3');

  network.start('r3');
  network.pass(3_000);
  for (const address of three) expect(network.texts(address)).toEqual(['x', 'y']);
});

describe('a replica restored from a copy, when its peer crashed before recording what the copy lacks', () => {
  /** Restores r1 to before `work`, which only r3 witnesses. Both start again. */
  function restoreUnnoticed(network: ManuallySteppedRaftNetwork, work: () => void): void {
    const { durable } = network.disk('r1');
    network.isolate('r2');
    work();
    network.settle();
    network.crash('r3');
    network.crash('r1');
    network.disk('r1').durable = durable;
    network.disk('r1').powerCut();

    network.start('r3');
    network.start('r1');
    network.settle();
    expect(doubtsOf(network, 'r1')).toEqual([]);
  }

  it('does not vote twice in a term', () => {
    const network = begun();
    network.crash('r3');
    network.start('r3');
    network.settle();
    restoreUnnoticed(network, () => network.elect('r3'));
    network.isolate('r3');
    network.pass(5_000);

    const leaders = network.reports.filter((report) => report.type === 'leader' && report.term === 2);
    expect(new Set(leaders.map(({ id }) => id))).toEqual(new Set([3]));
    expect(network.replica('r2').leader).toBeDefined();
  });

  it('does not elect a candidate that lacks an entry which it had acknowledged', () => {
    const network = begun();
    restoreUnnoticed(network, () => network.propose('r3', 'y'));
    expect(network.answers.get('y')).toMatchObject({ kind: 'applied' });
    network.elect('r2');
    network.pass(3_000);
    for (const address of three) expect(network.texts(address)).toEqual(['x', 'y']);
  });
});

describe('a replica that has started behind a peer', () => {
  /** r3 has an entry that no other replica has, and they hear of it when they start. */
  function behind({ isDoubted }): ManuallySteppedRaftNetwork {
    const network = begun();
    network.isolate('r3');
    network.propose('r3', 'uncommitted');
    network.settle();
    for (const address of three) network.crash(address);
    for (const address of ['r1', 'r2']) network.disk(address).isDoubted = isDoubted;
    for (const address of three) network.start(address);
    network.settle();
    return network;
  }

  it('stops waiting for entries that the peer has lost since', () => {
    const network = behind({ isDoubted: true });
    network.crash('r3');
    network.disk('r3').wipe();
    network.start('r3');
    network.pass(3_000);
    expect([network.texts('r1'), network.disk('r1').isDoubted]).toEqual([['x'], false]);
  });

  it('elects another leader if its own disk is intact and the peer dies', () => {
    const network = behind({ isDoubted: false });
    network.crash('r3');
    network.pass(1_500);
    expect(network.replica('r1').leader).toBeDefined();
  });

  it('elects another leader if its own disk is intact and the peer cannot lead', () => {
    const network = behind({ isDoubted: false });
    network.do('r3', { type: 'disk', refusing: 'full' });
    network.pass(limits.intactFloorMs + 2_000);
    expect(network.replica('r1').leader).toBeDefined();
    expect(network.replica('r3').problem).toMatch('The disk is full');
  });
});

describe('a group whose leader removes itself', () => {
  it('elects it again if only its log can win, and completes the removal', () => {
    const network = begun();
    network.isolate('r3');
    network.change('r3', { kind: 'remove', id: 3 });
    network.settle();
    for (const address of ['r1', 'r3']) network.crash(address);
    network.disk('r1').wipe();
    for (const address of ['r3', 'r1']) network.start(address);
    network.pass(10_000);
    expect(network.replica('r2').isLeading).toBe(true);
    expect(network.replica('r1').state.membership.voters.map(({ id }) => id)).toEqual([1, 2]);
    expect(network.replica('r3').problem).toMatch('not a member');
  });

  it('takes back a follower that was down meanwhile', () => {
    const network = begun([...three, 'r4']);
    for (let at = 0; at < limits.promisesHeardMin; at++) network.propose('r3', `${at}`);
    network.pass(300);
    network.crash('r1');
    network.change('r3', { kind: 'remove', id: 3 });
    network.pass(3_000);
    network.crash('r3');
    network.start('r1');
    network.pass(3_000);
    expect(network.texts('r1')).toHaveLength(limits.promisesHeardMin + 1);
  });
});

describe('a new group', () => {
  it('a new group starts as soon as all replicas report empty disks', () => {
    const network = ManuallySteppedRaftNetwork.ready(three);
    expect(network.reports.map(({ type }) => type)).toEqual(['recollected', 'recollected', 'recollected']);
    expect(network.nowMs).toBe(0);
  });

  it('a new group waits for its last replica, without a busy loop', () => {
    const network = ManuallySteppedRaftNetwork.ready(three, {}, ['r1', 'r2']);
    // This fails if a replica keeps asking to be woken immediately.
    network.pass(4 * limits.listedPatienceMs);
    expect(network.reports).toEqual([]);
    network.start('r3');
    network.pass(2_000);
    expect(network.replica('r3').role).toBe('leader');
  });
});

it('a recovering replica does not busy-loop after a process pause', () => {
  const network = ManuallySteppedRaftNetwork.ready(three, {}, ['r1']);
  network.do('r1', { type: 'paused', pausedMs: 300 });
  network.pass(limits.listedPatienceMs - 1);
  expect(network.reports).toEqual([]);
});

describe('the recovery marker', () => {
  it.each([
    ['the copied entries are', (disk) => disk.wipe()],
    ['the abstention of a replica that lacks no entry is', (disk) => disk.tear(0)],
  ])('is removed only when %s durable', (_what, damage) => {
    const network = begun();
    network.crash('r1');
    damage(network.disk('r1'));
    network.start('r1');

    const replica = network.replica('r1');
    const { lastIndex } = network.replica('r3').state.log;
    for (let step = 0; step < 100; step++) {
      if (replica.canWrite && replica.state.log.lastIndex === lastIndex) break;
      network.sync('r1');
      if (network.parcels.length > 0) network.deliver(network.parcels.shift());
      else network.wake('r3');
    }
    network.do('r1', { type: 'wake' });
    expect(replica.state.log.lastIndex).toBe(lastIndex);
    expect([network.disk('r1').isDoubted, replica.isReady]).toEqual([true, false]);

    network.sync('r1');
    expect([network.disk('r1').isDoubted, replica.isReady]).toEqual([false, true]);
  });
});
