import type { DrillEvent, DrillPhase, DrillReport } from '../../../../operations/control/index.ts';
import type { ChartAnnotation } from '../../wire.ts';
import { limits } from '../limits.ts';

/** The current or last drill, derived from its events. */
export interface DrillProgress {
  readonly drill: string;
  readonly system: string;
  readonly startedMs: number;
  readonly lastMs: number;
  /**
   * The charts end at the last sample, because the checks that follow generate no load. For a short drill the
   * axis extends further.
   */
  readonly chartedToMs: number;
  readonly phase: DrillPhase;
  readonly isOver: boolean;
  readonly report: DrillReport | undefined;
  /** The drill was stopped, and not all instances recovered. */
  readonly isLeftBroken: boolean;
  readonly marks: readonly ChartAnnotation[];
  readonly timesMs: readonly number[];
  /** The highest latency of each sample, or null if no operation completed in it. */
  readonly slowestMs: readonly (number | null)[];
  readonly responsesPerS: readonly number[];
  readonly errorsPerS: readonly number[];
}

export function drillProgressOf(events: readonly DrillEvent[]): DrillProgress | undefined {
  const begun = events.find((event) => event.type === 'begun');
  if (begun === undefined) return undefined;
  const metrics = events.filter((event) => event.type === 'figures');
  const last = events.at(-1);
  return {
    drill: begun.drill,
    system: begun.system,
    startedMs: begun.atMs,
    lastMs: last?.atMs ?? begun.atMs,
    chartedToMs: Math.max(metrics.at(-1)?.atMs ?? 0, begun.atMs + limits.drillChartMinMs),
    phase: events.findLast((event) => event.type === 'phase')?.phase ?? 'warming-up',
    isOver: last?.type === 'verdict' || last?.type === 'abandoned',
    report: events.find((event) => event.type === 'verdict')?.report,
    isLeftBroken: last?.type === 'abandoned' && !last.healed,
    marks: events.flatMap((event) =>
      event.type === 'broken' || event.type === 'healed'
        ? { atMs: event.atMs, kind: event.type, text: event.text }
        : [],
    ),
    timesMs: metrics.map(({ atMs }) => atMs),
    slowestMs: metrics.map((each) => (each.operations === 0 ? null : each.slowestMs)),
    responsesPerS: metrics.map(({ operations, errors, forMs }) => ((operations - errors) * 1_000) / forMs),
    errorsPerS: metrics.map(({ errors, forMs }) => (errors * 1_000) / forMs),
  };
}
