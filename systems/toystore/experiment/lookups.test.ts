import { expect, it } from 'vitest';
import { showEviction, showHit } from './lookups.ts';

/** A front end whose cache holds `size` toys. A size of 0 stands for CACHE=off. */
function frontEnd(size, { held = [], countsUse = true } = {}) {
  return {
    addressOf: () => 'http://front-end',
    read: async () => ({ data: { held } }),
    async send({ url }) {
      const toy = url.split('/').at(-1);
      const isHit = held.includes(toy);
      if (!isHit || countsUse) held = [toy, ...held.filter((each) => each !== toy)].slice(0, size);

      const headers = new Headers(size === 0 ? {} : { 'x-cache': isHit ? 'hit' : 'miss' });
      return { status: 200, headers, body: { data: { quantity: 1 } } };
    },
  };
}

it('sees the least recently used toy evicted, whatever was cached before', async () => {
  expect(await showEviction(frontEnd(10, { held: ['Kite', 'Uno', 'Fox'] }))).toEqual({
    text: 'Tux was used again, and then Kite evicted Uno.',
    isAsExpected: true,
  });
});

it('says which toy should have gone if a use does not count', async () => {
  expect(await showEviction(frontEnd(10, { countsUse: false }))).toEqual({
    text: 'Tux was used again, and then Kite evicted Tux. The least recently used was Uno.',
    isAsExpected: false,
  });
});

it.each([
  [0, 'CACHE=off'],
  [1, 'CACHE_SIZE'],
  [11, 'CACHE_SIZE'],
])('names the setting if the cache holds %i toys', async (size, setting) => {
  expect(await showEviction(frontEnd(size))).toEqual({
    text: expect.stringContaining(setting),
    isAsExpected: false,
  });
});

it('names CACHE=off instead of a hit', async () => {
  expect(await showHit('Tux', frontEnd(0))).toEqual({
    text: expect.stringContaining('CACHE=off'),
    isAsExpected: false,
  });
});
