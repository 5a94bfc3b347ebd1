import { percentile } from '../measure/percentile.ts';
import type {
  StoreScalingMeasurement,
  StoreScalingParameters,
  StoreScalingWorkload,
} from './measurement.ts';
import {
  type LinkTrafficByCategory,
  type LinkTrafficCategory,
  linkTrafficCategories,
  sumLinkTraffic,
} from './traffic.ts';

export interface SizeStatistics {
  readonly mean: number;
  readonly p50: number;
  readonly p99: number;
  readonly max: number;
}

/** The aggregated results of one setting, over one run per seed. */
export interface StoreScalingSummary {
  readonly setting: StoreScalingParameters;
  readonly tokens: SizeStatistics;
  readonly readersTokens: SizeStatistics;
  readonly entriesMax: number;
  readonly perWrite: LinkTrafficByCategory;
  readonly perWriteTotal: number;
  readonly idlePerS: LinkTrafficByCategory;
  readonly idlePerSTotal: number;
  readonly origins: number;
  readonly claimPairs: number;
  readonly writesPerS: number;
  readonly failures: number;
  /** The relative difference between the highest and lowest bytes per write across seeds. */
  readonly spread: number;
}

export function aggregateStoreScalingRuns(
  setting: StoreScalingParameters,
  runs: readonly StoreScalingMeasurement[],
  load: StoreScalingWorkload,
): StoreScalingSummary {
  const sum = (of: (run: StoreScalingMeasurement) => number): number =>
    runs.reduce((all, run) => all + of(run), 0);
  const most = (of: (run: StoreScalingMeasurement) => number): number => Math.max(...runs.map(of));
  const writes = sum((run) => run.writes);
  const idleS = (runs.length * load.idleMs) / 1_000;
  const perWrite = amounts((purpose) => sum(({ bytes }) => bytes[purpose]) / writes);
  const idlePerS = amounts((purpose) => sum(({ idleBytes }) => idleBytes[purpose]) / idleS);
  const totals = runs.map((run) => sumLinkTraffic(run.bytes) / run.writes);
  return {
    setting,
    tokens: sizesOf(runs.flatMap(({ tokens }) => tokens)),
    readersTokens: sizesOf(runs.flatMap(({ readersTokens }) => readersTokens)),
    entriesMax: most(({ entriesMax }) => entriesMax),
    perWrite,
    perWriteTotal: sumLinkTraffic(perWrite),
    idlePerS,
    idlePerSTotal: sumLinkTraffic(idlePerS),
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

function amounts(of: (purpose: LinkTrafficCategory) => number): LinkTrafficByCategory {
  return Object.fromEntries(
    linkTrafficCategories.map((purpose) => [purpose, of(purpose)]),
  ) as unknown as LinkTrafficByCategory;
}
