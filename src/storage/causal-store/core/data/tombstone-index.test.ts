import { expect, it } from 'vitest';
import { forEachSeed, shuffled } from '../../../../foundation/std/testing/index.ts';
import { limits } from '../../limits.ts';
import { parseVersionVector, testNodeIdFromHexDigit, testWriteRecord } from '../../testing/records.ts';
import type { Write } from './record.ts';
import { TombstoneIndex } from './tombstone-index.ts';

const tombstone = (word: string): Write => testWriteRecord(word, { key: `k${word}`, value: undefined });

const names = (writes: readonly Write[]): string[] =>
  writes.map(({ origin, sequence }) => `${origin.slice(0, 1)}${sequence}`).sort();

it('returns each stable tombstone once, regardless of insertion order', () => {
  forEachSeed(50, (prng) => {
    const tombstoneIndex = new TombstoneIndex(() => true);
    for (const word of shuffled(prng, ['a1', 'a2', 'a5', 'b3', 'b4'])) tombstoneIndex.add(tombstone(word));
    expect(names(tombstoneIndex.take(parseVersionVector('a2 b2')))).toEqual(['a1', 'a2']);
    expect(names(tombstoneIndex.take(parseVersionVector('a2 b3')))).toEqual(['b3']);
    tombstoneIndex.add(tombstone('a3'));
    expect(names(tombstoneIndex.take(parseVersionVector('a9 b9')))).toEqual(['a3', 'a5', 'b4']);
    expect([tombstoneIndex.take(parseVersionVector('a9 b9')), tombstoneIndex.size]).toEqual([[], 0]);
  });
});

it('omits tombstones that a later write has superseded', () => {
  const tombstoneIndex = new TombstoneIndex(({ sequence }) => sequence !== 2);
  for (const word of ['a1', 'a2', 'a3']) tombstoneIndex.add(tombstone(word));
  expect(names(tombstoneIndex.take(parseVersionVector('a9')))).toEqual(['a1', 'a3']);
});

it('stays bounded in size when tombstones keep being superseded', () => {
  let current = 0;
  const tombstoneIndex = new TombstoneIndex(({ sequence }) => sequence === current);
  for (let sequence = 1; sequence < 20 * limits.gravesSweptMin; sequence++) {
    current = sequence;
    tombstoneIndex.add(tombstone(`a${sequence}`));
    expect(tombstoneIndex.size).toBeLessThanOrEqual(limits.gravesSweptMin);
  }
});

it('handles 100,000 tombstones inserted in descending order', () => {
  const tombstoneIndex = new TombstoneIndex(() => true);
  const count = 100_000;
  // A linear search for each insertion point would take five billion steps.
  for (let sequence = count; sequence > 0; sequence--) tombstoneIndex.add(tombstone(`a${sequence}`));
  expect(tombstoneIndex.take(new Map([[testNodeIdFromHexDigit('a'), count]])).length).toBe(count);
});
