import { describe, expect, it } from 'vitest';
import { limits } from '../../limits.ts';
import {
  claimRecord,
  openingRecord,
  parseRecordIdListShorthand,
  testNodeIdFromHexDigit,
  testWriteRecord,
  toEncodedRecord,
} from '../../testing/records.ts';
import type { StoreRecord } from '../data/record.ts';
import { Ledger } from '../durable/ledger.ts';
import { ClaimSchedule } from './claim-schedule.ts';

const everyMs = limits.claimEveryMs;

/** A replica whose first record is a1, with its schedule of claims. */
class Claiming {
  readonly ledger = new Ledger({ group: 0, append: () => {} });
  readonly schedule = new ClaimSchedule(this.ledger);
  #nowMs = 0;

  constructor() {
    this.ledger.begin(
      { node: testNodeIdFromHexDigit('1'), start: 1, origin: testNodeIdFromHexDigit('a'), address: 'x:1' },
      ['x:1'],
    );
    this.ledger.applyNextDurable();
    this.ledger.applyNextDurable();
    this.apply(openingRecord('a1'));
    this.schedule.onOpening(0);
  }

  apply(record: StoreRecord): void {
    if (record.origin === testNodeIdFromHexDigit('a')) this.ledger.write(record);
    else this.ledger.receive(toEncodedRecord(record));
    this.ledger.applyNextDurable();
    this.schedule.onApplied(record);
  }

  /** Advances the clock, and returns the claim that is then written, if any. */
  next(afterMs = everyMs) {
    this.#nowMs += afterMs;
    this.schedule.writeIfDue({ nowMs: this.#nowMs, wallMs: 0 });
    if (this.ledger.delivery.undurable === 0) return undefined;

    const { record } = this.ledger.applyNextDurable();
    this.schedule.onApplied(record);
    return { dependencies: record.dependencies, isEcho: record.isEcho };
  }
}

describe('ClaimSchedule', () => {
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
    claiming.apply(claimRecord('b1', 'a1'));
    expect(claiming.next()).toEqual({ dependencies: parseRecordIdListShorthand('b1'), isEcho: true });
    claiming.apply(claimRecord('b2', 'a2', true));
    claiming.apply(claimRecord('c1', 'a2', true));
    for (let period = 0; period < 10; period++) expect(claiming.next()).toBeUndefined();
  });

  it('claims once after a local write, echoes once, then stays idle', () => {
    const claiming = new Claiming();
    claiming.apply(testWriteRecord('a2'));
    expect(claiming.next()).toEqual({ dependencies: [], isEcho: false });
    expect(claiming.next()).toEqual({ dependencies: [], isEcho: true });
    for (let period = 0; period < 10; period++) expect(claiming.next()).toBeUndefined();
  });

  it('claims only when due, and one period later when the disk was full', () => {
    const claiming = new Claiming();
    claiming.apply(testWriteRecord('b1'));
    expect(claiming.next(everyMs - 1)).toBeUndefined();
    claiming.ledger.onDisk('full');
    expect(claiming.next(1)).toBeUndefined();
    claiming.ledger.onDisk(undefined);
    expect(claiming.schedule.dueMs).toBe(2 * everyMs);
    expect(claiming.next(everyMs - 1)).toBeUndefined();
    expect(claiming.next(1)).toBeDefined();
  });

  it('echoes a snapshot without keys only while it has tombstones, so that snapshots come to an end', () => {
    const claiming = new Claiming();
    claiming.schedule.onSnapshot(0);
    expect(claiming.next()).toBeUndefined();

    claiming.ledger.state.table.apply(testWriteRecord('b1', { value: undefined }));
    claiming.schedule.onSnapshot(0);
    expect(claiming.next()).toMatchObject({ isEcho: true });
  });

  it('claims the records that arrived in a snapshot', () => {
    const claiming = new Claiming();
    claiming.schedule.onSnapshot(1);
    expect(claiming.next()).toEqual({ dependencies: [], isEcho: false });
    claiming.schedule.onSnapshot(0);
    expect(claiming.next()).toEqual({ dependencies: [], isEcho: true });
  });
});
