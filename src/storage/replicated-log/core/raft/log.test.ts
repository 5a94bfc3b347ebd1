import { describe, expect, it } from 'vitest';
import { forEachSeed } from '../../../../foundation/std/testing/index.ts';
import {
  formatRaftEntryShorthand,
  formatRaftLogShorthand,
  parseRaftEntryShorthand,
  parseRaftLogShorthand,
} from '../../testing/entries.ts';
import { InMemoryLog } from './log.ts';

function logOf(text: string, base = { term: 0, index: 0 }): InMemoryLog {
  const log = new InMemoryLog(base);
  for (const each of parseRaftLogShorthand(text)) log.append(each);
  return log;
}

/** Every entry ever appended, by index. */
type Model = readonly { readonly bytes: number }[];

const last = (model: Model): number => model.length - 1;

function bytesBehind(model: Model, index: number): number {
  return model.slice(index + 1).reduce((sum, { bytes }) => sum + bytes, 0);
}

describe('a log', () => {
  it('matches an array model under random appends, truncations and compactions', () => {
    forEachSeed(20, (prng) => {
      const log = new InMemoryLog();
      // The first element represents the log's base, the position before its first entry.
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
          const each = parseRaftEntryShorthand(`${term}c${step}`);
          log.append(each);
          model.push({ term, word: formatRaftEntryShorthand(each), bytes: each.encoded.byteLength });
        }
        expect(log.lastIndex).toBe(model.length - 1);
        expect(log.last).toEqual({ term: model.at(-1)?.term, index: model.length - 1 });
        expect(log.base).toEqual({ term: model[base]?.term, index: base });
        const index = prng.below(model.length + 2);
        expect(log.termAt(index)).toBe(index < base ? undefined : model[index]?.term);
        const here = log.entryAt(index);
        expect(here && formatRaftEntryShorthand(here)).toBe(index <= base ? undefined : model[index]?.word);
        const [entriesMax, bytesMax] = [prng.below(50), prng.below(500)];
        let beyond = base;
        while (last(model) - beyond > entriesMax || bytesBehind(model, beyond) > bytesMax) beyond++;
        expect(log.beyond(entriesMax, bytesMax)).toBe(beyond);
        const from = base + prng.below(model.length - base);
        expect(log.tail(from).map(formatRaftEntryShorthand)).toEqual(
          model.slice(from + 1).map(({ word }) => word),
        );
      }
    });
  });

  it('keeps its indexes correct after a large prefix is dropped', () => {
    const log = logOf('1 '.repeat(3_000));
    log.dropUntil(2_000);
    expect(log.batch(2_001, Number.POSITIVE_INFINITY).length).toBe(1_000);
    expect(log.entryAt(2_000)).toBeUndefined();
    log.truncate(2_001);
    expect(log.last).toEqual({ term: 1, index: 2_000 });
  });

  it('throws when an appended entry has a lower term', () => {
    expect(() => logOf('2 1')).toThrow('terms in a log never fall');
    expect(() => logOf('1', { term: 2, index: 5 })).toThrow('terms in a log never fall');
  });

  it('throws on truncation of entries that a snapshot covers', () => {
    const log = logOf('1 1 1');
    log.dropUntil(2);
    expect(() => log.truncate(2)).toThrow('what a snapshot covers is not cut off');
  });

  it('returns batches within the byte limit, but of at least one entry', () => {
    const log = logOf('1aaaa 1bbbb 1cccc');
    const { byteLength } = parseRaftEntryShorthand('1aaaa').encoded;
    const batch = (index: number, bytesMax: number): string =>
      log.batch(index, bytesMax).map(formatRaftEntryShorthand).join(' ');
    expect(batch(1, 2 * byteLength)).toBe('1aaaa 1bbbb');
    expect(batch(1, 2 * byteLength - 1)).toBe('1aaaa');
    expect(batch(2, 0)).toBe('1bbbb');
    expect(batch(4, 1_000)).toBe('');
  });

  it('restarts at the position of a snapshot after reset', () => {
    const log = logOf('1 1 1');
    log.dropUntil(1);
    log.reset({ term: 4, index: 9 });
    expect([log.base, log.last, formatRaftLogShorthand(log)]).toEqual([
      { term: 4, index: 9 },
      { term: 4, index: 9 },
      '',
    ]);
    log.append(parseRaftEntryShorthand('4x'));
    expect(log.entryAt(10)?.term).toBe(4);
  });

  it('finds the last position at which another log can match', () => {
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
