import { describe, expect, it } from 'vitest';
import { limits } from '../limits.ts';
import {
  brokenConnectionOutcome,
  connectionRefusedOutcome,
  failedOutcome,
  invalidRequestOutcome,
  okOutcome,
  rateLimitedOutcome,
  TestUpstream,
  testInstance,
  testInstances,
} from '../testing/upstream.ts';

const idempotent = { idempotent: true };

/** Two healthy instances and a1, ejected, whose probe is due. */
function due(): TestUpstream {
  const upstream = new TestUpstream(testInstances('a1', 'a2', 'a3'));
  upstream.eject('a1');
  upstream.nowMs = upstream.endpoint('a1').breaker.probeAtMs;
  upstream.take();
  return upstream;
}

/** Like `due`, but with the probe in flight as the call `probe`. */
function probing(timeoutMs = 1_000): TestUpstream {
  const upstream = due();
  upstream.call('probe', { ...idempotent, timeoutMs });
  expect(upstream.take()).toEqual(['probing a1', 'send probe to a1 attempt 1']);
  return upstream;
}

const isDueAgain = (upstream: TestUpstream): boolean => {
  upstream.call('another', idempotent);
  return upstream.at('another') === 'a1';
};

describe('probe', () => {
  it('a probe is sent when the ejection period ends, and no sooner', () => {
    const upstream = due();
    upstream.nowMs -= 0.1;
    upstream.serve(10, {}, idempotent);
    expect(upstream.take().join()).not.toContain('a1');
    upstream.nowMs += 0.1;
    upstream.call('x', idempotent);
    expect(upstream.take()).toEqual(['probing a1', 'send x to a1 attempt 1']);
    expect(upstream.attempt('x').by).toBe('probe');
  });

  it('a probe waits for a Retry-After that outlasts the ejection', () => {
    const upstream = new TestUpstream(testInstances('a1', 'a2', 'a3'));
    upstream.serve(30);
    const names = Array.from({ length: 30 }, (_, index) => `x${index}`);
    for (const name of names) upstream.call(name);
    const askedMs = limits.retryAfterMaxMs;
    for (const name of names) {
      const isSick = upstream.at(name) === 'a1';
      upstream.ends(
        name,
        isSick ? { type: 'answered', verdict: 'overloaded', retryAfterMs: askedMs } : okOutcome,
      );
    }
    expect(upstream.endpoint('a1').breaker.probeAtMs).toBeLessThan(askedMs);
    upstream.take();
    upstream.nowMs = askedMs - 1;
    upstream.serve(10, {}, idempotent);
    expect(upstream.take().join()).not.toContain('a1');
    upstream.nowMs = askedMs;
    expect(isDueAgain(upstream)).toBe(true);
  });

  it('a probe waits while calls from before the ejection fill the in-flight limit', () => {
    const upstream = new TestUpstream(testInstances('a1', 'a2'), {
      balance: 'round-robin',
      inFlightMax: 2,
    });
    for (const name of ['v', 'w', 'x', 'y']) upstream.call(name, { timeoutMs: 60_000 });
    for (const name of ['v', 'w', 'x', 'y']) if (upstream.at(name) === 'a2') upstream.ends(name, okOutcome);
    for (let index = 0; index < 20; index++) {
      const name = `stream ${index}`;
      upstream.call(name, { isStream: true });
      upstream.ends(name, upstream.at(name) === 'a1' ? failedOutcome : okOutcome);
    }
    const { breaker, isEjected } = upstream.endpoint('a1');
    expect([isEjected, upstream.inFlight('a1')]).toEqual([true, 2]);
    upstream.nowMs = breaker.probeAtMs;
    expect(isDueAgain(upstream)).toBe(false);
    upstream.cancel(upstream.at('v') === 'a1' ? 'v' : 'w');
    expect(isDueAgain(upstream)).toBe(true);
  });

  it('a probe is the only call that the ejected instance receives', () => {
    const upstream = probing();
    upstream.nowMs += 400;
    expect(new Set(upstream.serve(50, {}, idempotent))).toEqual(new Set(['a2', 'a3']));
  });

  it('a probe is never a stream, a retry or a call within a retried request', () => {
    const upstream = due();
    upstream.call('stream', { ...idempotent, isStream: true });
    upstream.call('within a retry', { ...idempotent, isWithinRetry: true });
    expect(upstream.take().join()).not.toContain('a1');
    upstream.nowMs -= 1;
    upstream.call('x', idempotent);
    upstream.ends('x', brokenConnectionOutcome);
    upstream.nowMs += 1;
    upstream.pass('x');
    expect(upstream.take().join()).not.toContain('a1');
  });

  it('a probe is a non-idempotent call only after a long wait for an idempotent one', () => {
    const upstream = due();
    upstream.nowMs += limits.probePatienceMs - 1;
    upstream.serve(10);
    expect(upstream.take().join()).not.toContain('a1');
    upstream.nowMs += 1;
    upstream.call('x');
    expect(upstream.take()).toEqual(['probing a1', 'send x to a1 attempt 1']);
  });

  it.each([
    ['a success', okOutcome],
    ['a rate-limit response', rateLimitedOutcome],
  ] as const)('a probe closes the breaker with %s', (_, outcome) => {
    const upstream = probing();
    upstream.nowMs += 1;
    upstream.ends('probe', outcome);
    expect(upstream.take()).toContain('restored a1: its probe succeeded');
    const { breaker, recent } = upstream.endpoint('a1');
    expect([breaker.state, recent.good, recent.bad]).toEqual(['closed', 1, 0]);
    upstream.nowMs += limits.slowStartMs;
    expect(upstream.serve(30).filter((at) => at === 'a1').length).toBeGreaterThanOrEqual(9);
  });

  it.each([
    ['fails', failedOutcome, 'as a probe, it responded with an error'],
    ['breaks off', brokenConnectionOutcome, 'as a probe, it broke off'],
    ['is refused', connectionRefusedOutcome, 'it cannot be reached'],
  ] as const)('a probe reopens the breaker for longer when the probe %s', (_, outcome, why) => {
    const upstream = probing();
    upstream.ends('probe', outcome);
    expect(upstream.take()[0]).toBe(`ejected a1: ${why}`);
    const { probeAtMs } = upstream.endpoint('a1').breaker;
    expect(probeAtMs - upstream.nowMs).toBeGreaterThanOrEqual(2 * limits.ejectionBaseMs);
    expect(probeAtMs - upstream.nowMs).toBeLessThanOrEqual(2.5 * limits.ejectionBaseMs);
  });

  it('a probe reopens the breaker when it times out, and the call moves to another instance', () => {
    const upstream = probing();
    upstream.pass('probe');
    expect(upstream.take()).toEqual([
      'ejected a1: as a probe, it did not respond in time',
      expect.stringMatching(/^send probe to a[23] attempt 2$/),
    ]);
  });

  it('a probe is retried even when the retry budget is exhausted', () => {
    const upstream = probing();
    while (upstream.core.budget.spend(upstream.nowMs));
    upstream.ends('probe', failedOutcome);
    upstream.pass('probe');
    expect(upstream.take().at(-1)).toMatch(/^send probe to a[23] attempt 2$/);
    const late = probing();
    while (late.core.budget.spend(late.nowMs + 500));
    late.pass('probe');
    expect(late.take().at(-1)).toMatch(/^send probe to a[23] attempt 2$/);
  });

  it('a probe is followed by another probe after a pause if it is cancelled or invalid', () => {
    const cancelled = probing();
    cancelled.cancel('probe');
    expect(isDueAgain(cancelled)).toBe(false);
    cancelled.nowMs += limits.probePauseMs;
    expect(isDueAgain(cancelled)).toBe(true);
    const wrong = probing();
    wrong.ends('probe', invalidRequestOutcome);
    wrong.nowMs += limits.probePauseMs;
    expect(isDueAgain(wrong)).toBe(true);
  });

  it('a probe counts as failed when its caller cancels after a long wait', () => {
    const upstream = probing();
    upstream.nowMs += 900;
    upstream.cancel('probe');
    expect(upstream.take()).toContain('ejected a1: as a probe, it did not respond in time');
    upstream.nowMs += limits.ejectionBaseMs;
    expect(isDueAgain(upstream)).toBe(false);
  });

  it('a probe restores the instance despite failing if the other instances fail too', () => {
    const upstream = due();
    upstream.serve(20, { a2: failedOutcome, a3: failedOutcome });
    upstream.nowMs = Math.max(upstream.nowMs, upstream.endpoint('a1').breaker.probeAtMs);
    upstream.take();
    upstream.serve(20, { a1: failedOutcome, a2: failedOutcome, a3: failedOutcome }, idempotent);
    expect(upstream.take()).toContain('restored a1: the others fail as well');
  });

  it('a probe is skipped when only streams arrive, and the instance is restored after a wait', () => {
    const upstream = due();
    const stream = { isStream: true, timeoutMs: 3_600_000 };
    upstream.call('early', stream);
    expect(upstream.endpoint('a1').isEjected).toBe(true);
    upstream.nowMs += limits.probePatienceMs;
    upstream.take();
    upstream.call('late', stream);
    expect(upstream.take()[0]).toBe('restored a1: no call came that could be its probe');
  });

  it('a probe is aborted and frees the probe slot when a hedged attempt responds first', () => {
    const upstream = due();
    upstream.call('probe', { ...idempotent, hedge: true });
    expect(upstream.at('probe')).toBe('a1');
    upstream.pass('probe');
    const other = upstream.at('probe');
    expect(other).not.toBe('a1');
    upstream.ends('probe', okOutcome);
    expect(upstream.take().slice(-2)).toEqual(['abort probe at a1: abandoned', 'deliver probe']);
    upstream.nowMs += limits.probePauseMs;
    expect(isDueAgain(upstream)).toBe(true);
  });

  it('a probe is never the second attempt of a hedged call', () => {
    const upstream = due();
    upstream.nowMs -= 1;
    upstream.call('x', { ...idempotent, hedge: true });
    upstream.nowMs += 1;
    upstream.pass('x');
    expect(upstream.get('x').second).toBeDefined();
    expect(upstream.take().join()).not.toContain('a1');
  });

  it('a probe is ignored when a new incarnation has replaced its instance', () => {
    const upstream = probing();
    upstream.know([{ ...testInstance('a1'), incarnation: 'i2' }, testInstance('a2'), testInstance('a3')]);
    upstream.ends('probe', failedOutcome);
    const { breaker, recent, inFlight } = upstream.endpoint('a1');
    expect([breaker.state, recent.bad, inFlight]).toEqual(['closed', 0, 0]);
    expect(upstream.take()).toEqual(['backing-off probe']);
  });

  it('a probe closes the breaker even if the instance has begun to drain', () => {
    const upstream = probing();
    upstream.know([testInstance('a1', 'draining'), testInstance('a2'), testInstance('a3')]);
    upstream.ends('probe', okOutcome);
    expect(upstream.endpoint('a1').breaker.state).toBe('closed');
    expect(new Set(upstream.serve(20))).toEqual(new Set(['a2', 'a3']));
  });

  it('a probe is sent once to each of several ejected instances', () => {
    const upstream = new TestUpstream(testInstances('a1', 'a2', 'a3', 'a4'));
    upstream.eject('a1');
    upstream.eject('a2');
    upstream.nowMs = 10_000;
    upstream.take();
    for (const name of ['x', 'y', 'z']) upstream.call(name, idempotent);
    const targets = ['x', 'y', 'z'].map((name) => upstream.at(name));
    expect(targets.slice(0, 2).sort()).toEqual(['a1', 'a2']);
    expect(['a3', 'a4']).toContain(targets[2]);
  });
});
