import { describe, expect, it } from 'vitest';
import { Prng } from '../../../foundation/std/index.ts';
import { checkLog } from './check.ts';
import { isValidLogHistory } from './testing/definition.ts';
import { generateShortLogHistory } from './testing/model-log.ts';
import { logHistoryMutations } from './testing/mutations.ts';

const seedsMax = 20_000;
/** The number of incorrect histories to test for each mutation. */
const wanted = 300;

describe.each(logHistoryMutations)('$name', ({ changed, kinds }) => {
  it('the mutation is detected with an expected violation kind', () => {
    let wrong = 0;
    for (let seed = 0; seed < seedsMax && wrong < wanted; seed++) {
      const history = changed(generateShortLogHistory(seed), new Prng(seed));
      if (history === undefined) continue;
      const verdict = checkLog(history);
      expect(verdict.ok, `seed ${seed}: ${JSON.stringify(verdict)}`).toBe(isValidLogHistory(history));
      if (verdict.ok) continue;
      expect(kinds, `seed ${seed}`).toContain(verdict.violation.kind);
      wrong++;
    }
    expect(wrong).toBe(wanted);
  });
});

it('accepts unmutated histories, with or without final logs', () => {
  for (let seed = 0; seed < 5_000; seed++) {
    const history = generateShortLogHistory(seed);
    expect(checkLog(history), `generateShortLogHistory(${seed})`).toEqual({ ok: true });
    expect(checkLog({ ...history, finals: [] }), `generateShortLogHistory(${seed})`).toEqual({ ok: true });
  }
});

it('agrees with the reference definition on histories with several mutations', () => {
  let wrong = 0;
  for (let seed = 0; seed < 10_000; seed++) {
    const prng = new Prng(seed);
    let history = generateShortLogHistory(seed);
    for (let changes = prng.below(4); changes > 0; changes--) {
      history =
        logHistoryMutations[prng.below(logHistoryMutations.length)]?.changed(history, prng) ?? history;
    }
    const verdict = checkLog(history);
    expect(verdict.ok, `seed ${seed}: ${JSON.stringify(verdict)}`).toBe(isValidLogHistory(history));
    if (!verdict.ok) wrong++;
  }
  expect(wrong).toBeGreaterThan(4_000);
  expect(wrong).toBeLessThan(9_000);
});
