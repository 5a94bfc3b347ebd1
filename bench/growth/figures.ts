import { percentile } from '../measure/percentile.ts';
import type { GrowthMeasurement, GrowthParameters, GrowthWorkload } from './measurement.ts';
import { sumTraffic, type TrafficByCategory, type TrafficCategory, trafficCategories } from './traffic.ts';

export interface SizeStatistics {
  readonly mean: number;
  readonly p50: number;
  readonly p99: number;
  readonly max: number;
}

/** The aggregated results of one setting, over one run per seed. */
export interface GrowthFigures {
  readonly setting: GrowthParameters;
  readonly tokens: SizeStatistics;
  readonly readersTokens: SizeStatistics;
  readonly entriesMax: number;
  readonly perWrite: TrafficByCategory;
  readonly perWriteTotal: number;
  readonly idlePerS: TrafficByCategory;
  readonly idlePerSTotal: number;
  readonly origins: number;
  readonly claimPairs: number;
  readonly writesPerS: number;
  readonly failures: number;
  /** The relative difference between the highest and lowest bytes per write across seeds. */
  readonly spread: number;
}

export function aggregateGrowthRuns(
  setting: GrowthParameters,
  runs: readonly GrowthMeasurement[],
  load: GrowthWorkload,
): GrowthFigures {
  const sum = (of: (run: GrowthMeasurement) => number): number =>
    runs.reduce((all, run) => all + of(run), 0);
  const most = (of: (run: GrowthMeasurement) => number): number => Math.max(...runs.map(of));
  const writes = sum((run) => run.writes);
  const idleS = (runs.length * load.idleMs) / 1_000;
  const perWrite = amounts((purpose) => sum(({ bytes }) => bytes[purpose]) / writes);
  const idlePerS = amounts((purpose) => sum(({ idleBytes }) => idleBytes[purpose]) / idleS);
  const totals = runs.map((run) => sumTraffic(run.bytes) / run.writes);
  return {
    setting,
    tokens: sizesOf(runs.flatMap(({ tokens }) => tokens)),
    readersTokens: sizesOf(runs.flatMap(({ readersTokens }) => readersTokens)),
    entriesMax: most(({ entriesMax }) => entriesMax),
    perWrite,
    perWriteTotal: sumTraffic(perWrite),
    idlePerS,
    idlePerSTotal: sumTraffic(idlePerS),
    origins: most(({ origins }) => origins),
    claimPairs: most(({ claimPairs }) => claimPairs),
    writesPerS: writes / ((runs.length * load.measuredMs) / 1_000),
    failures: sum(({ failures }) => failures),
    spread: Math.max(...totals) / Math.min(...totals) - 1,
  };
}

function sizesOf(bytes: readonly number[]): SizeStatistics {
  const mean = bytes.reduce((sum, each) => sum + each, 0) / bytes.length;
  return { mean, p50: percentile(bytes, 0.5), p99: percentile(bytes, 0.99), max: percentile(bytes, 1) };
}

function amounts(of: (purpose: TrafficCategory) => number): TrafficByCategory {
  return Object.fromEntries(
    trafficCategories.map((purpose) => [purpose, of(purpose)]),
  ) as unknown as TrafficByCategory;
}
