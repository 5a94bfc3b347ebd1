import type { Timeline, TimelineSeries } from '../../foundation/telemetry/index.ts';
import type { DrillReport, DrillStep } from '../../operations/control/index.ts';

/** Plots client latency and throughput up to the start of the checks, with marks for faults and recovery. */
export function drillPlotsOf(report: DrillReport): readonly Timeline[] {
  const { drill, system, figures, steps } = report;
  const series = (name: string, read: (at: (typeof figures)[number]) => number): TimelineSeries => ({
    name,
    points: figures
      .map((each) => ({ atS: each.atS - each.forMs / 2000, value: read(each) }))
      .filter(({ value }) => value > 0),
  });
  const timesOf = (type: DrillStep['type']): readonly number[] =>
    steps.filter((step) => step.type === type).map(({ atS }) => atS);
  const shape = {
    durationS: figures.at(-1)?.atS ?? report.durationS,
    events: [
      { name: 'fault injected', atS: timesOf('broken') },
      { name: 'recovered', atS: timesOf('healed') },
    ],
    sections: [],
  };
  const name = `${drill} of ${system}`;
  return [
    {
      ...shape,
      title: `${name}: client latency`,
      description: 'The slowest response of each half second, and when faults were injected.',
      yLabel: 'slowest response, ms',
      series: [series('slowest', ({ slowestMs }) => slowestMs)],
    },
    {
      ...shape,
      title: `${name}: client throughput`,
      description: 'Responses and errors per second, and when faults were injected.',
      yLabel: 'requests/s',
      series: [
        series('responses', ({ operations, errors, forMs }) => ((operations - errors) * 1000) / forMs),
        series('errors', ({ errors, forMs }) => (errors * 1000) / forMs),
      ],
    },
  ];
}
