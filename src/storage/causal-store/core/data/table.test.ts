import { describe, expect, it } from 'vitest';
import type { Prng } from '../../../../foundation/std/index.ts';
import { forEachSeed, pickRandomElement, shuffled } from '../../../../foundation/std/testing/index.ts';
import { parseVersionVector, testWriteRecord } from '../../testing/records.ts';
import { compareVersions, versionOf, type Write } from './record.ts';
import { LastWriterWinsTable } from './table.ts';

/** Generates writes of a few keys by three origins, with timestamps that are often equal. */
function randomWrites(prng: Prng): Write[] {
  const sequences = new Map<string, number>();
  return Array.from({ length: 60 }, () => {
    const letter = pickRandomElement(prng, ['a', 'b', 'c']);
    const sequence = (sequences.get(letter) ?? 0) + 1;
    sequences.set(letter, sequence);
    const word = `${letter}${sequence}`;
    const value = prng.chance(0.4) ? undefined : word;
    return testWriteRecord(word, { key: `k${prng.below(6)}`, stamp: 1 + prng.below(20), value });
  });
}

function winners(writes: readonly Write[]): Map<string, Write> {
  const highest = new Map<string, Write>();
  for (const each of writes) {
    const known = highest.get(each.key);
    if (known === undefined || compareVersions(versionOf(each), versionOf(known)) > 0)
      highest.set(each.key, each);
  }
  return highest;
}

function content(table: LastWriterWinsTable): Map<string, Write> {
  return new Map([...table.writes()].map((each) => [each.key, each]));
}

describe('a table', () => {
  it('keeps the highest version of each key regardless of arrival order', () => {
    forEachSeed(100, (prng) => {
      const writes = randomWrites(prng);
      const table = new LastWriterWinsTable();
      for (const each of shuffled(prng, [...writes, ...writes.slice(0, 10)])) table.apply(each);
      const expected = winners(writes);
      expect(content(table)).toEqual(expected);
      const live = [...expected.values()].filter(({ value }) => value !== undefined);
      expect(table.page('', undefined, 100).keys).toEqual(live.map(({ key }) => key).sort());
      expect(table.size).toBe(live.length);
      expect(table.tombstones).toBe(expected.size - live.length);
      expect(table.entries).toBe(expected.size);
    });
  });

  it('collects exactly the stable tombstones as the stable vector advances', () => {
    forEachSeed(100, (prng) => {
      const writes = randomWrites(prng);
      const table = new LastWriterWinsTable();
      for (const each of shuffled(prng, writes)) table.apply(each);
      const expected = winners(writes);
      let horizon = 0;
      for (const upTo of [5, 12, 100]) {
        const stable = parseVersionVector(`a${upTo} b${Math.floor(upTo / 2)}`);
        let count = 0;
        for (const each of expected.values()) {
          if (each.value !== undefined || each.sequence > (stable.get(each.origin) ?? 0)) continue;
          expected.delete(each.key);
          horizon = Math.max(horizon, each.stamp);
          count++;
        }
        expect(table.collect(stable)).toBe(count);
        expect(content(table)).toEqual(expected);
        expect(table.horizon).toBe(horizon);
        expect(table.tombstones).toBe(
          [...expected.values()].filter(({ value }) => value === undefined).length,
        );
      }
    });
  });

  it('reports whether the key existed and the write won, breaking stamp ties by dot', () => {
    const table = new LastWriterWinsTable();
    expect(table.apply(testWriteRecord('b1', { stamp: 5 }))).toEqual({ existed: false, wins: true });
    expect(table.apply(testWriteRecord('a9', { stamp: 5 }))).toEqual({ existed: true, wins: false });
    expect(table.apply(testWriteRecord('b2', { stamp: 5, value: undefined }))).toEqual({
      existed: true,
      wins: true,
    });
    expect(table.apply(testWriteRecord('c1', { stamp: 5 }))).toEqual({ existed: false, wins: true });
    expect(table.apply(testWriteRecord('c1', { stamp: 5 }))).toEqual({ existed: true, wins: false });
  });

  it('compares a resubmitted write by its original version', () => {
    const table = new LastWriterWinsTable();
    table.apply(testWriteRecord('b1', { stamp: 5 }));
    const again = testWriteRecord('c1', {
      stamp: 9,
      first: versionOf(testWriteRecord('a1', { stamp: 4 })),
    });
    expect(table.apply(again)).toEqual({ existed: true, wins: false });
  });

  it('notifies observers of changed keys until they unsubscribe', () => {
    const table = new LastWriterWinsTable();
    const heard: string[] = [];
    const end = table.observe((key) => heard.push(key));
    table.apply(testWriteRecord('a1', { key: 'x' }));
    table.apply(testWriteRecord('a2', { key: 'y', value: undefined }));
    table.apply(testWriteRecord('b1', { key: 'x', stamp: 0 }));
    end();
    table.apply(testWriteRecord('a3', { key: 'z' }));
    expect(heard).toEqual(['x', 'y']);
  });
});

it('collects no tombstones during a scan, which would otherwise miss the delete', () => {
  const table = new LastWriterWinsTable();
  table.apply(testWriteRecord('a1', { value: undefined }));
  const over = table.observe(() => {});
  expect(table.collect(parseVersionVector('a1'))).toBe(0);
  over();
  expect(table.collect(parseVersionVector('a1'))).toBe(1);
});
