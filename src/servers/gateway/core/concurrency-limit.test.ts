import { describe, expect, it } from 'vitest';
import { Prng } from '../../../foundation/std/index.ts';
import { AdaptiveConcurrencyLimit, isBelowConcurrencyLimit } from './concurrency-limit.ts';
import { limits } from './limits.ts';

/** Models a service with a fixed capacity: excess requests queue, which raises the latency of all. */
class Service {
  readonly limit: AdaptiveConcurrencyLimit;
  nowMs = 0;

  constructor(max = 1_000) {
    this.limit = new AdaptiveConcurrencyLimit(max);
  }

  /** Runs with as many requests in flight as the limit and `clients` allow. Returns the final limit. */
  serve(seconds: number, capacity: number, clients = Number.POSITIVE_INFINITY): number {
    for (const endMs = this.nowMs + seconds * 1_000; this.nowMs < endMs; this.nowMs += 10) {
      const inFlight = Math.min(clients, this.limit.limit);
      for (let answer = 0; answer < 5; answer++) {
        this.limit.responded(20 * Math.max(1, inFlight / capacity), inFlight, this.nowMs);
      }
    }
    return this.limit.limit;
  }
}

describe('AdaptiveConcurrencyLimit', () => {
  it('converges on the capacity of a service, and follows it when it changes', () => {
    const service = new Service();
    const found = service.serve(60, 100);
    expect(found).toBeGreaterThanOrEqual(100);
    expect(found).toBeLessThan(115);
    const slow = service.serve(10, 40);
    expect(slow).toBeGreaterThanOrEqual(40);
    expect(slow).toBeLessThan(55);
    expect(service.serve(60, 100)).toBeGreaterThanOrEqual(100);
  });

  it('does not shrink because of latency jitter when responses are fast', () => {
    const limit = new AdaptiveConcurrencyLimit(1_000);
    const prng = new Prng(5);
    for (let nowMs = 0; nowMs < 20_000; nowMs += 1) limit.responded(0.2 + 2 * prng.fraction(), 90, nowMs);
    expect(limit.limit).toBeGreaterThanOrEqual(limits.concurrencyFirst);
  });

  it('stays constant while the load is far below the limit', () => {
    const service = new Service();
    expect(service.serve(60, 100, 5)).toBe(limits.concurrencyFirst);
  });

  it('stays between its minimum and maximum', () => {
    const service = new Service(30);
    expect(service.serve(60, 100)).toBe(30);
    expect(service.serve(2, 0.01)).toBeGreaterThanOrEqual(limits.concurrencyMin);
    expect(new AdaptiveConcurrencyLimit(3).limit).toBe(3);
  });

  it('stops admitting low-priority requests first as the limit fills', () => {
    const admitted = (inFlight: number) =>
      [0.7, 0.9, 1].map((share) => isBelowConcurrencyLimit(inFlight, 10, share));
    expect([6, 7, 9, 10].map(admitted)).toEqual([
      [true, true, true],
      [false, true, true],
      [false, false, true],
      [false, false, false],
    ]);
    expect(isBelowConcurrencyLimit(0, 1, 0.7)).toBe(true);
  });
});
