import { expect, it } from 'vitest';
import type { DrillEvent } from '../../../../operations/control/index.ts';
import { progressOf } from './progress.ts';

const begun: DrillEvent = { type: 'begun', atMs: 0, drill: 'kill', system: 'shop' };

it('knows of no wait where nobody got an answer: it is none of 0 ms', () => {
  const figures = { type: 'figures', forMs: 500, errors: 0 } as const;
  const course = progressOf([
    begun,
    { ...figures, atMs: 500, operations: 9, slowestMs: 12 },
    { ...figures, atMs: 1_000, operations: 0, slowestMs: 0 },
    { ...figures, atMs: 1_500, operations: 1, slowestMs: 700 },
  ]);
  expect(course?.slowestMs).toEqual([12, null, 700]);
});

it('shows no time on its charts in which the clients only check', () => {
  const figures = { type: 'figures', forMs: 500, operations: 9, errors: 0, slowestMs: 1 } as const;
  const course = progressOf([
    begun,
    { ...figures, atMs: 20_000 },
    { type: 'phase', atMs: 20_100, phase: 'checking' },
    { type: 'abandoned', atMs: 50_000, healed: true },
  ]);
  expect(course).toMatchObject({ lastMs: 50_000, chartedToMs: 20_000 });
});

it.each([true, false])('tells of a drill that was stopped whether all is healed: %s', (healed) => {
  const course = progressOf([begun, { type: 'abandoned', atMs: 1, healed }]);
  expect(course).toMatchObject({ isOver: true, report: undefined, isLeftBroken: !healed });
});
