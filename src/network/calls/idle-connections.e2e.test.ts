import { afterEach, describe, expect, it } from 'vitest';
import { runIdleConnectionTest } from './testing/closing-server.ts';
import { CallsFixture } from './testing/stage.ts';

const stage = new CallsFixture();
const seed = Number(process.env.SEED ?? 1);

afterEach(() => stage.clear());

describe(`an upstream that closes idle connections as requests arrive, seed ${seed}`, () => {
  it.each(['request', 'dispatcher'] as const)(
    '%s: every GET succeeds, even with a single instance',
    async (way) => {
      const { answered, errors, retries, swallowed } = await runIdleConnectionTest(stage, {
        seed,
        way,
        method: 'GET',
        count: 2_000,
      });
      expect(errors).toEqual([]);
      expect(answered).toBe(2_000);
      // Some requests were dropped, and resending them did not count as a further attempt.
      expect(swallowed).toBeGreaterThan(0);
      expect(retries).toBe(0);
    },
  );

  it.each(['request', 'dispatcher'] as const)('%s: no POST arrives twice', async (way) => {
    const { answered, errors, seen } = await runIdleConnectionTest(stage, {
      seed,
      way,
      method: 'POST',
      count: 1_000,
    });
    expect(answered + errors.length).toBe(1_000);
    expect(Math.max(...seen.values())).toBe(1);
    for (const error of errors) {
      expect(error).toMatchObject({ code: 'unavailable', mayHaveExecuted: true });
    }
  });
});
