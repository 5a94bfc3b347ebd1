import { afterEach, expect, it } from 'vitest';
import { seedOf } from '../../foundation/host/acceptance/index.ts';
import { runIdleConnectionTest } from './testing/closing-server.ts';
import { CallsFixture } from './testing/stage.ts';

const stage = new CallsFixture();
const seed = seedOf(import.meta.url);

afterEach(() => stage.clear());

it.each(['request', 'dispatcher'] as const)(
  `%s: 10,000 GETs to an instance that closes idle connections, seed ${seed}: none fails`,
  async (way) => {
    const outcome = await runIdleConnectionTest(stage, { seed, way, method: 'GET', count: 10_000 });
    expect(outcome.errors).toEqual([]);
    expect(outcome.answered).toBe(10_000);
  },
);

it(`none of 10,000 POSTs arrives twice when idle connections close, seed ${seed}`, async () => {
  const options = { seed, way: 'request', method: 'POST', count: 10_000 } as const;
  const { answered, errors, seen } = await runIdleConnectionTest(stage, options);
  expect(answered + errors.length).toBe(10_000);
  expect(Math.max(...seen.values())).toBe(1);
});
