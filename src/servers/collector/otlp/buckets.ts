import type {
  ExponentialBuckets,
  ExponentialHistogramDataPoint,
  HistogramDataPoint,
} from '../gen/otlp_pb.js';

/** `[lower, upper, count]`: measurements above `lower` and up to `upper`. JSON has null for Infinity. */
export type StoredHistogramBucket<Bound = number> = readonly [lower: Bound, upper: Bound, count: number];

/** Converts both kinds of histogram to one form: non-empty buckets with explicit bounds. */

/** Returns undefined if the bounds and counts are inconsistent. */
export function explicitHistogramBuckets({
  explicitBounds: bounds,
  bucketCounts: counts,
}: HistogramDataPoint): StoredHistogramBucket[] | undefined {
  if (counts.length !== 0 && counts.length !== bounds.length + 1) return undefined;
  if (bounds.some((bound, index) => !(bound > (bounds[index - 1] ?? -Infinity)))) {
    return undefined;
  }
  return counts.flatMap((count, index): StoredHistogramBucket[] =>
    count === 0n ? [] : [[bounds[index - 1] ?? -Infinity, bounds[index] ?? Infinity, Number(count)]],
  );
}

/** Bucket i of scale s holds what is above b^i and up to b^(i+1), with b = 2^(2^-s). */
export function exponentialHistogramBuckets(point: ExponentialHistogramDataPoint): StoredHistogramBucket[] {
  const { scale, positive, negative, zeroThreshold, zeroCount } = point;
  const base = 2 ** -scale;
  const above = sideOf(positive, base);
  const below = sideOf(negative, base).map(
    ([lower, upper, count]): StoredHistogramBucket => [-upper, -lower, count],
  );
  const zero: StoredHistogramBucket[] =
    zeroCount === 0n ? [] : [[-zeroThreshold, zeroThreshold, Number(zeroCount)]];
  return [...below.toReversed(), ...zero, ...above];
}

function sideOf(buckets: ExponentialBuckets | undefined, base: number): StoredHistogramBucket[] {
  const { offset = 0, bucketCounts = [] } = buckets ?? {};
  return bucketCounts.flatMap((count, index): StoredHistogramBucket[] => {
    if (count === 0n) return [];
    const at = offset + index;
    return [[2 ** (at * base), 2 ** ((at + 1) * base), Number(count)]];
  });
}
