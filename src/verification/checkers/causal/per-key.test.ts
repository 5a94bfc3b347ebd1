import { describe, expect, it } from 'vitest';
import { checkCausal, checkCausalPerKey } from './check.ts';
import { randomCausalHistory } from './testing/random-history.ts';
import { parseCausalHistoryShorthand } from './testing/story.ts';

function outcomeOf(verdict) {
  return verdict.ok ? 'consistent' : verdict.violation.kind;
}

describe('the causal checker with an order for each key', () => {
  it('accepts a value that outlives a delete, while the deleting side wins another key', () => {
    const history = parseCausalHistoryShorthand(`
      a: put x 1, put y 2, get y 3
      b: put y 3, delete x d1, get x 1`);
    expect(outcomeOf(checkCausal(history))).toBe('conflicting-order');
    expect(outcomeOf(checkCausalPerKey(history))).toBe('consistent');
  });

  it('rejects two writes of one key that readers saw in opposite orders', () => {
    const history = parseCausalHistoryShorthand(`
      a: put y 1, get y 2, put x 3
      b: put y 2, put x 4
      c: get x 3, get x 4
      d: get x 4, get x 3`);
    expect(outcomeOf(checkCausalPerKey(history))).toBe('conflicting-order');
  });

  it('rejects a deleted value whose delete the reader depends on through another key', () => {
    const history = parseCausalHistoryShorthand(`
      a: put x 1, delete x d1, put y 2
      b: get y 2, get x 1`);
    expect(outcomeOf(checkCausalPerKey(history))).toBe('resurrected-value');
  });

  it('differs from the global order only in conflicting orders', () => {
    for (let seed = 0; seed < 2_000; seed++) {
      const history = randomCausalHistory(seed, 40);
      const global = outcomeOf(checkCausal(history));
      const perKey = outcomeOf(checkCausalPerKey(history));
      if (global === 'conflicting-order') continue;

      expect(perKey === 'consistent', `seed ${seed}: ${global}`).toBe(global === 'consistent');
    }
  });
});
