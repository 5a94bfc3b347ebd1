import { describe, expect, it } from 'vitest';
import { blackHoleScenario } from './testing/black-hole.ts';
import { ejectionAndRecoveryScenario, fastFailureScenario } from './testing/failing-fast.ts';
import { flappingScenario } from './testing/flapping.ts';
import { outageScenario } from './testing/outage.ts';

describe('one instance of three', () => {
  it.each([
    { balance: 'p2c', kills: 3, perS: 250, delayMs: 100 },
    { balance: 'round-robin', kills: 5, perS: 150, delayMs: 30 },
  ] as const)(
    'killing and restarting one instance fails no GET and repeats no POST ($balance)',
    async (options) => {
      const figures = await flappingScenario(options);
      expect(figures.getFailures).toEqual([]);
      expect(figures.postFailuresUnowed).toEqual([]);
      expect(figures.postsRepeated).toEqual([]);
      expect(figures.gets).toBeGreaterThan(100);
      expect(figures.posts).toBeGreaterThan(50);
      // At least one kill hit requests in flight, so the test did not just kill an idle process.
      expect(figures.killsFelt).toBeGreaterThan(0);
    },
  );

  it.each(['cold', 'warm'] as const)(
    'a hanging instance (%s) fails no GET and only a few POSTs',
    async (begins) => {
      const figures = await blackHoleScenario({ begins, lastsMs: 4_500, perS: 75 });
      expect(figures.getFailures).toEqual([]);
      expect(figures.getsSettled).toBeGreaterThan(50);
      // If the calling process stalls, it occasionally tries the hanging instance again, but for fewer than
      // one call in twenty.
      expect(figures.timeoutsSettled).toBeLessThan((figures.getsSettled * 2) / 20);
      expect(figures.posts).toBeGreaterThan(200);
      expect(figures.postFailures.length).toBeLessThanOrEqual(10);
      expect(figures.postsRepeated).toEqual([]);
    },
  );

  it('an instance that responds 500 faster than others succeed gets under 10 % of calls', async () => {
    const figures = await fastFailureScenario({ delayMs: 5, lastsMs: 2_000, perS: 150 });
    expect(figures.failures).toEqual([]);
    expect(figures.calls).toBeGreaterThan(300);
    expect(figures.share).toBeLessThan(0.1);
  });

  it('an instance is ejected while it keeps failing, and restored by a probe once healed', async () => {
    const figures = await ejectionAndRecoveryScenario({ delayMs: 100, perS: 250 });
    expect(figures.failures).toEqual([]);
    expect(figures.story[0]).toBe('ejected');
    expect(figures.story.at(-1)).toBe('restored');
    // Only circuit breaker probes reach the ejected instance, one at a time. On a busy machine the first
    // probe may fail.
    expect(figures.story.filter((event) => event === 'probing')).toHaveLength(
      figures.attemptsWhileOut.length,
    );
    for (const attempt of figures.attemptsWhileOut) expect(attempt).toMatch(/^probe: /);
    expect(figures.attemptsWhileOut.at(-1)).toBe('probe: ok');
  });
});

describe('an outage of all instances', () => {
  it('an outage of all instances fails calls fast, and ends soon after one is back', async () => {
    const figures = await outageScenario({ downMs: 2_000, perS: 100 });
    expect(figures.down.length).toBeGreaterThan(100);
    expect(figures.downFailures).toHaveLength(figures.down.length);
    expect(figures.downP99Ms).toBeLessThan(500);
    expect(figures.downUnsent).toHaveLength(figures.down.length);
    for (const sentence of figures.sentences) {
      expect(sentence).toMatch(/^subject-N at N\.N\.N\.N:N cannot be reached \(/);
    }
    expect(figures.firstSuccessMs).toBeLessThan(6_000);
    expect(figures.after).toBeGreaterThan(50);
    expect(figures.afterFailures).toEqual([]);
  });
});
