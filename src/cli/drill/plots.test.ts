import { expect, it } from 'vitest';
import type { DrillReport } from '../../operations/control/index.ts';
import { drillPlotsOf } from './plots.ts';

const report: DrillReport = {
  ...{ drill: 'kill', summary: '', system: 'shop', startedAt: '', ok: true },
  ...{ operations: 50, errors: 0, firstErrors: [], longestStallMs: 9, checks: [], steps: [] },
  durationS: 30,
  figures: [{ atS: 20, forMs: 500, operations: 50, errors: 0, slowestMs: 9 }],
};

it('ends the plots at the last sample, before the checks', () => {
  expect(drillPlotsOf(report).map(({ durationS }) => durationS)).toEqual([20, 20]);
});

it("uses the drill's duration for the plots when there are no samples", () => {
  expect(drillPlotsOf({ ...report, figures: [] }).map(({ durationS }) => durationS)).toEqual([30, 30]);
});
