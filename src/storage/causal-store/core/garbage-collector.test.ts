import { expect, it } from 'vitest';
import { limits } from '../limits.ts';
import { incarnationStartRecord, testReplicaProgressRecord, testWriteRecord } from '../testing/records.ts';
import type { ReplicaEffect } from './events.ts';
import { ReplicaGarbageCollector } from './garbage-collector.ts';
import { JournaledReplicaState } from './ledger.ts';

function collectionWith(...records: Parameters<JournaledReplicaState['state']['apply']>[0][]) {
  const ledger = new JournaledReplicaState({ group: 0, append: () => {} });
  ledger.state.members.found(['a:1', 'b:1']);
  for (const record of records) ledger.state.apply(record);
  const reports: ReplicaEffect[] = [];
  return {
    ledger,
    reports,
    collection: new ReplicaGarbageCollector({ ledger, emit: (effect) => reports.push(effect) }),
  };
}

const all = (): string[] => ['a:1', 'b:1'];
const tombstone = testWriteRecord('a2', { value: undefined });

it('requests progress reports with backoff when tombstone collection stalls and all members are up', () => {
  const { collection } = collectionWith(tombstone);
  const asked: number[] = [];
  for (let second = 1; second <= 240; second++) {
    if (collection.isStuck(second * 1_000, all)) asked.push(second);
  }
  expect(asked).toEqual([16, 47, 108, 229]);
  expect(collection.isStuck(limits.nudgeMsMax * 10, () => ['a:1'])).toBe(false);
});

it('requests no claim when there are no tombstones', () => {
  expect(collectionWith(testWriteRecord('a1')).collection.isStuck(limits.nudgeMsMax, all)).toBe(false);
});

it('restarts the stall timer when tombstones are collected', () => {
  const records = [
    incarnationStartRecord('a1'),
    incarnationStartRecord('b1'),
    tombstone,
    testReplicaProgressRecord('b2', 'a2'),
    testReplicaProgressRecord('a3', 'b2'),
  ];
  const { collection, ledger, reports } = collectionWith(...records);
  const isStuck = (nowMs: number): boolean => collection.isStuck(nowMs, all);
  expect([isStuck(0), isStuck(limits.nudgeMs - 1)]).toEqual([false, false]);
  collection.settle();
  expect(reports).toEqual([{ type: 'report', report: { type: 'collected', tombstones: 1 } }]);
  ledger.state.apply(testWriteRecord('b3', { value: undefined, key: 'l' }));
  expect([isStuck(limits.nudgeMs), isStuck(2 * limits.nudgeMs)]).toEqual([false, true]);
});

it('warns of an absent member only once the members have had time to connect', () => {
  const { collection, reports } = collectionWith(tombstone);
  const alone = () => ['a:1'];

  for (const nowMs of [0, limits.absenceWarnMs - 1]) collection.warnOfHeld(nowMs, alone);
  expect(reports).toEqual([]);

  collection.warnOfHeld(limits.absenceWarnMs, alone);
  expect(reports).toMatchObject([{ report: { type: 'collection-held', by: 'b:1' } }]);
});

/** Writes one key every second for three minutes, and returns the second and the member of each warning. */
function warningsOver(viewAt: (second: number) => string[], isDeletedAt = (_second: number) => true) {
  const { collection, ledger, reports } = collectionWith();
  ledger.state.members.found(['c:1']);
  const warnings: string[] = [];
  for (let second = 0; second < 180; second++) {
    const value = isDeletedAt(second) ? undefined : '1';
    ledger.state.apply(testWriteRecord(`a${second + 2}`, { key: 'lock', value }));
    collection.warnOfHeld(second * 1_000, () => viewAt(second));
    for (const { report } of reports.splice(0)) warnings.push(`${second} ${report.by}`);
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
