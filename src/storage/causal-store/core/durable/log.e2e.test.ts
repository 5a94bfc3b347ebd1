import { describe, expect, it } from 'vitest';
import { forEachSeed, pickRandomElement } from '../../../../foundation/std/testing/index.ts';
import { parseVersionVector, testWriteRecord, toEncodedRecord } from '../../testing/records.ts';
import { versionVectorEntryOf } from '../data/vector.ts';
import { IndexedQueue } from './indexed-queue.ts';
import { ReplicationLog } from './log.ts';

describe('a queue', () => {
  it('keeps item positions stable across pushes and shifts', () => {
    forEachSeed(20, (prng) => {
      const queue = new IndexedQueue<string>();
      let pushed = 0;
      let shifted = 0;
      for (let step = 0; step < 5_000; step++) {
        if (prng.chance(0.55)) queue.push(`item ${pushed++}`);
        else if (shifted < pushed) expect(queue.shift()).toBe(`item ${shifted++}`);
        expect([queue.start, queue.end, queue.size]).toEqual([shifted, pushed, pushed - shifted]);
        if (shifted === pushed) continue;
        const number = shifted + prng.below(pushed - shifted);
        expect(queue.at(number)).toBe(`item ${number}`);
      }
    });
  });

  it('throws on access outside its bounds', () => {
    const queue = new IndexedQueue<string>();
    queue.push('a');
    expect(() => queue.at(1)).toThrow();
    queue.shift();
    expect(() => queue.at(0)).toThrow();
    expect(() => queue.shift()).toThrow();
  });
});

const wide = { recordsMax: 1_000, bytesMax: 1_000_000 };

describe('a log', () => {
  it('finds a position that covers all records a peer lacks, or none if some were dropped', () => {
    forEachSeed(100, (prng) => {
      const log = new ReplicationLog({ recordsMax: 5 + prng.below(40), bytesMax: 1_000_000 });
      const mine = new Map<string, number>();
      for (let count = 0; count < 60; count++) {
        const letter = pickRandomElement(prng, ['a', 'b', 'c']);
        const sequence = versionVectorEntryOf(mine, letter.repeat(16)) + 1;
        const each = toEncodedRecord(testWriteRecord(`${letter}${sequence}`));
        mine.set(each.record.origin, sequence);
        log.append(each);
        if (prng.chance(0.1)) log.trim(parseVersionVector(`a${prng.below(20)} b${prng.below(20)}`));
      }
      const theirs = new Map(
        [...mine].map(([origin, sequence]) => [origin, Math.max(0, sequence - prng.below(9))]),
      );
      const here: string[] = [];
      for (let at = log.start; at < log.end; at++) here.push(name(log.at(at).record));
      const lacking = [...mine].flatMap(([origin, sequence]) =>
        Array.from({ length: sequence - versionVectorEntryOf(theirs, origin) }, (_, index) =>
          name({ origin, sequence: versionVectorEntryOf(theirs, origin) + 1 + index }),
        ),
      );
      const position = log.positionFor(mine, theirs);
      if (position === undefined) expect(lacking.some((each) => !here.includes(each))).toBe(true);
      else expect(here.slice(position - log.start)).toEqual(expect.arrayContaining(lacking));
    });
  });

  it('returns the end position for a peer that is up to date', () => {
    const log = new ReplicationLog(wide);
    log.append(toEncodedRecord(testWriteRecord('a1')));
    expect(log.positionFor(parseVersionVector('a1'), parseVersionVector('a1 b7'))).toBe(1);
  });

  it('drops the oldest records beyond its record and byte limits', () => {
    const few = new ReplicationLog({ recordsMax: 2, bytesMax: 1_000_000 });
    const small = new ReplicationLog({
      recordsMax: 100,
      bytesMax: 3 * toEncodedRecord(testWriteRecord('a1')).bytes.byteLength,
    });
    for (let sequence = 1; sequence <= 5; sequence++) {
      few.append(toEncodedRecord(testWriteRecord(`a${sequence}`)));
      small.append(toEncodedRecord(testWriteRecord(`a${sequence}`)));
    }
    expect([few.start, few.end]).toEqual([3, 5]);
    expect([small.start, small.end]).toEqual([2, 5]);
    expect(few.positionFor(parseVersionVector('a5'), parseVersionVector('a2'))).toBeUndefined();
    expect(few.positionFor(parseVersionVector('a5'), parseVersionVector('a3'))).toBe(3);
  });

  it('trims only the prefix of records that are stable', () => {
    const log = new ReplicationLog(wide);
    for (const word of ['a1', 'b1', 'a2']) log.append(toEncodedRecord(testWriteRecord(word)));
    log.trim(parseVersionVector('a2'));
    expect(log.start).toBe(1);
    log.trim(parseVersionVector('a2 b1'));
    expect([log.start, log.end, log.bytes]).toEqual([3, 3, 0]);
  });

  it('keeps positions increasing after it is cleared for a snapshot', () => {
    const log = new ReplicationLog(wide);
    log.append(toEncodedRecord(testWriteRecord('a1')));
    log.clear();
    log.append(toEncodedRecord(testWriteRecord('a9')));
    expect([log.start, log.end]).toEqual([1, 2]);
    expect(log.positionFor(parseVersionVector('a9'), parseVersionVector('a8'))).toBe(1);
    expect(log.positionFor(parseVersionVector('a9'), parseVersionVector('a7'))).toBeUndefined();
  });
});

function name({ origin, sequence }: { readonly origin: string; readonly sequence: number }): string {
  return `${origin.slice(0, 1)}${sequence}`;
}
