import { expect, it } from 'vitest';
import { limits } from '../../limits.ts';
import { claimRecord, openingRecord, testWriteRecord } from '../../testing/records.ts';
import { Ledger } from '../durable/ledger.ts';
import { Collector } from './collector.ts';

function collectorWith(...records: Parameters<Ledger['state']['apply']>[0][]) {
  const ledger = new Ledger({ group: 0, append: () => {} });
  ledger.state.members.addInitial(['a:1', 'b:1']);
  for (const record of records) ledger.state.apply(record);
  const reports = [];
  const effects = { report: (report) => reports.push(report) };
  const absent = [];
  const collector = new Collector({ ledger, effects, view: { absent: () => absent } });
  return { ledger, reports, absent, collector };
}

const tombstone = testWriteRecord('a2', { value: undefined });

it('requests claims with backoff when tombstone collection stalls and all members are up', () => {
  const { collector, absent } = collectorWith(tombstone);
  const asked: number[] = [];
  for (let second = 1; second <= 240; second++) {
    if (collector.isStuck(second * 1_000)) asked.push(second);
  }
  expect(asked).toEqual([16, 47, 108, 229]);
  absent.push('b:1');
  expect(collector.isStuck(limits.nudgeMsMax * 10)).toBe(false);
});

it('requests no claim when there are no tombstones', () => {
  expect(collectorWith(testWriteRecord('a1')).collector.isStuck(limits.nudgeMsMax)).toBe(false);
});

it('restarts the stall timer when tombstones are collected', () => {
  const records = [
    openingRecord('a1'),
    openingRecord('b1'),
    tombstone,
    claimRecord('b2', 'a2'),
    claimRecord('a3', 'b2'),
  ];
  const { collector, ledger, reports } = collectorWith(...records);
  const isStuck = (nowMs: number): boolean => collector.isStuck(nowMs);
  expect([isStuck(0), isStuck(limits.nudgeMs - 1)]).toEqual([false, false]);
  collector.collect();
  expect(reports).toEqual([{ type: 'collected', tombstones: 1 }]);
  ledger.state.apply(testWriteRecord('b3', { value: undefined, key: 'l' }));
  expect([isStuck(limits.nudgeMs), isStuck(2 * limits.nudgeMs)]).toEqual([false, true]);
});

it('warns of an absent member only once the members have had time to connect', () => {
  const { collector, reports, absent } = collectorWith(tombstone);
  absent.push('b:1');

  for (const nowMs of [0, limits.absenceWarnMs - 1]) collector.warnOfAbsent(nowMs);
  expect(reports).toEqual([]);

  collector.warnOfAbsent(limits.absenceWarnMs);
  expect(reports).toMatchObject([{ type: 'collection-held', by: 'b:1' }]);
});

/** Writes one key every second for three minutes, and returns the second and the member of each warning. */
function warningsOver(viewAt: (second: number) => string[], isDeletedAt = (_second: number) => true) {
  const { collector, ledger, reports, absent } = collectorWith();
  const warnings: string[] = [];
  for (let second = 0; second < 180; second++) {
    const value = isDeletedAt(second) ? undefined : '1';
    ledger.state.apply(testWriteRecord(`a${second + 2}`, { key: 'lock', value }));
    absent.splice(0, Infinity, ...['b:1', 'c:1'].filter((member) => !viewAt(second).includes(member)));
    collector.warnOfAbsent(second * 1_000);
    for (const report of reports.splice(0)) warnings.push(`${second} ${report.by}`);
  }
  return warnings;
}

it('does not warn of a member that is briefly absent, however often', () => {
  const viewAt = (second: number) => (second % 9 === 0 ? ['a:1', 'b:1', 'c:1'] : ['a:1', 'c:1']);

  expect(warningsOver(viewAt)).toEqual([]);
});

it('times each absence by itself, and repeats its warning every minute until the member returns', () => {
  const viewAt = (second: number) => {
    if (second < 5) return ['a:1', 'b:1', 'c:1'];
    return second >= 72 && second < 150 ? ['a:1'] : ['a:1', 'c:1'];
  };

  expect(warningsOver(viewAt)).toEqual(['15 b:1', '75 b:1', '82 c:1', '135 b:1', '142 c:1']);
});

it('warns once a minute although the only tombstone comes and goes', () => {
  const withoutB = () => ['a:1', 'c:1'];

  expect(warningsOver(withoutB, (second) => second % 6 < 5)).toEqual(['10 b:1', '70 b:1', '130 b:1']);
  expect(warningsOver(withoutB, (second) => second % 15 < 13)).toEqual(['10 b:1', '70 b:1', '130 b:1']);
});

it('does not warn of an absent member until there is a tombstone', () => {
  const withoutB = () => ['a:1', 'c:1'];

  expect(warningsOver(withoutB, (second) => second >= 100)).toEqual(['100 b:1', '160 b:1']);
});
