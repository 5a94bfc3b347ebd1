import { describe, expect, it } from 'vitest';
import { limits } from '../limits.ts';
import { countBalancerPicks } from '../testing/endpoints.ts';
import { TestUpstream, testInstance, testInstances } from '../testing/upstream.ts';

const warm = ['a1', 'a2', 'a3'];

/** Three warm instances that a fourth has just joined. */
function joined(balance: 'p2c' | 'round-robin' | 'least-in-flight' = 'round-robin'): TestUpstream {
  const upstream = new TestUpstream(testInstances(...warm), balance);
  upstream.serve(100);
  upstream.nowMs = joinedAtMs;
  upstream.know(testInstances(...warm, 'new'));
  return upstream;
}

const joinedAtMs = limits.slowStartMs;
const appetite = (upstream: TestUpstream, id: string): number =>
  upstream.endpoint(id).appetite(upstream.nowMs);

describe('slow start', () => {
  it('ramps a new instance from 10 % to its full share in five seconds', () => {
    const upstream = joined();
    const seen = [0, 250, 1_250, 2_500, 4_999, 5_000, 50_000].map((atMs) => {
      upstream.nowMs = joinedAtMs + atMs;
      return appetite(upstream, 'new');
    });
    expect(seen).toEqual([0.1, 0.1, 0.25, 0.5, 4_999 / 5_000, 1, 1]);
    expect(appetite(upstream, 'a1')).toBe(1);
  });

  it.each(['p2c', 'round-robin', 'least-in-flight'] as const)(
    'sends a new instance few calls at first with %s',
    (balance) => {
      const upstream = joined(balance);
      const load = (): number => {
        const targets = upstream.serve(1_000);
        return countBalancerPicks(targets.length, (index) => targets[index] as string)('new');
      };
      const early = load();
      upstream.nowMs = joinedAtMs + limits.slowStartMs;
      const late = load();
      expect(early).toBeGreaterThan(10);
      expect(early).toBeLessThan(60);
      expect(late).toBeGreaterThan(200);
    },
  );

  it('slow start does not apply when no instance is warm', () => {
    const upstream = new TestUpstream(testInstances('a1', 'a2'));
    expect([appetite(upstream, 'a1'), appetite(upstream, 'a2')]).toEqual([1, 1]);
    const swapped = new TestUpstream(testInstances('a1'));
    swapped.know(testInstances('b1', 'b2'));
    expect([appetite(swapped, 'b1'), appetite(swapped, 'b2')]).toEqual([1, 1]);
  });

  it('slow start does not apply to instances that appear one by one at startup', () => {
    const upstream = new TestUpstream(testInstances('a1'));
    upstream.nowMs = limits.slowStartMs - 1;
    upstream.know(testInstances('a1', 'a2'));
    upstream.know(testInstances('a1', 'a2', 'a3'));
    const turns = upstream.serve(6);
    expect(turns.slice(0, 3).sort()).toEqual(['a1', 'a2', 'a3']);
    expect(turns.slice(3).sort()).toEqual(['a1', 'a2', 'a3']);
  });

  it.each([
    [
      'becomes ready',
      [testInstance('a1'), testInstance('late', 'starting')],
      [testInstance('a1'), testInstance('late')],
    ],
    [
      'is given weight',
      [testInstance('a1'), testInstance('late', 'ready', 0)],
      [testInstance('a1'), testInstance('late', 'ready')],
    ],
    [
      'is started again',
      testInstances('a1', 'late'),
      [testInstance('a1'), { ...testInstance('late'), incarnation: 'i2' }],
    ],
  ] as const)('slow start begins when an instance %s', (_, before, after) => {
    const upstream = new TestUpstream(before);
    upstream.nowMs = 60_000;
    upstream.know(after);
    expect(appetite(upstream, 'late')).toBe(limits.slowStartMin);
    expect(appetite(upstream, 'a1')).toBe(1);
  });

  it('slow start does not restart when another instance joins the list', () => {
    const upstream = joined();
    upstream.nowMs = joinedAtMs + 2_500;
    upstream.know(testInstances(...warm, 'new', 'newer'));
    expect([appetite(upstream, 'new'), appetite(upstream, 'newer')]).toEqual([0.5, 0.1]);
  });

  it('slow start begins for an instance that is restored', () => {
    const upstream = new TestUpstream(testInstances(...warm));
    upstream.eject('a1');
    upstream.nowMs = upstream.endpoint('a1').breaker.probeAtMs;
    upstream.serve(1, {}, { idempotent: true });
    expect(upstream.endpoint('a1').isEjected).toBe(false);
    expect(appetite(upstream, 'a1')).toBe(limits.slowStartMin);
  });

  it('multiplies the ramp by the relative weight of the instance', () => {
    const upstream = new TestUpstream([testInstance('a1', 'ready', 4)]);
    upstream.nowMs = joinedAtMs;
    upstream.know([testInstance('a1', 'ready', 4), testInstance('a2', 'ready', 2)]);
    upstream.nowMs += 2_500;
    expect(appetite(upstream, 'a2')).toBe(0.25);
  });
});
