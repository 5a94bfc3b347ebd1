import { describe, expect, it } from 'vitest';
import { checkCausal } from './check.ts';
import { randomCausalHistory } from './testing/random-history.ts';
import { isCausallyConsistent, passesReferenceChecker } from './testing/reference.ts';

const seeds = 10_000;
const longerSeeds = 500;

describe('the causal checker and the reference definition', () => {
  it('the checker and the reference agree on small consistent and inconsistent histories', () => {
    const wrong = { found: 0, missed: 0 };
    for (let seed = 0; seed < seeds; seed++) {
      const history = randomCausalHistory(seed);
      const isOk = checkCausal(history).ok;
      const isRight = isCausallyConsistent(history);
      if (isOk !== passesReferenceChecker(history) || (isRight && !isOk)) {
        expect.fail(`randomCausalHistory(${seed}): the checker says ${isOk}, the definition ${isRight}.`);
      }
      if (!isRight) wrong[isOk ? 'missed' : 'found']++;
    }
    // Both consistent and inconsistent histories must be common. Only a few violations may require the
    // exhaustive search that the checker omits.
    expect(wrong.found).toBeGreaterThan(seeds / 5);
    expect(wrong.found).toBeLessThan((4 * seeds) / 5);
    expect(wrong.missed).toBeLessThan(wrong.found / 100);
  });

  it('the checker and the reference agree on histories of up to 70 operations', () => {
    let wrong = 0;
    for (let seed = 0; seed < longerSeeds; seed++) {
      const history = randomCausalHistory(seed, 70);
      const isOk = checkCausal(history).ok;
      expect(isOk, `randomCausalHistory(${seed}, 70) accepted`).toBe(passesReferenceChecker(history));
      if (!isOk) wrong++;
    }
    expect(wrong).toBeGreaterThan(longerSeeds / 5);
    expect(wrong).toBeLessThan((4 * longerSeeds) / 5);
  });
});
