import { describe, expect, it } from 'vitest';
import { limits } from '../limits.ts';
import {
  brokenConnectionOutcome,
  failedOutcome,
  okOutcome,
  overloadedOutcome,
  TestUpstream,
  testInstances,
} from '../testing/upstream.ts';

const idempotent = { idempotent: true };

/** Returns an upstream that has recorded enough responses with this latency. */
function taught(latencyMs: number, ids = ['a1', 'a2']): TestUpstream {
  const upstream = new TestUpstream(testInstances(...ids));
  upstream.teach(latencyMs, 2 * limits.latencySamplesMin);
  return upstream;
}

/** Returns the attempt timeout of a call's first attempt. */
function patienceOf(upstream: TestUpstream, timeoutMs: number): number {
  upstream.call('timed', { ...idempotent, timeoutMs });
  const dueMs = (upstream.attempt('timed').dueMs as number) - upstream.nowMs;
  upstream.ends('timed', okOutcome);
  upstream.take();
  return dueMs;
}

describe('attempt timeout', () => {
  it('the timeout is 3 x p99, between a minimum and half of the remaining time', () => {
    expect(patienceOf(new TestUpstream(testInstances('a1', 'a2')), 1_000)).toBe(500);
    expect(patienceOf(taught(1), 1_000)).toBe(limits.attemptTimeoutMinMs);
    const usual = patienceOf(taught(60), 1_000);
    expect(usual).toBeGreaterThanOrEqual(3 * 60);
    expect(usual).toBeLessThanOrEqual(3 * 60 * 1.16);
    expect(patienceOf(taught(60), 200)).toBe(100);
    expect(patienceOf(taught(400), 1_000)).toBe(500);
  });

  it.each([
    ['call', {}],
    ['request for a stream', { becomesStream: true }],
  ] as const)('retries a %s elsewhere and counts a failure when an instance hangs', (_, terms) => {
    const upstream = taught(10);
    upstream.call('x', { ...idempotent, ...terms });
    const hole = upstream.at('x') as string;
    upstream.pass('x');
    const other = hole === 'a1' ? 'a2' : 'a1';
    expect(upstream.take()).toEqual([`send x to ${hole} attempt 1`, `send x to ${other} attempt 2`]);
    expect(upstream.endpoint(hole).recent.badInARow).toBe(1);
    expect(upstream.inFlight(hole)).toBe(1);
    upstream.ends('x', failedOutcome, 1);
    expect(upstream.take()).toEqual([]);
    upstream.ends('x', okOutcome);
    expect(upstream.take()).toEqual(['deliver x']);
  });

  it('raises the p99 of the service when an attempt times out', () => {
    const upstream = taught(1);
    const before = upstream.core.attemptTimeout.p99Ms(upstream.nowMs) as number;
    upstream.call('x', idempotent);
    upstream.pass('x');
    upstream.nowMs += limits.quantileKeptMs;
    expect(before).toBeLessThan(2);
    expect(upstream.core.attemptTimeout.p99Ms(upstream.nowMs)).toBeGreaterThanOrEqual(
      limits.attemptTimeoutMinMs,
    );
  });

  it.each([
    ['is not idempotent', {}],
    ['belongs to a retry', { ...idempotent, isWithinRetry: true }],
    ['is a stream', { ...idempotent, isStream: true }],
  ] as const)('the timeout does not apply to a call that %s', (_, terms) => {
    const upstream = taught(10);
    upstream.call('x', terms);
    expect(upstream.get('x').wakeAtMs).toBe(upstream.get('x').deadlineMs);
    upstream.pass('x');
    expect(upstream.take().at(-1)).toMatch(/^fail x: deadline_exceeded, a\d at .* within 1000 ms/);
  });

  it('the timeout does not apply to the third attempt, which runs until the deadline', () => {
    const upstream = taught(10, ['a1', 'a2', 'a3', 'a4']);
    upstream.call('x', idempotent);
    upstream.pass('x');
    upstream.pass('x');
    expect(upstream.attempt('x').number).toBe(3);
    expect(upstream.get('x').wakeAtMs).toBe(upstream.get('x').deadlineMs);
  });

  it.each([
    ['there is no other instance', (upstream: TestUpstream) => upstream.know(testInstances('a1'))],
    [
      'the budget is used up',
      (upstream: TestUpstream) => {
        while (upstream.core.budget.spend(upstream.nowMs + 100));
      },
    ],
    ['the other is ejected', (upstream: TestUpstream) => upstream.eject('a2')],
    [
      'the other sent Retry-After',
      (upstream: TestUpstream) => {
        upstream.endpoint('a2').avoidFor(5_000, upstream.nowMs);
      },
    ],
    [
      'the other is at its limit',
      (upstream: TestUpstream) => {
        for (let index = 0; upstream.inFlight('a2') !== limits.inFlightMax; index++) {
          upstream.call(`held ${index}`, { timeoutMs: 60_000 });
          if (upstream.at(`held ${index}`) === 'a1') upstream.ends(`held ${index}`, okOutcome);
        }
      },
    ],
  ] as const)('keeps waiting for a late attempt when %s', (_, hinder) => {
    const upstream = taught(10);
    for (let index = 0; upstream.at('x') !== 'a1'; index++) {
      if (index > 0) upstream.ends('x', okOutcome);
      upstream.call('x', idempotent);
    }
    hinder(upstream);
    upstream.take();
    upstream.pass('x');
    expect(upstream.take()).toEqual([]);
    expect(upstream.get('x').wakeAtMs).toBe(upstream.get('x').deadlineMs);
    upstream.nowMs += 200;
    upstream.ends('x', okOutcome);
    expect(upstream.take()).toEqual(['deliver x']);
  });

  it('the timeout does not apply once the response has begun to reach the caller', () => {
    const upstream = taught(10);
    upstream.call('x', { ...idempotent, attemptTimeoutMs: 50 });
    upstream.commits('x');
    expect(upstream.get('x').wakeAtMs).toBe(upstream.get('x').deadlineMs);
  });
});

describe('attempt timeout given by the caller', () => {
  const hard = { ...idempotent, attemptTimeoutMs: 50 };

  it('aborts the attempt and retries on another instance', () => {
    const upstream = new TestUpstream(testInstances('a1', 'a2'));
    upstream.call('x', hard);
    upstream.pass('x');
    expect(upstream.nowMs).toBe(50);
    expect(upstream.take().slice(1)).toEqual([
      expect.stringMatching(/^abort x at a\d: timed-out$/),
      expect.stringMatching(/^send x to a\d attempt 2$/),
    ]);
  });

  it('fails a call that is not retryable or has no other instance to try', () => {
    for (const [terms, ids] of [
      [{ attemptTimeoutMs: 50 }, ['a1', 'a2']],
      [{ ...hard, isWithinRetry: true }, ['a1', 'a2']],
      [hard, ['a1']],
    ] as const) {
      const upstream = new TestUpstream(testInstances(...ids));
      upstream.call('x', terms);
      upstream.pass('x');
      expect(upstream.take().slice(1)).toEqual([
        expect.stringMatching(/^abort x at a\d: timed-out$/),
        expect.stringMatching(
          /^fail x: deadline_exceeded, a\d at 127.0.0.1:1 did not respond within 50 ms/,
        ),
      ]);
    }
  });

  it('times out each hedged attempt separately, and admits a queued call', () => {
    const upstream = new TestUpstream(testInstances('a1', 'a2'), {
      balance: 'round-robin',
      inFlightMax: 1,
    });
    upstream.call('x', { idempotent: true, attemptTimeoutMs: 300, hedge: true });
    upstream.pass('x');
    upstream.call('waiting', { timeoutMs: 5_000 });
    const [first, second] = [upstream.attempt('x', 1), upstream.attempt('x', 2)].map(
      ({ endpoint }) => endpoint.instance.id,
    );
    upstream.take();
    upstream.get('waiting').resumeAtMs = Number.POSITIVE_INFINITY;
    upstream.pass('x');
    expect(upstream.nowMs).toBe(300);
    expect(upstream.take()).toEqual([
      `abort x at ${first}: timed-out`,
      `send waiting to ${first} attempt 1`,
    ]);
    upstream.pass('x');
    expect(upstream.take()[0]).toBe(`abort x at ${second}: timed-out`);
    expect(upstream.get('x').state).toBe('ended');
  });
});

describe('deadline', () => {
  it('an expired deadline counts against an instance only after its usual latency', () => {
    for (const [timeoutMs, bad] of [
      [200, 1],
      [20, 0],
    ] as const) {
      const upstream = taught(60, ['a1']);
      upstream.call('x', { timeoutMs });
      upstream.pass('x');
      expect(upstream.get('x').state).toBe('ended');
      expect(upstream.endpoint('a1').recent.bad, `${timeoutMs} ms`).toBe(bad);
      expect(upstream.inFlight('a1')).toBe(0);
    }
  });

  it('a deadline that expires during backoff delivers the earlier response', () => {
    const upstream = new TestUpstream(testInstances('a1', 'a2'));
    upstream.call('x', idempotent);
    upstream.ends('x', overloadedOutcome);
    upstream.nowMs = 1_000;
    upstream.wake('x');
    expect(upstream.take().slice(1)).toEqual(['backing-off x', 'deliver x']);
  });

  it('ends the call at once when there is no time left for a retry', () => {
    const upstream = new TestUpstream(testInstances('a1', 'a2'));
    upstream.call('answered', { ...idempotent, timeoutMs: 100 });
    upstream.call('broken', { ...idempotent, timeoutMs: 100 });
    upstream.nowMs = 99.99;
    upstream.ends('answered', overloadedOutcome);
    upstream.ends('broken', brokenConnectionOutcome);
    expect(upstream.take().slice(2)).toEqual(['deliver answered', 'fail broken: unavailable, broke off']);
  });
});
