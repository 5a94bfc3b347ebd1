import { expect, it } from 'vitest';
import { forEachSeed } from '../../../foundation/std/testing/index.ts';
import { LruMap } from './lru.ts';

/** A reference model of an LRU: a list with the most recently used entry first. */
class Model {
  readonly #room: number;
  entries: (readonly [string, number])[] = [];

  constructor(room: number) {
    this.#room = room;
  }

  get(key: string): number | undefined {
    const found = this.entries.find(([known]) => known === key);
    if (found !== undefined) this.entries = [found, ...this.entries.filter((entry) => entry !== found)];
    return found?.[1];
  }

  set(key: string, value: number): boolean {
    this.delete(key);
    this.entries.unshift([key, value]);
    return this.entries.splice(this.#room).length > 0;
  }

  delete(key: string): boolean {
    const before = this.entries.length;
    this.entries = this.entries.filter(([known]) => known !== key);
    return this.entries.length < before;
  }
}

it('Lru behaves like the reference model under random operations', () => {
  forEachSeed(100, (prng) => {
    const room = prng.below(6);
    const lru = new LruMap<number>(room);
    const model = new Model(room);
    for (let step = 0; step < 100; step++) {
      const key = `${prng.below(9)}`;
      const what = prng.below(20);
      if (what < 9) expect(lru.get(key)).toBe(model.get(key));
      else if (what < 17) expect(lru.set(key, step)).toBe(model.set(key, step));
      else if (what < 19) expect(lru.delete(key)).toBe(model.delete(key));
      else if (prng.chance(0.2)) {
        lru.clear();
        model.entries = [];
      }
      expect([...lru.entries()]).toEqual(model.entries);
      expect(lru.size).toBe(model.entries.length);
    }
  });
});
