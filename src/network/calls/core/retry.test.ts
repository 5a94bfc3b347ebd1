import { describe, expect, it } from 'vitest';
import { HoldfastError } from '../../../foundation/std/index.ts';
import { limits } from '../limits.ts';
import {
  brokenConnectionOutcome,
  connectionRefusedOutcome,
  failedOutcome,
  instanceIdInEffectText,
  invalidRequestOutcome,
  okOutcome,
  overloadedOutcome,
  rateLimitedOutcome,
  TestUpstream,
  testInstance,
  testInstances,
} from '../testing/upstream.ts';
import type { Outcome } from './events.ts';

const tooLarge: Outcome = {
  type: 'failed',
  error: new HoldfastError('resource_exhausted', 'too large', { retryable: false, mayHaveExecuted: true }),
};

describe('retry', () => {
  it('retries an unsent request at once on another instance, even if not idempotent', () => {
    const upstream = new TestUpstream([testInstance('a1'), testInstance('a2')]);
    upstream.call('x');
    const first = instanceIdInEffectText(upstream.take()[0]);
    upstream.ends('x', connectionRefusedOutcome);
    const [line] = upstream.take();
    expect(line).toBe(`send x to ${first === 'a1' ? 'a2' : 'a1'} attempt 2`);
  });

  it('never repeats what may have been executed unless the call is idempotent', () => {
    const upstream = new TestUpstream([testInstance('a1'), testInstance('a2')]);
    upstream.call('x');
    upstream.take();
    upstream.ends('x', brokenConnectionOutcome);
    expect(upstream.take()).toEqual(['fail x: unavailable, broke off']);
  });

  it('repeats an idempotent call on another instance after a backoff', () => {
    const upstream = new TestUpstream([testInstance('a1'), testInstance('a2')]);
    upstream.call('x', { idempotent: true });
    const first = instanceIdInEffectText(upstream.take()[0]);
    upstream.ends('x', brokenConnectionOutcome);
    expect(upstream.take()).toEqual(['backing-off x']);
    upstream.pass('x');
    const second = instanceIdInEffectText(upstream.take()[0]);
    expect(second).not.toBe('');
    expect(second).not.toBe(first);
  });

  it('retries an idempotent call on overload, and delivers the last response if all fail', () => {
    const upstream = new TestUpstream([testInstance('a1'), testInstance('a2')]);
    upstream.call('x', { idempotent: true });
    upstream.ends('x', { type: 'answered', verdict: 'overloaded' });
    upstream.pass('x');
    upstream.ends('x', { type: 'answered', verdict: 'overloaded' });
    expect(upstream.take().filter((line) => !line.startsWith('send'))).toEqual([
      'backing-off x',
      'deliver x',
    ]);
  });

  it('delivers an error response when the call is not retryable or has no attempts left', () => {
    const upstream = new TestUpstream(['a1', 'a2', 'a3', 'a4'].map((id) => testInstance(id)));
    upstream.call('once');
    upstream.take();
    upstream.ends('once', failedOutcome);
    expect(upstream.take()).toEqual(['deliver once']);
    upstream.call('x', { idempotent: true });
    for (let attempt = 1; attempt < limits.attemptsMax; attempt++) {
      upstream.ends('x', failedOutcome);
      upstream.pass('x');
    }
    upstream.take();
    upstream.ends('x', failedOutcome);
    expect(upstream.take()).toEqual(['deliver x']);
    expect(upstream.get('x').answered?.number).toBe(limits.attemptsMax);
  });

  it('tries no instance twice, and three at most', () => {
    const upstream = new TestUpstream(['a1', 'a2', 'a3', 'a4', 'a5'].map((id) => testInstance(id)));
    upstream.call('x');
    upstream.ends('x', connectionRefusedOutcome);
    upstream.ends('x', connectionRefusedOutcome);
    upstream.ends('x', connectionRefusedOutcome);
    const lines = upstream.take();
    expect(new Set(lines.slice(0, 3).map(instanceIdInEffectText)).size).toBe(3);
    expect(lines[3]).toBe('fail x: unavailable, refused');
  });

  it('starts no attempt after the deadline', () => {
    const upstream = new TestUpstream([testInstance('a1'), testInstance('a2')]);
    upstream.call('x', { idempotent: true });
    upstream.ends('x', brokenConnectionOutcome);
    upstream.take();
    upstream.nowMs = 1_001;
    upstream.wake('x');
    expect(upstream.take()).toEqual(['fail x: deadline_exceeded, a did not respond within 1000 ms.']);
  });

  it('retries all calls in flight at a lost instance on another one', () => {
    const upstream = new TestUpstream([testInstance('a1'), testInstance('a2')], {
      balance: 'p2c',
      inFlightMax: 400,
    });
    for (let index = 0; index < 400; index++) upstream.call(`x${index}`, { idempotent: true });
    for (let index = 0; index < 400; index++) {
      if (upstream.at(`x${index}`) === 'a1') upstream.ends(`x${index}`, connectionRefusedOutcome);
    }
    expect(upstream.take().filter((line) => line.startsWith('fail'))).toEqual([]);
  });

  it('retries within its budget, which fills with time and with calls', () => {
    // Instances are picked at random, so that neither fails more than the other.
    const upstream = new TestUpstream([testInstance('a1'), testInstance('a2')], 'least-in-flight');
    const retriesOf = (calls: number, everyMs: number): number => {
      let retries = 0;
      for (let index = 0; index < calls; index++) {
        upstream.nowMs += everyMs;
        upstream.call('x', { idempotent: true });
        upstream.ends('x', brokenConnectionOutcome);
        if (upstream.get('x').state === 'ended') continue;
        retries += 1;
        upstream.pass('x');
        upstream.ends('x', okOutcome);
      }
      return retries;
    };
    const allowed = (calls: number, sinceMs: number): number =>
      limits.retryBudgetShare * calls + (limits.retryBudgetPerS * (upstream.nowMs - sinceMs)) / 1_000;
    const storm = retriesOf(5_000, 1);
    expect(storm).toBeGreaterThan(0.9 * allowed(5_000, 0));
    expect(storm).toBeLessThanOrEqual(allowed(5_000, 0) + limits.retryBudgetSavedMin + 1);
    const before = upstream.nowMs;
    upstream.nowMs += 1_000;
    const afterASecond = retriesOf(1_000, 0);
    expect(afterASecond).toBeGreaterThanOrEqual(allowed(1_000, before) - 1);
    expect(afterASecond).toBeLessThanOrEqual(allowed(1_000, before) + 1);
    upstream.nowMs += 3_600_000;
    const later = upstream.nowMs;
    expect(retriesOf(400, 0)).toBeLessThanOrEqual(limits.retryBudgetSavedMin + allowed(400, later) + 1);
  });

  it('backs off for a random time below a growing ceiling', () => {
    const delays: number[] = [];
    for (let seed = 0; seed < 200; seed++) {
      const upstream = new TestUpstream([testInstance('a1'), testInstance('a2')], { seed });
      upstream.call('x', { idempotent: true });
      upstream.ends('x', brokenConnectionOutcome);
      delays.push(upstream.get('x').wakeAtMs - upstream.nowMs);
    }
    const ceilingMs = limits.backoffBaseMs * 2;
    expect(Math.max(...delays)).toBeLessThanOrEqual(ceilingMs);
    expect(Math.max(...delays)).toBeGreaterThan(ceilingMs * 0.9);
    expect(Math.min(...delays)).toBeLessThan(ceilingMs * 0.1);
  });

  it.each([
    ['a transport failure', brokenConnectionOutcome, true],
    ['an error of the instance', failedOutcome, true],
    ['an overloaded instance', overloadedOutcome, true],
    ['a rate-limit response', rateLimitedOutcome, true],
    ['a request that cannot be sent', invalidRequestOutcome, false],
    ['an oversized response', tooLarge, false],
    ['a success', okOutcome, false],
  ] as const)('decides whether to retry an idempotent call after %s', (_, outcome, isRepeated) => {
    const upstream = new TestUpstream(testInstances('a1', 'a2'));
    upstream.call('x', { idempotent: true });
    upstream.ends('x', outcome);
    expect(upstream.get('x').state).toBe(isRepeated ? 'backing-off' : 'ended');
  });

  it.each([
    [1, 1],
    [2, 2],
    [100, limits.attemptsMax],
  ])('with attemptsMax %d makes %d attempts', (attemptsMax, sent) => {
    const upstream = new TestUpstream(testInstances('a1', 'a2', 'a3', 'a4', 'a5'), { attemptsMax });
    upstream.serve(1, {
      a1: connectionRefusedOutcome,
      a2: connectionRefusedOutcome,
      a3: connectionRefusedOutcome,
      a4: connectionRefusedOutcome,
      a5: connectionRefusedOutcome,
    });
    expect(upstream.take().filter((line) => line.startsWith('send'))).toHaveLength(sent);
  });

  it('retries only unsent requests while handling a request that is itself a retry', () => {
    const upstream = new TestUpstream(testInstances('a1', 'a2', 'a3'));
    const within = { idempotent: true, isWithinRetry: true };
    upstream.call('x', within);
    upstream.call('y', within);
    upstream.call('z', within);
    upstream.take();
    upstream.ends('x', failedOutcome);
    upstream.ends('y', brokenConnectionOutcome);
    upstream.ends('z', connectionRefusedOutcome);
    expect(upstream.take()).toEqual([
      'deliver x',
      'fail y: unavailable, broke off',
      expect.stringMatching(/^send z to a\d attempt 2$/),
    ]);
  });

  it('charges the budget for an unsent request only if the retry goes to a failing instance', () => {
    const upstream = new TestUpstream(testInstances('a1', 'a2', 'a3'));
    upstream.serve(1);
    upstream.nowMs = 10_000;
    while (upstream.core.budget.spend(upstream.nowMs));
    upstream.call('x');
    const first = upstream.at('x');
    upstream.ends('x', connectionRefusedOutcome);
    const second = upstream.at('x');
    expect(new Set([first, second]).size).toBe(2);
    upstream.ends('x', connectionRefusedOutcome);
    expect(upstream.at('x')).not.toBe(second);
    upstream.ends('x', okOutcome);
    upstream.take();
    // Two instances are in backoff now, so after one more refused connection, every remaining instance is in
    // backoff.
    upstream.call('y');
    upstream.ends('y', connectionRefusedOutcome);
    expect(upstream.take().at(-1)).toBe('fail y: unavailable, refused');
    upstream.nowMs += 100;
    upstream.call('z');
    upstream.ends('z', connectionRefusedOutcome);
    expect(upstream.take().at(-1)).toMatch(/^send z to a\d attempt 2$/);
  });

  it('sets mayHaveExecuted if any attempt may have been executed', () => {
    const upstream = new TestUpstream(testInstances('a1', 'a2'));
    upstream.call('x', { idempotent: true });
    upstream.ends('x', brokenConnectionOutcome);
    upstream.pass('x');
    upstream.ends('x', connectionRefusedOutcome);
    expect(upstream.failures.at(-1)).toMatchObject({ code: 'unavailable', mayHaveExecuted: true });
    const fresh = new TestUpstream(testInstances('a1'));
    fresh.call('y', { idempotent: true });
    fresh.ends('y', connectionRefusedOutcome);
    expect(fresh.failures).toEqual([expect.objectContaining({ mayHaveExecuted: false })]);
  });

  it('delivers the response of an earlier attempt when the last one was never sent', () => {
    const upstream = new TestUpstream(testInstances('a1', 'a2'));
    upstream.call('x', { idempotent: true });
    upstream.ends('x', failedOutcome);
    upstream.pass('x');
    upstream.take();
    upstream.ends('x', connectionRefusedOutcome);
    expect(upstream.take()).toEqual(['deliver x']);
    expect(upstream.get('x').answered?.number).toBe(1);
  });

  it('ignores an early wake-up during backoff, and can be cancelled there', () => {
    const upstream = new TestUpstream(testInstances('a1', 'a2'));
    upstream.call('x', { idempotent: true });
    upstream.ends('x', brokenConnectionOutcome);
    upstream.nowMs = upstream.get('x').wakeAtMs - 0.001;
    upstream.wake('x');
    expect(upstream.get('x').state).toBe('backing-off');
    upstream.cancel('x');
    upstream.pass('x');
    expect(upstream.take().slice(-1)).toEqual(['fail x: cancelled, gave up']);
  });

  it('returns the last outcome when all other instances are removed during the backoff', () => {
    for (const [outcome, ending] of [
      [failedOutcome, 'deliver x'],
      [brokenConnectionOutcome, 'fail x: unavailable, broke off'],
    ] as const) {
      const upstream = new TestUpstream(testInstances('a1', 'a2'));
      upstream.call('x', { idempotent: true });
      const at = upstream.at('x') as string;
      upstream.ends('x', outcome);
      upstream.know(testInstances(at));
      upstream.pass('x');
      expect(upstream.take().at(-1)).toBe(ending);
    }
  });
});
