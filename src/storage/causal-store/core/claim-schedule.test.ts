import { describe, expect, it } from 'vitest';
import { limits } from '../limits.ts';
import {
  incarnationStartRecord,
  parseRecordIdListShorthand,
  testNodeIdFromHexDigit,
  testReplicaProgressRecord,
  testWriteRecord,
  toEncodedRecord,
} from '../testing/records.ts';
import { ReplicaProgressReportSchedule } from './claim-schedule.ts';
import { JournaledReplicaState } from './ledger.ts';
import type { StoreRecord } from './record.ts';

const everyMs = limits.claimEveryMs;

/** A replica whose first record is a1, with its schedule of progress reports. */
class Claiming {
  readonly ledger = new JournaledReplicaState({ group: 0, append: () => {} });
  readonly schedule = new ReplicaProgressReportSchedule(this.ledger);
  #nowMs = 0;

  constructor() {
    this.ledger.begin(
      { node: testNodeIdFromHexDigit('1'), start: 1, origin: testNodeIdFromHexDigit('a'), address: 'x:1' },
      ['x:1'],
    );
    this.ledger.settle();
    this.ledger.settle();
    this.apply(incarnationStartRecord('a1'));
    this.schedule.opened(this.ledger.state.applied, 0);
  }

  apply(record: StoreRecord): void {
    if (record.origin === testNodeIdFromHexDigit('a')) this.ledger.write(record);
    else this.ledger.take(toEncodedRecord(record));
    this.ledger.settle();
    this.schedule.applied(record);
  }

  /** Advances one period and returns the progress report that is due, if any. */
  next(): ReturnType<ReplicaProgressReportSchedule['due']> {
    this.#nowMs += everyMs;
    const due = this.schedule.due(this.#nowMs);
    if (due === undefined) return undefined;
    const sequence = this.ledger.ownSequence + 1;
    const head = { group: 0, origin: testNodeIdFromHexDigit('a'), sequence, stamp: sequence };
    const record = { ...head, kind: 'claim', ...due } as const;
    this.ledger.write(record);
    this.schedule.claimed(due);
    this.ledger.settle();
    this.schedule.applied(record);
    return due;
  }
}

describe('ProgressClaimSchedule', () => {
  it('claims only the records applied since the last claim', () => {
    const claiming = new Claiming();
    expect(claiming.next()).toBeUndefined();
    claiming.apply(testWriteRecord('b1'));
    claiming.apply(testWriteRecord('b2'));
    expect(claiming.next()).toEqual({ dependencies: parseRecordIdListShorthand('b2'), isEcho: false });
    claiming.apply(testWriteRecord('c1'));
    expect(claiming.next()).toEqual({ dependencies: parseRecordIdListShorthand('c1'), isEcho: false });
  });

  it('claims the claims of peers once (an echo), but never claims an echo', () => {
    const claiming = new Claiming();
    claiming.apply(testReplicaProgressRecord('b1', 'a1'));
    expect(claiming.next()).toEqual({ dependencies: parseRecordIdListShorthand('b1'), isEcho: true });
    claiming.apply(testReplicaProgressRecord('b2', 'a2', true));
    claiming.apply(testReplicaProgressRecord('c1', 'a2', true));
    for (let period = 0; period < 10; period++) expect(claiming.next()).toBeUndefined();
  });

  it('claims once after a local write, echoes once, then stays idle', () => {
    const claiming = new Claiming();
    claiming.apply(testWriteRecord('a2'));
    expect(claiming.next()).toEqual({ dependencies: [], isEcho: false });
    expect(claiming.next()).toEqual({ dependencies: [], isEcho: true });
    for (let period = 0; period < 10; period++) expect(claiming.next()).toBeUndefined();
  });

  it('claims only when due, and one period later when postponed', () => {
    const claiming = new Claiming();
    claiming.apply(testWriteRecord('b1'));
    expect(claiming.schedule.due(everyMs - 1)).toBeUndefined();
    claiming.schedule.postpone(everyMs);
    expect(claiming.schedule.dueMs).toBe(2 * everyMs);
    expect(claiming.schedule.due(2 * everyMs - 1)).toBeUndefined();
    expect(claiming.schedule.due(2 * everyMs)).toBeDefined();
  });

  it('echoes a snapshot without keys only while it has tombstones, so that snapshots come to an end', () => {
    const claiming = new Claiming();
    claiming.schedule.leapt(0);
    expect(claiming.next()).toBeUndefined();

    claiming.ledger.state.table.apply(testWriteRecord('b1', { value: undefined }));
    claiming.schedule.leapt(0);
    expect(claiming.next()).toMatchObject({ isEcho: true });
  });

  it('claims the records that arrived in a snapshot', () => {
    const claiming = new Claiming();
    claiming.schedule.leapt(1);
    expect(claiming.next()).toEqual({ dependencies: [], isEcho: false });
    claiming.schedule.leapt(0);
    expect(claiming.next()).toEqual({ dependencies: [], isEcho: true });
  });
});
