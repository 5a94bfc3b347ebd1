import { describe, expect, it } from 'vitest';
import { limits } from '../../../network/calls/index.ts';
import { failureStormScenario } from './testing/storm.ts';

describe('retry amplification at 500 requests/s', () => {
  it.each(['answers 503', 'resets after reading', 'is not listening'] as const)(
    'stays within the retry budget when the service %s',
    async (trouble) => {
      const figures = await failureStormScenario({ trouble, lastsMs: 5_000, perS: 500 });
      expect(figures.calls).toBeGreaterThan(1_500);
      expect(figures.wellAnswered).toBe(0);
      const freeMax = trouble === 'is not listening' ? figures.freeMax : 0;
      const allowed = figures.allowed + limits.retryBudgetSavedMin + freeMax;
      expect(figures.attempts).toBeLessThanOrEqual(allowed);
      expect(figures.seen).toBeLessThanOrEqual(figures.attempts);
      if (trouble !== 'is not listening') expect(figures.seen).toBeGreaterThanOrEqual(figures.calls);
    },
  );
});
