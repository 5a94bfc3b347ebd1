import type { LoadTestPhase, RoundSummary } from './results.ts';

/** The median of some rounds' values, and their quartiles. */
export interface Spread {
  readonly low: number;
  readonly median: number;
  readonly high: number;
}

/** The latency with the cache divided by that without it, at one order probability. */
export interface CacheComparison {
  readonly chance: number;
  /** The share of the lookups that the cache served. */
  readonly hitRate: number;
  readonly lookups: Spread | undefined;
  readonly orders: Spread | undefined;
}

/** Leaves out the rounds without a value, and returns undefined if none remains. */
export function spreadOf(values: readonly (number | null)[]): Spread | undefined {
  const sorted = values.filter((value) => value !== null).sort((one, other) => one - other);
  const quantile = (share: number): number => sorted[Math.round(share * (sorted.length - 1))] ?? Number.NaN;
  if (sorted.length === 0) return undefined;
  return { low: quantile(0.25), median: quantile(0.5), high: quantile(0.75) };
}

/** Compares the averages of neighbouring rounds, so that a slow moment of the machine spoils only a pair. */
export function compareCacheModes(parts: readonly LoadTestPhase[]): CacheComparison[] {
  const uncached = parts.filter(({ cache }) => cache === 'off');
  return parts
    .filter(({ cache }) => cache === 'on')
    .flatMap((on, index) => {
      const off = uncached[index];
      if (off === undefined || on.lookups.count === 0) return [];

      const hitRate = on.hits.count / on.lookups.count;
      const lookups = ratiosOf(on, off, 'lookups');
      return { chance: on.chance, hitRate, lookups, orders: ratiosOf(on, off, 'orders') };
    });
}

function ratiosOf(on: LoadTestPhase, off: LoadTestPhase, kind: keyof RoundSummary): Spread | undefined {
  const ratios = on.rounds.map((round, index) => {
    const cachedMs = round[kind].averageMs;
    const uncachedMs = off.rounds[index]?.[kind].averageMs ?? null;
    return cachedMs === null || uncachedMs === null ? null : cachedMs / uncachedMs;
  });
  return spreadOf(ratios);
}
