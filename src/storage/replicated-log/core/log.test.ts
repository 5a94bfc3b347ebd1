import { describe, expect, it } from 'vitest';
import { forSeeds } from '../../../foundation/std/testing/index.ts';
import { entries, entry, wordOf, wordsOf } from '../testing/entries.ts';
import { Log } from './log.ts';

function logOf(text: string, base = { term: 0, index: 0 }): Log {
  const log = new Log(base);
  for (const each of entries(text)) log.append(each);
  return log;
}

/** All there ever was, by index. */
type Model = readonly { readonly bytes: number }[];

const last = (model: Model): number => model.length - 1;

function bytesBehind(model: Model, index: number): number {
  return model.slice(index + 1).reduce((sum, { bytes }) => sum + bytes, 0);
}

describe('a log', () => {
  it('does what an array does, whatever is put in, cut off and dropped', () => {
    forSeeds(20, (prng) => {
      const log = new Log();
      // The first stands for the base.
      const model = [{ term: 0, word: '', bytes: 0 }];
      let base = 0;
      for (let step = 0; step < 200; step++) {
        const die = prng.below(12);
        if (die === 0 && last(model) > base) {
          const index = base + 1 + prng.below(last(model) - base + 2);
          log.truncate(index);
          model.length = Math.min(model.length, index);
        } else if (die === 1) {
          const index = prng.below(last(model) + 1);
          log.dropUntil(index);
          base = Math.max(base, index);
        } else {
          const term = (model.at(-1)?.term ?? 0) + (prng.chance(0.2) ? 1 : 0);
          const each = entry(`${term}c${step}`);
          log.append(each);
          model.push({ term, word: wordOf(each), bytes: each.encoded.byteLength });
        }
        expect(log.lastIndex).toBe(model.length - 1);
        expect(log.last).toEqual({ term: model.at(-1)?.term, index: model.length - 1 });
        expect(log.base).toEqual({ term: model[base]?.term, index: base });
        const index = prng.below(model.length + 2);
        expect(log.termAt(index)).toBe(index < base ? undefined : model[index]?.term);
        const here = log.entryAt(index);
        expect(here && wordOf(here)).toBe(index <= base ? undefined : model[index]?.word);
        const [entriesMax, bytesMax] = [prng.below(50), prng.below(500)];
        let beyond = base;
        while (last(model) - beyond > entriesMax || bytesBehind(model, beyond) > bytesMax) beyond++;
        expect(log.beyond(entriesMax, bytesMax)).toBe(beyond);
        const from = base + prng.below(model.length - base);
        expect(log.tail(from).map(wordOf)).toEqual(model.slice(from + 1).map(({ word }) => word));
      }
    });
  });

  it('lets go of what is dropped before long', () => {
    const log = logOf('1 '.repeat(3_000));
    log.dropUntil(2_000);
    expect(log.batch(2_001, Number.POSITIVE_INFINITY).length).toBe(1_000);
    expect(log.entryAt(2_000)).toBeUndefined();
    log.truncate(2_001);
    expect(log.last).toEqual({ term: 1, index: 2_000 });
  });

  it('has terms that never fall', () => {
    expect(() => logOf('2 1')).toThrow('terms in a log never fall');
    expect(() => logOf('1', { term: 2, index: 5 })).toThrow('terms in a log never fall');
  });

  it('does not cut off what a snapshot covers', () => {
    const log = logOf('1 1 1');
    log.dropUntil(2);
    expect(() => log.truncate(2)).toThrow('what a snapshot covers is not cut off');
  });

  it('gives batches of so many bytes, of one entry at least', () => {
    const log = logOf('1aaaa 1bbbb 1cccc');
    const { byteLength } = entry('1aaaa').encoded;
    const batch = (index: number, bytesMax: number): string =>
      log.batch(index, bytesMax).map(wordOf).join(' ');
    expect(batch(1, 2 * byteLength)).toBe('1aaaa 1bbbb');
    expect(batch(1, 2 * byteLength - 1)).toBe('1aaaa');
    expect(batch(2, 0)).toBe('1bbbb');
    expect(batch(4, 1_000)).toBe('');
  });

  it('begins anew behind a snapshot', () => {
    const log = logOf('1 1 1');
    log.dropUntil(1);
    log.reset({ term: 4, index: 9 });
    expect([log.base, log.last, wordsOf(log)]).toEqual([{ term: 4, index: 9 }, { term: 4, index: 9 }, '']);
    log.append(entry('4x'));
    expect(log.entryAt(10)?.term).toBe(4);
  });

  it('finds the last place where another log can agree with it', () => {
    const log = logOf('1 1 2 2 4 4');
    expect(log.lastUpTo(3, 6)).toEqual({ term: 2, index: 4 });
    expect(log.lastUpTo(4, 9)).toEqual({ term: 4, index: 6 });
    expect(log.lastUpTo(4, 5)).toEqual({ term: 4, index: 5 });
    expect(log.lastUpTo(0, 6)).toEqual({ term: 0, index: 0 });
    log.dropUntil(4);
    expect(log.lastUpTo(1, 6)).toEqual({ term: 2, index: 4 });
    expect(log.lastUpTo(1, 3)).toEqual({ term: 0, index: 3 });
  });
});
