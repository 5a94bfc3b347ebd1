import { describe, expect, it } from 'vitest';
import { limits } from '../limits.ts';
import {
  connectionRefusedOutcome,
  okOutcome,
  overloadedOutcome,
  TestUpstream,
  testInstances,
} from '../testing/upstream.ts';
import type { Outcome } from './events.ts';

const busyFor = (retryAfterMs: number): Outcome => ({ ...overloadedOutcome, retryAfterMs }) as Outcome;

/** Returns two instances, with the call `x` in flight at a1. */
function atA1(): TestUpstream {
  const upstream = new TestUpstream(testInstances('a1', 'a2'));
  for (let index = 0; upstream.at('x') !== 'a1'; index++) {
    if (index > 0) upstream.ends('x', okOutcome);
    upstream.call('x');
  }
  return upstream;
}

const goesToA1 = (upstream: TestUpstream): boolean => upstream.serve(8).includes('a1');

describe('an instance that sends Retry-After', () => {
  it.each([
    [0, 0],
    [3_000, 3_000],
    [limits.retryAfterMaxMs, limits.retryAfterMaxMs],
    [Number.POSITIVE_INFINITY, limits.retryAfterMaxMs],
  ])('an instance that sends a Retry-After of %d ms is skipped for %d ms', (askedMs, forMs) => {
    const upstream = atA1();
    upstream.ends('x', busyFor(askedMs));
    if (forMs > 0) {
      expect(goesToA1(upstream)).toBe(false);
      upstream.nowMs = forMs - 1;
      expect(goesToA1(upstream)).toBe(false);
    }
    upstream.nowMs = forMs;
    expect(goesToA1(upstream)).toBe(true);
  });

  it('an instance that sent Retry-After stays skipped although an earlier call succeeds', () => {
    const upstream = atA1();
    upstream.call('y');
    upstream.call('z');
    const before = upstream.at('y') === 'a1' ? 'y' : 'z';
    upstream.ends('x', busyFor(3_000));
    upstream.ends(before, okOutcome);
    expect(goesToA1(upstream)).toBe(false);
  });

  it('an instance that sent Retry-After is still used when there is no other', () => {
    const upstream = new TestUpstream(testInstances('a1'));
    upstream.call('x');
    upstream.ends('x', busyFor(3_000));
    upstream.call('y');
    expect(upstream.attempt('y').by).toBe('last-resort');
    expect(upstream.at('y')).toBe('a1');
  });
});

describe('an instance that refuses connections', () => {
  it('a refusing instance is skipped with capped exponential backoff, which a response resets', () => {
    const { core } = new TestUpstream(testInstances('a1'));
    const endpoint = core.fleet.endpoints.get('a1');
    const pauseMs = (): number => {
      endpoint?.refused(1_000, 1_000);
      return (endpoint?.avoidUntilMs ?? 0) - 1_000;
    };
    expect(Array.from({ length: 7 }, pauseMs)).toEqual([250, 500, 1_000, 2_000, 4_000, 4_000, 4_000]);
    endpoint?.reached(1_000);
    expect(endpoint?.hasRefused).toBe(false);
    expect(pauseMs()).toBe(250);
  });

  it('a refusing instance is backed off only once for concurrent refusals', () => {
    const upstream = new TestUpstream(testInstances('a1', 'a2'), {
      balance: 'round-robin',
      inFlightMax: 400,
    });
    const names = Array.from({ length: 40 }, (_, index) => `n${index}`);
    for (const name of names) upstream.call(name);
    upstream.nowMs = 10;
    for (const name of names) if (upstream.at(name) === 'a1') upstream.ends(name, connectionRefusedOutcome);
    expect(upstream.endpoint('a1').avoidUntilMs).toBe(10 + limits.unreachableBaseMs);
  });

  it('a refusing instance gets one trial after its backoff, then normal traffic on success', () => {
    const upstream = atA1();
    upstream.ends('x', connectionRefusedOutcome);
    upstream.ends('x', okOutcome);
    upstream.nowMs = limits.unreachableBaseMs - 1;
    expect(goesToA1(upstream)).toBe(false);
    upstream.nowMs += 1;
    const names = Array.from({ length: 8 }, (_, index) => `n${index}`);
    for (const name of names) upstream.call(name);
    const tries = names.filter((name) => upstream.at(name) === 'a1');
    expect(tries).toHaveLength(1);
    upstream.ends(tries[0] as string, okOutcome);
    expect(goesToA1(upstream)).toBe(true);
  });

  it('an instance whose trial attempt was cancelled is tried after the connect timeout', () => {
    const upstream = atA1();
    upstream.ends('x', connectionRefusedOutcome);
    upstream.nowMs = limits.unreachableBaseMs;
    for (const name of ['y', 'z']) upstream.call(name);
    const lost = upstream.at('y') === 'a1' ? 'y' : 'z';
    expect(upstream.at(lost)).toBe('a1');
    upstream.cancel(lost);
    expect(goesToA1(upstream)).toBe(false);
    upstream.nowMs += limits.connectTimeoutMs;
    expect(goesToA1(upstream)).toBe(true);
  });
});
