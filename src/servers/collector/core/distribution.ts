/** Measurements above `lower` and up to `upper`. */
export interface HistogramBucket {
  readonly lower: number;
  readonly upper: number;
  readonly count: number;
}

/** A histogram. Its buckets are sorted and do not overlap. */
export interface BucketedHistogram {
  readonly count: number;
  readonly sum: number;
  readonly buckets: readonly HistogramBucket[];
}

/**
 * Returns the difference between two states of a histogram, or undefined if it was reset in between. The
 * buckets of an exponential histogram may have widened, so a narrow bucket is subtracted from the one that
 * contains its midpoint.
 */
export function subtractDistribution(
  later: BucketedHistogram,
  earlier: BucketedHistogram,
): BucketedHistogram | undefined {
  if (later.count < earlier.count) return undefined;
  let at = 0;
  const buckets = later.buckets.map(({ lower, upper, count }): HistogramBucket => {
    let left = count;
    for (; at < earlier.buckets.length; at++) {
      const before = earlier.buckets[at] as HistogramBucket;
      if (middleOf(before) > upper) break;
      left -= before.count;
    }
    return { lower, upper, count: left };
  });
  // A bucket's count has fallen, so the histogram was reset.
  if (at < earlier.buckets.length || buckets.some(({ count }) => count < 0)) return undefined;
  return { count: later.count - earlier.count, sum: later.sum - earlier.sum, buckets };
}

function middleOf({ lower, upper }: HistogramBucket): number {
  if (upper === Number.POSITIVE_INFINITY) return upper;
  return lower === Number.NEGATIVE_INFINITY ? upper : (lower + upper) / 2;
}

/** Sums weighted histograms from many instances, even if their buckets differ. */
export class HistogramAccumulator {
  count = 0;
  sum = 0;
  /** The buckets, keyed by upper bound. */
  readonly #buckets = new Map<number, { lower: number; count: number }>();

  add({ count, sum, buckets }: BucketedHistogram, share: number): void {
    this.count += count * share;
    this.sum += sum * share;
    for (const { lower, upper, count: inside } of buckets) {
      if (inside === 0) continue;
      const known = this.#buckets.get(upper);
      if (known === undefined) {
        this.#buckets.set(upper, { lower, count: inside * share });
      } else {
        known.count += inside * share;
        known.lower = Math.min(known.lower, lower);
      }
    }
  }

  /**
   * Estimates a quantile by linear interpolation within a bucket, as Prometheus' `histogram_quantile` does. A
   * bucket without a lower bound starts at 0, and one without an upper bound yields its lower bound. Returns
   * undefined without measurements or without buckets.
   */
  quantile(share: number): number | undefined {
    const buckets = [...this.#buckets].toSorted(([a], [b]) => a - b);
    let rank = share * buckets.reduce((total, [, { count }]) => total + count, 0);
    for (const [index, [upper, { lower, count }]] of buckets.entries()) {
      // Because of rounding, the shares may not add up exactly, so the last bucket takes the remainder.
      if (rank > count && index < buckets.length - 1) {
        rank -= count;
        continue;
      }
      if (upper === Number.POSITIVE_INFINITY) return lower === Number.NEGATIVE_INFINITY ? undefined : lower;
      const from = lower === Number.NEGATIVE_INFINITY ? Math.min(0, upper) : lower;
      return from + (upper - from) * Math.min(1, rank / count);
    }
    return undefined;
  }
}
