import { getHeapSpaceStatistics } from 'node:v8';
import { expect, test } from 'vitest';
import { InFlightMap } from './in-flight-map.ts';
import { Prng } from './prng.ts';

test('holds the same entries in the same order as a Map', () => {
  const prng = new Prng(1);
  const actual = new InFlightMap();
  const expected = new Map();

  for (let step = 0; step < 5_000; step++) {
    const key = prng.u32() % 40;
    if (prng.u32() % 2 === 0) {
      actual.set(key, step);
      expected.set(key, step);
    } else {
      expect(actual.delete(key)).toBe(expected.delete(key));
    }
    expect(actual.oldest).toBe([...expected.values()][0]);
  }

  expect([...actual]).toEqual([...expected]);
  expect([...actual.keys()]).toEqual([...expected.keys()]);
  expect([...actual.values()]).toEqual([...expected.values()]);
  expect(actual.size).toBe(expected.size);
});

test('a visit skips the entries that are deleted meanwhile, also after a copy of the table', () => {
  const map = new InFlightMap();
  for (let key = 0; key < 2_000; key++) map.set(key, key);

  const visited = [];
  for (const [key] of map) {
    visited.push(key);
    map.delete(key);
    map.delete(key + 1);
  }

  expect(visited).toEqual(Array.from({ length: 1_000 }, (_, index) => 2 * index));
});

test('deleted entries stay out of the old generation, unlike those of a Map', () => {
  const oldBytes = () =>
    getHeapSpaceStatistics().find((each) => each.space_name === 'old_space').space_used_size;

  function promotedBytes(map) {
    globalThis.gc();
    globalThis.gc();
    const beforeBytes = oldBytes();
    for (let key = 0; key < 50_000; key++) {
      map.set(key, new Array(100).fill(key));
      map.delete(key - 3);
      if (key % 5_000 === 0) globalThis.gc({ type: 'minor' });
    }
    return oldBytes() - beforeBytes;
  }

  expect(promotedBytes(new InFlightMap())).toBeLessThan(promotedBytes(new Map()) / 10);
});
