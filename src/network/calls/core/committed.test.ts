import { describe, expect, it } from 'vitest';
import { limits } from '../limits.ts';
import {
  brokenConnectionOutcome,
  failedOutcome,
  okOutcome,
  TestUpstream,
  testInstances,
} from '../testing/upstream.ts';

const stream = { isStream: true, timeoutMs: 3_600_000 };

describe('a committed call, whose response has begun to reach the caller', () => {
  it('a committed call is not retried after a broken connection or an error response', () => {
    for (const [outcome, ending] of [
      [brokenConnectionOutcome, 'fail x: unavailable, broke off'],
      [failedOutcome, 'deliver x'],
    ] as const) {
      const upstream = new TestUpstream(testInstances('a1', 'a2'));
      upstream.call('x', { idempotent: true });
      upstream.commits('x');
      upstream.take();
      upstream.ends('x', outcome);
      expect(upstream.take()).toEqual([ending]);
    }
  });

  it('a committed call is not hedged or moved to another instance, however slow it is', () => {
    const upstream = new TestUpstream(testInstances('a1', 'a2'));
    upstream.call('x', { idempotent: true, hedge: true });
    upstream.commits('x');
    expect(upstream.get('x').wakeAtMs).toBe(1_000);
    upstream.nowMs = 900;
    upstream.wake('x');
    expect(upstream.take()).toHaveLength(1);
  });

  it.each([1, 2])('keeps hedged attempt %d when it commits, and aborts the other', (winner) => {
    const upstream = new TestUpstream(testInstances('a1', 'a2'));
    upstream.call('x', { idempotent: true, hedge: true });
    upstream.pass('x');
    const [own, rival] = [winner, 3 - winner].map((number) => upstream.attempt('x', number));
    upstream.take();
    upstream.commits('x', winner);
    expect(upstream.take()).toEqual([`abort x at ${rival?.endpoint.instance.id}: abandoned`]);
    expect([upstream.get('x').first, upstream.get('x').second]).toEqual([own, undefined]);
    upstream.ends('x', okOutcome, 3 - winner);
    upstream.commits('x', 3 - winner);
    expect(upstream.take()).toEqual([]);
    upstream.ends('x', okOutcome, winner);
    expect(upstream.take()).toEqual(['deliver x']);
  });

  it('a committed call does not count as a failure of the instance when the deadline passes', () => {
    const upstream = new TestUpstream(testInstances('a1'));
    upstream.call('x');
    upstream.commits('x');
    upstream.pass('x');
    expect(upstream.take().slice(1)).toEqual([
      'abort x at a1: abandoned',
      'fail x: deadline_exceeded, a1 at 127.0.0.1:1 did not respond within 1000 ms.',
    ]);
    expect([upstream.endpoint('a1').recent.bad, upstream.latencyMs('a1')]).toEqual([0, 0]);
  });
});

describe('stream', () => {
  it('a stream does not record its duration as the latency of the instance', () => {
    for (const commits of [true, false]) {
      const upstream = new TestUpstream(testInstances('a1'));
      upstream.call('watch', stream);
      if (commits) upstream.commits('watch');
      upstream.nowMs = 60_000;
      upstream.cancel('watch');
      expect(upstream.latencyMs('a1')).toBe(0);
    }
  });

  it('a stream records no latency when it ends without a message', () => {
    for (const forMs of [0, 60_000]) {
      const upstream = new TestUpstream(testInstances('a1'));
      upstream.teach(80, 30);
      upstream.call('watch', stream);
      upstream.nowMs += forMs;
      const before = upstream.latencyMs('a1');
      upstream.ends('watch', okOutcome);
      expect(upstream.latencyMs('a1')).toBe(before);
    }
  });

  it('a stream does not count as a failure when it is silent until its deadline', () => {
    const upstream = new TestUpstream(testInstances('a1', 'a2'));
    upstream.call('watch', { isStream: true, timeoutMs: 10_000 });
    upstream.pass('watch');
    expect(upstream.get('watch').state).toBe('ended');
    const { recent, latency, streams } = upstream.endpoint(upstream.at('watch') as string);
    expect([recent.bad, latency.at(upstream.nowMs), streams]).toEqual([0, 0, 0]);
  });

  it('a stream counts as one ordinary failure when it fails after a long time', () => {
    const upstream = new TestUpstream(testInstances('a1'));
    upstream.call('watch', stream);
    upstream.commits('watch');
    upstream.nowMs = 60_000;
    upstream.ends('watch', failedOutcome);
    expect(upstream.latencyMs('a1')).toBe(0);
    expect(upstream.endpoint('a1').score(upstream.nowMs)).toBe(limits.failurePenaltyMs);
    expect(upstream.endpoint('a1').recent.bad).toBe(1);
  });

  it('a stream does not make the instance look stalled by being silent', () => {
    const upstream = new TestUpstream(testInstances('a1'));
    upstream.call('watch', stream);
    upstream.nowMs = 60_000;
    upstream.call('x');
    expect(upstream.endpoint('a1').score(upstream.nowMs)).toBeLessThan(100);
    upstream.nowMs += 400;
    expect(upstream.endpoint('a1').score(upstream.nowMs)).toBeGreaterThanOrEqual(400);
  });

  it('a stream counts as load for least-in-flight balancing', () => {
    const upstream = new TestUpstream(testInstances('a1', 'a2'), 'least-in-flight');
    upstream.call('watch', stream);
    expect(new Set(upstream.serve(20))).toEqual(new Set([upstream.at('watch') === 'a1' ? 'a2' : 'a1']));
  });
});

describe('a long response whose headers have arrived', () => {
  it('a long response body does not make the balancer avoid the instance', () => {
    const upstream = new TestUpstream(testInstances('a1', 'a2'), 'p2c');
    upstream.call('download', { timeoutMs: 3_600_000 });
    upstream.nowMs = 5;
    upstream.commits('download');
    const own = upstream.at('download') as string;
    upstream.nowMs = 600_000;
    expect(upstream.endpoint(own).silentMs(upstream.nowMs)).toBe(0);
    // Give the other instance one call too, or it would always have fewer calls in flight.
    const other = own === 'a1' ? 'a2' : 'a1';
    for (let index = 0; upstream.inFlight(other) === 0; index++) upstream.call(`even ${index}`);
    const targets = upstream.serve(200);
    expect(targets.filter((id) => id === own).length).toBeGreaterThan(20);
    upstream.ends('download', okOutcome);
    expect([upstream.inFlight(own), upstream.endpoint(own).silentMs(upstream.nowMs)]).toEqual([0, 0]);
  });

  it('a long response records its latency once, as the time to the headers', () => {
    const upstream = new TestUpstream(testInstances('a1'));
    upstream.call('download', { timeoutMs: 3_600_000 });
    upstream.nowMs = 40;
    upstream.commits('download');
    expect(upstream.latencyMs('a1')).toBe(40);
    upstream.nowMs = 60_000;
    upstream.ends('download', okOutcome);
    expect(upstream.latencyMs('a1')).toBeLessThan(40);
    expect(upstream.endpoint('a1').recent.good).toBe(1);
  });

  it('a long response completes a probe as soon as the headers arrive', () => {
    const upstream = new TestUpstream(testInstances('a1', 'a2'));
    upstream.eject('a1');
    upstream.nowMs = upstream.endpoint('a1').breaker.probeAtMs;
    upstream.call('probe', { idempotent: true, timeoutMs: 3_600_000 });
    expect(upstream.attempt('probe').isProbe).toBe(true);
    upstream.take();
    upstream.commits('probe');
    expect(upstream.take()).toEqual(['restored a1: its probe succeeded']);
    upstream.nowMs += 60_000;
    upstream.ends('probe', failedOutcome);
    expect(upstream.endpoint('a1').isEjected).toBe(false);
    expect(upstream.inFlight('a1')).toBe(0);
  });

  it('a response cut by its deadline is a failure only if the instance stalled', () => {
    for (const isStalled of [true, false]) {
      const upstream = new TestUpstream(testInstances('a1', 'a2'));
      upstream.call('download');
      upstream.attempt('download').sending = { abort: () => {}, isStalled };
      upstream.commits('download');
      const id = upstream.at('download') as string;
      upstream.pass('download');
      expect(upstream.take().at(-1)).toMatch(/^fail download: deadline_exceeded/);
      expect(upstream.endpoint(id).recent.bad).toBe(isStalled ? 1 : 0);
    }
  });
});
