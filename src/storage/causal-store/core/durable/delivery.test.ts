import { describe, expect, it } from 'vitest';
import { forEachSeed, shuffled } from '../../../../foundation/std/testing/index.ts';
import { limits } from '../../limits.ts';
import {
  openingRecord,
  parseVersionVector,
  testNodeIdFromHexDigit,
  testWriteRecord,
  toEncodedRecord,
} from '../../testing/records.ts';
import type { EncodedRecord } from '../data/record.ts';
import { State } from '../data/state.ts';
import { CausalDelivery } from './delivery.ts';

class Taking {
  readonly state = new State();
  readonly delivery = new CausalDelivery(this.state);
  /** The accepted records, in order. */
  readonly accepted: string[] = [];

  take(each: EncodedRecord): string {
    return this.delivery.receive(each, ({ record }) =>
      this.accepted.push(`${record.origin.slice(0, 1)}${record.sequence}`),
    );
  }

  write(word: string, after = ''): string {
    return this.take(toEncodedRecord(testWriteRecord(word, { after })));
  }

  /** Marks the oldest `count` accepted records as durable and applies them. */
  durable(count: number): void {
    for (let index = 0; index < count; index++) this.state.apply(this.delivery.nextDurable().record);
  }
}

describe('a record from a peer', () => {
  it('a record is accepted exactly once, after its dependencies', () => {
    const taking = new Taking();
    expect(taking.write('a2')).toBe('held');
    expect(taking.write('b1', 'a2')).toBe('held');
    expect(taking.write('b1', 'a2')).toBe('known');
    expect(taking.accepted).toEqual([]);
    expect(taking.delivery.held).toBe(2);
    expect(taking.write('a1')).toBe('accepted');
    expect(taking.accepted).toEqual(['a1', 'a2', 'b1']);
    expect(taking.delivery.held).toBe(0);
    expect(taking.write('a1')).toBe('known');
    expect(taking.write('a2')).toBe('known');
    expect(taking.accepted).toHaveLength(3);
  });

  it('a record is applied only once it is durable', () => {
    const taking = new Taking();
    taking.write('a1');
    taking.write('b1', 'a1');
    expect(taking.state.applied).toEqual(parseVersionVector(''));
    expect(taking.delivery.accepted).toEqual(parseVersionVector('a1 b1'));
    expect(taking.delivery.undurable).toBe(2);
    taking.durable(1);
    expect(taking.state.applied).toEqual(parseVersionVector('a1'));
    expect(taking.delivery.durableEnd).toBe(1);
    expect([...taking.delivery.waiting()].map(({ record }) => record.origin)).toEqual([
      testNodeIdFromHexDigit('b'),
    ]);
  });

  it('a record is accepted in causal order regardless of arrival order', () => {
    const words = ['a1', 'a2|b1', 'b1', 'b2|a2', 'c1|b2', 'a3|c1', 'c2', 'c3|a3'];
    forEachSeed(100, (prng) => {
      const taking = new Taking();
      for (const word of shuffled(prng, [...words, ...words])) {
        const [dot = '', after] = word.split('|');
        taking.write(dot, after);
      }
      expect(taking.accepted.toSorted()).toEqual(['a1', 'a2', 'a3', 'b1', 'b2', 'c1', 'c2', 'c3']);
      for (const word of words) {
        const [dot = '', after] = word.split('|');
        if (after === undefined) continue;
        expect(taking.accepted.indexOf(after)).toBeLessThan(taking.accepted.indexOf(dot));
      }
    });
  });

  it('a record stops waiting for an abandoned incarnation once its writes are resubmitted', () => {
    const taking = new Taking();
    expect(taking.write('b1', 'a7')).toBe('held');
    taking.take(
      toEncodedRecord(openingRecord('c1', { abandons: [testNodeIdFromHexDigit('a')], handsIn: 1 })),
    );
    taking.durable(1);
    // The dependency a7 was replaced by resubmitted writes, and not all of them have arrived yet.
    expect(taking.write('d1', 'a7')).toBe('held');
    expect(taking.write('c2')).toBe('accepted');
    expect(taking.accepted).toEqual(['c1', 'c2', 'b1', 'd1']);
  });
});

describe('the buffer of records with missing dependencies', () => {
  it('the buffer of waiting records is bounded in records', () => {
    const taking = new Taking();
    for (let sequence = 2; sequence < limits.heldRecordsMax + 2; sequence++) {
      expect(taking.write(`a${sequence}`)).toBe('held');
    }
    expect(taking.write(`a${limits.heldRecordsMax + 2}`)).toBe('dropped');
    expect(taking.write('a1')).toBe('accepted');
    expect(taking.accepted).toHaveLength(limits.heldRecordsMax + 1);
  });

  it('the buffer of waiting records is bounded in bytes', () => {
    const taking = new Taking();
    const value = 'x'.repeat(1_000_000);
    const fit = Math.floor(
      limits.heldBytesMax / toEncodedRecord(testWriteRecord('a99', { value })).bytes.byteLength,
    );
    for (let sequence = 2; sequence < fit + 2; sequence++) {
      expect(taking.take(toEncodedRecord(testWriteRecord(`a${sequence}`, { value })))).toBe('held');
    }
    expect(taking.take(toEncodedRecord(testWriteRecord(`a${fit + 2}`, { value })))).toBe('dropped');
    taking.write('a1');
    expect(taking.take(toEncodedRecord(testWriteRecord(`a${fit + 3}`, { value })))).toBe('held');
  });
});

describe('CausalDelivery', () => {
  it('advances the accepted vector after a snapshot and drops held records that it covers', () => {
    const taking = new Taking();
    taking.write('a1');
    taking.durable(1);
    taking.write('b3');
    taking.write('b6');
    for (let sequence = 1; sequence <= 4; sequence++) taking.state.apply(testWriteRecord(`b${sequence}`));
    taking.delivery.skipToState();
    expect(taking.delivery.accepted).toEqual(parseVersionVector('a1 b4'));
    expect(taking.delivery.held).toBe(1);
    expect(taking.delivery.log.start).toBe(taking.delivery.log.end);
    expect(taking.delivery.durableEnd).toBe(taking.delivery.log.end);
    expect(taking.write('b5')).toBe('accepted');
    expect(taking.accepted).toEqual(['a1', 'b5', 'b6']);
  });

  it('drops records of new origins at the origin limit but accepts those of known origins', () => {
    const taking = new Taking();
    for (let start = 0; start < limits.originsTakenMax; start++) {
      taking.state.applied.set(start.toString(16).padStart(16, '0'), 1);
    }
    const delivery = new CausalDelivery(taking.state);
    const known = { ...testWriteRecord('a2'), origin: '0'.repeat(16) };
    expect(delivery.receive(toEncodedRecord(testWriteRecord('a1')), () => {})).toBe('dropped');
    expect(delivery.receive(toEncodedRecord(known), () => {})).toBe('accepted');
  });

  it('copies a held record so that it does not retain the buffer of its message', () => {
    const { delivery } = new Taking();
    const whole = Buffer.concat([toEncodedRecord(testWriteRecord('a2')).bytes, Buffer.alloc(100_000)]);
    const bytes = whole.subarray(0, toEncodedRecord(testWriteRecord('a2')).bytes.byteLength);
    const taken: EncodedRecord[] = [];
    delivery.receive({ record: testWriteRecord('a2'), bytes }, () => {});
    delivery.receive(toEncodedRecord(testWriteRecord('a1')), (each) => taken.push(each));
    expect(taken[1]?.bytes).toEqual(new Uint8Array(bytes));
    expect(taken[1]?.bytes.buffer.byteLength).toBeLessThan(10_000);
  });
});
