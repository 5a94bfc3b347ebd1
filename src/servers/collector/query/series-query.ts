import type { TelemetrySourceFilter, TimeRange } from './query-string.ts';

export interface SeriesQuery extends TelemetrySourceFilter, TimeRange {
  readonly name: string;
  readonly stepMs: number;
  /** `service`, `instance`, or an attribute of the points or of their resource. */
  readonly by: readonly string[];
  /** From 0 to 1, for histograms. */
  readonly quantiles: readonly number[];
  /** How the values of several gauge or total series are aggregated. */
  readonly combine: Aggregation;
}

export const aggregations = ['sum', 'mean', 'max', 'min'] as const;
export type Aggregation = (typeof aggregations)[number];
