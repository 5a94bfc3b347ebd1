import { expect, it } from 'vitest';
import { DrillClientStats } from './client-stats.ts';
import { limits } from './limits.ts';

it('counts operations per sample and in total', () => {
  const tally = new DrillClientStats(0);
  tally.record({ client: 'a', startMs: 10 }, 30);
  tally.record({ client: 'b', startMs: 10, error: 'no' }, 15);
  expect(tally.take(500)).toEqual({ forMs: 500, operations: 2, errors: 1, slowestMs: 20 });
  tally.record({ client: 'a', startMs: 600 }, 601);
  expect(tally.take(1000)).toEqual({ forMs: 500, operations: 1, errors: 0, slowestMs: 1 });
  expect([tally.operations, tally.errors, tally.firstErrors]).toEqual([3, 1, ['b: no']]);
});

it("measures a stall from a client's first failure to its next success", () => {
  const tally = new DrillClientStats(0);
  tally.record({ client: 'a', startMs: 100, error: 'refused' }, 110);
  tally.record({ client: 'b', startMs: 100 }, 120);
  tally.record({ client: 'a', startMs: 400, error: 'refused' }, 410);
  expect(tally.longestStallMs).toBe(310);
  tally.record({ client: 'a', startMs: 700 }, 750);
  expect(tally.longestStallMs).toBe(650);
  tally.record({ client: 'a', startMs: 800 }, 810);
  expect(tally.longestStallMs).toBe(650);
});

it('counts operations after the end only if they fail or end a stall', () => {
  const tally = new DrillClientStats(0);
  tally.record({ client: 'b', startMs: 800, error: 'no' }, 900);
  tally.end(1_000);
  tally.record({ client: 'a', startMs: 990 }, 1_040);
  tally.record({ client: 'a', startMs: 1_100 }, 9_000);
  expect([tally.operations, tally.errors, tally.longestStallMs]).toEqual([2, 1, 100]);
  tally.record({ client: 'b', startMs: 1_100 }, 1_200);
  expect([tally.operations, tally.errors, tally.longestStallMs]).toEqual([3, 1, 400]);
  tally.record({ client: 'a', startMs: 9_000, error: 'lost' }, 9_010);
  expect([tally.operations, tally.errors, tally.longestStallMs]).toEqual([4, 2, 400]);
  expect(tally.firstErrors).toEqual(['b: no', 'a: lost']);
});

it('keeps only the first few errors, and truncates each', () => {
  const tally = new DrillClientStats(0);
  for (let count = 0; count < 100; count++) {
    tally.record({ client: `c${count}`, startMs: 0, error: 'x'.repeat(10_000) }, 1);
  }
  expect([tally.errors, tally.firstErrors.length]).toEqual([100, limits.errorsShownMax]);
  expect(tally.firstErrors[0]?.length).toBeLessThanOrEqual(limits.errorCharactersMax + 4);
});
