import { expect, it } from 'vitest';
import { nodeHost } from '../../foundation/host/node/index.ts';
import { Prng } from '../../foundation/std/index.ts';
import { Cache } from './index.ts';

const keysCount = 1_000;
const readsCount = 100_000;

/** Zipf's law with exponent 1: the second key is read half as often as the first, and so on. */
function zipf(): number[] {
  const weights = Array.from({ length: keysCount }, (_, index) => 1 / (index + 1));
  const sum = weights.reduce((total, weight) => total + weight, 0);
  return weights.map((weight) => weight / sum);
}

/**
 * The hit rate of an ideal LRU under independent reads: Che's approximation (Che, Tung and Wang, 2002), which
 * is exact for large caches. A key is cached if it was read within the time it takes to read as many distinct
 * keys as the cache holds.
 */
function expectedHitRate(chances: readonly number[], room: number): number {
  const present = (time: number): number => chances.reduce((sum, p) => sum + 1 - Math.exp(-p * time), 0);
  let [low, high] = [0, 1e7];
  for (let step = 0; step < 100; step++) {
    const middle = (low + high) / 2;
    if (present(middle) < room) low = middle;
    else high = middle;
  }
  return chances.reduce((sum, p) => sum + p * (1 - Math.exp(-p * low)), 0);
}

function draw(cumulated: readonly number[], at: number): number {
  let [low, high] = [0, cumulated.length - 1];
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((cumulated[middle] as number) <= at) low = middle + 1;
    else high = middle;
  }
  return low;
}

it.each([10, 50, 200, 500])('matches the hit rate of an ideal LRU that holds %i of 1,000 keys', (room) => {
  const chances = zipf();
  let sum = 0;
  const cumulated = chances.map((chance) => (sum += chance));
  const prng = new Prng(room);
  const { clock } = nodeHost({ faultsAllowed: false });
  const cache = new Cache<number>({ clock, entriesMax: room });
  for (let read = 0; read < readsCount; read++) {
    const key = draw(cumulated, prng.fraction());
    cache.ask(
      `${key}`,
      (done) => done({ ok: true, value: key }),
      () => {},
    );
  }
  const { hits } = cache.statistics;
  expect(Math.abs(hits / readsCount - expectedHitRate(chances, room))).toBeLessThan(0.01);
});
