import { expect, it } from 'vitest';
import type { DrillEvent } from '../../../../operations/control/index.ts';
import { drillProgressOf } from './progress.ts';

const begun: DrillEvent = { type: 'begun', atMs: 0, drill: 'kill', system: 'shop' };

it('shows no latency, rather than 0 ms, for a sample without operations', () => {
  const metrics = { type: 'figures', forMs: 500, errors: 0 } as const;
  const course = drillProgressOf([
    begun,
    { ...metrics, atMs: 500, operations: 9, slowestMs: 12 },
    { ...metrics, atMs: 1_000, operations: 0, slowestMs: 0 },
    { ...metrics, atMs: 1_500, operations: 1, slowestMs: 700 },
  ]);
  expect(course?.slowestMs).toEqual([12, null, 700]);
});

it('excludes the checking phase from the drill charts', () => {
  const metrics = { type: 'figures', forMs: 500, operations: 9, errors: 0, slowestMs: 1 } as const;
  const course = drillProgressOf([
    begun,
    { ...metrics, atMs: 20_000 },
    { type: 'phase', atMs: 20_100, phase: 'checking' },
    { type: 'abandoned', atMs: 50_000, healed: true },
  ]);
  expect(course).toMatchObject({ lastMs: 50_000, chartedToMs: 20_000 });
});

it.each([true, false])('shows whether a stopped drill was healed: %s', (healed) => {
  const course = drillProgressOf([begun, { type: 'abandoned', atMs: 1, healed }]);
  expect(course).toMatchObject({ isOver: true, report: undefined, isLeftBroken: !healed });
});
