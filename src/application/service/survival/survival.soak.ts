import { describe, expect, inject, it } from 'vitest';
import { limits } from '../../../network/calls/index.ts';
import { blackHoleScenario } from './testing/black-hole.ts';
import { ejectionAndRecoveryScenario, fastFailureScenario } from './testing/failing-fast.ts';
import { flappingScenario } from './testing/flapping.ts';
import { outageScenario } from './testing/outage.ts';
import { failureStormScenario } from './testing/storm.ts';

const kills = inject('isFull') ? 80 : 20;
const stormMs = inject('isFull') ? 60_000 : 15_000;

const timeoutMs = 5 * 60_000;

describe('one instance of three', () => {
  it.each(['p2c', 'round-robin'] as const)(
    `killing one instance ${kills} times fails no GET and repeats no POST (%s)`,
    async (balance) => {
      const figures = await flappingScenario({ kills, perS: 300, delayMs: 20, balance });
      expect(figures.getFailures).toEqual([]);
      expect(figures.postFailuresUnowed).toEqual([]);
      expect(figures.postsRepeated).toEqual([]);
    },
    timeoutMs,
  );

  it.each(['cold', 'warm'] as const)(
    'an instance that hangs for 30 s fails no GET and only a few POSTs (%s)',
    async (begins) => {
      const figures = await blackHoleScenario({ begins, lastsMs: 30_000, perS: 200 });
      expect(figures.getFailures).toEqual([]);
      expect(figures.settledP99Ms).toBeLessThan(250);
      // Normally one POST fails, but a stall of the caller makes all instances look slow. Then it takes five
      // consecutive failures to eject the instance, and the POSTs in flight at that time fail too.
      expect(figures.postFailures.length).toBeLessThanOrEqual(10);
      expect(figures.postsRepeated).toEqual([]);
    },
    timeoutMs,
  );

  it.each(inject('isFull') ? [5, 20, 100] : [20])(
    'an instance that responds 500 at once gets under 2 % of calls if others take %i ms',
    async (delayMs) => {
      const figures = await fastFailureScenario({ delayMs, lastsMs: 60_000, perS: 200 });
      expect(figures.failures).toEqual([]);
      expect(figures.share).toBeLessThan(0.02);
    },
    timeoutMs,
  );

  it(
    'an instance is ejected without a failed call, and restored by a single probe once healed',
    async () => {
      const figures = await ejectionAndRecoveryScenario({ delayMs: 100, perS: 300 });
      expect(figures.failures).toEqual([]);
      expect(figures.attemptsWhileOut).toEqual(['probe: ok']);
    },
    timeoutMs,
  );
});

describe('an outage of all instances', () => {
  it(
    'a 30 s outage of all instances fails calls fast, and ends soon after one is back',
    async () => {
      const figures = await outageScenario({ downMs: 30_000, perS: 200 });
      expect(figures.downFailures).toHaveLength(figures.down.length);
      expect(figures.downP99Ms).toBeLessThan(100);
      expect(figures.firstSuccessMs).toBeLessThanOrEqual(limits.unreachableMaxMs);
      expect(figures.afterFailures).toEqual([]);
    },
    timeoutMs,
  );

  it.each(['answers 503', 'resets after reading', 'is not listening'] as const)(
    'keeps retries within the budget at 500 requests/s when the service %s',
    async (trouble) => {
      const figures = await failureStormScenario({ trouble, lastsMs: stormMs, perS: 500 });
      const freeMax = trouble === 'is not listening' ? figures.freeMax : 0;
      expect(figures.attempts).toBeLessThanOrEqual(figures.allowed + limits.retryBudgetSavedMin + freeMax);
      expect(figures.wellAnswered).toBe(0);
    },
    timeoutMs,
  );
});
