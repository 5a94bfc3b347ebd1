import { expect, it } from 'vitest';
import { type BucketedHistogram, HistogramAccumulator, subtractDistribution } from './distribution.ts';

const { NEGATIVE_INFINITY: none, POSITIVE_INFINITY: endless } = Number;

function of(...buckets: readonly (readonly [number, number, number])[]): BucketedHistogram {
  const count = buckets.reduce((sum, [, , inside]) => sum + inside, 0);
  return {
    count,
    sum: count,
    buckets: buckets.map(([lower, upper, inside]) => ({ lower, upper, count: inside })),
  };
}

function quantiles(some: BucketedHistogram, ...shares: number[]): (number | undefined)[] {
  const mixture = new HistogramAccumulator();
  mixture.add(some, 0.5);
  mixture.add(some, 0.5);
  return shares.map((share) => mixture.quantile(share));
}

it('interpolates a quantile linearly within its bucket', () => {
  expect(quantiles(of([none, 10, 50], [10, 20, 50]), 0.25, 0.5, 0.75, 1)).toEqual([5, 10, 15, 20]);
});

it('returns the lower bound for a quantile in the unbounded last bucket', () => {
  expect(quantiles(of([none, 10, 1], [10, endless, 9]), 0.99)).toEqual([10]);
  expect(quantiles(of([none, endless, 9]), 0.99)).toEqual([undefined]);
  expect(quantiles(of(), 0.5)).toEqual([undefined]);
});

it('subtracts two histogram states, and detects a reset between them', () => {
  const later = of([none, 10, 5], [10, 20, 3], [20, endless, 1]);
  expect(subtractDistribution(later, of([none, 10, 5], [20, endless, 1]))).toMatchObject({
    count: 3,
    buckets: [{ count: 0 }, { count: 3 }, { count: 0 }],
  });
  expect(subtractDistribution(later, of([none, 10, 10]))).toBeUndefined();
  // A bucket's count has fallen, so the histogram was reset.
  expect(subtractDistribution(later, of([none, 10, 6]))).toBeUndefined();
  expect(subtractDistribution(later, of([40, 50, 1]))?.count).toBe(8);
});

it('subtracts exponential histograms whose resolution has halved', () => {
  const fine = of([1, Math.SQRT2, 2], [Math.SQRT2, 2, 3], [4, 4 * Math.SQRT2, 1]);
  expect(subtractDistribution(of([1, 2, 9], [4, 8, 1]), fine)).toMatchObject({
    buckets: [{ count: 4 }, { count: 0 }],
  });
});
