import { describe, expect, it } from 'vitest';
import { limits } from '../limits.ts';
import { CoreNetwork } from '../testing/core-network.ts';
import { wordsOf } from '../testing/entries.ts';

const three = ['r1', 'r2', 'r3'];

/** r3 leads, x is committed everywhere, and the marks are written down. */
function begun(addresses: readonly string[] = three): CoreNetwork {
  const network = CoreNetwork.ready(addresses);
  network.elect('r3');
  network.propose('r3', 'x');
  network.pass(300);
  return network;
}

function doubtsOf(network: CoreNetwork, address: string): string[] {
  return network.reports.flatMap((report) =>
    report.type === 'doubt' && report.at === address ? [report.why] : [],
  );
}

function isBack(network: CoreNetwork, address: string): boolean {
  return network.reports.findLast(({ at }) => at === address)?.type !== 'doubt';
}

describe('a replica whose disk is whole', () => {
  it('takes part as soon as all have answered', () => {
    const network = begun();
    network.crash('r1');
    network.start('r1');
    network.settle();
    expect(network.reports.at(-1)).toMatchObject({ type: 'recollected', at: 'r1', tookMs: 0 });
    expect(doubtsOf(network, 'r1')).toEqual([]);
  });

  it('does not wait for long for those that do not answer', () => {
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

  it('but is an old copy has forgotten promises, as the others remember', () => {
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

describe('a replica that has forgotten', () => {
  it('has it written down before it promises anything, and again after a crash', () => {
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

  it('waits for every other voter, and votes in later terms only', () => {
    const network = begun();
    network.crash('r2');
    network.crash('r1');
    network.disk('r1').wipe();
    network.start('r1');
    network.pass(10_000);
    // r3 is alone without it: one who has forgotten makes no majority.
    expect([network.replica('r3').role, isBack(network, 'r1')]).toEqual(['candidate', false]);
    network.start('r2');
    network.settle();
    expect(network.replica('r1').state.ballot).toEqual({ term: 1, vote: 'nobody' });
    network.pass(2_000);
    expect(network.texts('r1')).toEqual(['x']);
  });

  it('votes only for who has what the best of the others had, until it has that itself', () => {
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
    // It learnt of y from nobody but r3 before that: r2 lacks it.
    expect(wordsOf(network.replica('r2').state.log)).not.toMatch('y');
    network.pass(5_000);
    expect(network.replica('r2').role).not.toBe('leader');
    network.start('r3');
    network.pass(3_000);
    expect([network.texts('r1'), network.texts('r2')]).toEqual([
      ['x', 'y'],
      ['x', 'y'],
    ]);
  });

  it('does not wait for a voter that has been removed meanwhile', () => {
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

it('a replica that was away when the others began anew stays out, until they take over its log', () => {
  const network = begun();
  for (let at = 0; at < limits.promisesHeardMin; at++) network.propose('r3', `${at}`);
  network.pass(300);
  for (const address of three) network.crash(address);
  for (const address of ['r1', 'r2']) {
    network.disk(address).wipe();
    network.start(address);
  }
  network.pass(limits.firstStartPatienceMs + 1_000);
  network.propose('r2', 'new');
  network.start('r3');
  network.pass(5_000);
  expect(network.reports.filter(({ at }) => at === 'r3').at(-1)?.type).toBe('stranger');
  expect([network.texts('r1'), network.texts('r2')]).toEqual([['new'], ['new']]);
  for (const address of ['r1', 'r2']) {
    network.crash(address);
    network.disk(address).wipe();
  }
  for (const address of ['r1', 'r2']) network.start(address);
  network.pass(5_000);
  expect(network.texts('r1')).toHaveLength(limits.promisesHeardMin + 1);
});

describe('a new group', () => {
  it('begins as soon as all have found that nobody has anything', () => {
    const network = CoreNetwork.ready(three);
    expect(network.reports.map(({ type }) => type)).toEqual(['recollected', 'recollected', 'recollected']);
    expect(network.nowMs).toBe(0);
  });

  it('begins with a majority after a while', () => {
    const network = CoreNetwork.ready(three, {}, ['r1', 'r2']);
    network.pass(limits.firstStartPatienceMs - 1);
    expect(network.reports).toEqual([]);
    network.pass(1_000);
    expect(network.replica('r2').role).toBe('leader');
  });

  it('does not begin with fewer, and takes its rest meanwhile', () => {
    const network = CoreNetwork.ready(three, {}, ['r1']);
    // Fails when the replica wants to be woken at once, again and again.
    network.pass(2 * limits.firstStartPatienceMs);
    expect(network.reports).toEqual([]);
    network.start('r2');
    network.pass(limits.firstStartPatienceMs + 1_000);
    expect(['r1', 'r2'].map((address) => network.replica(address).role)).toContain('leader');
  });
});

it('a replica that does not take part yet takes its rest also after its process was stopped', () => {
  const network = CoreNetwork.ready(three, {}, ['r1']);
  network.do('r1', { type: 'paused', pausedMs: 300 });
  network.pass(limits.firstStartPatienceMs - 1);
  expect(network.reports).toEqual([]);
});
