import { describe, expect, it } from 'vitest';
import { limits } from '../limits.ts';
import {
  brokenConnectionOutcome,
  failedOutcome,
  okOutcome,
  rateLimitedOutcome,
  TestUpstream,
  testInstance,
} from '../testing/upstream.ts';

describe('outcome recorder', () => {
  it('keeps the statistics of an instance until a new incarnation replaces it', () => {
    const upstream = new TestUpstream([testInstance('a1')]);
    upstream.call('x');
    upstream.nowMs = 400;
    upstream.ends('x', okOutcome);
    upstream.know([testInstance('a1'), testInstance('a2')]);
    expect(upstream.latencyMs('a1')).toBeCloseTo(400);
    upstream.call('under way');
    upstream.call('too');
    upstream.know([{ ...testInstance('a1'), incarnation: 'i2' }, testInstance('a2')]);
    expect(upstream.inFlight('a1')).toBe(0);
  });

  it('starts a new instance with the latency of its peers', () => {
    const upstream = new TestUpstream([testInstance('a1')]);
    upstream.call('x');
    upstream.nowMs = 300;
    upstream.ends('x', okOutcome);
    upstream.know([testInstance('a1'), testInstance('a2')]);
    expect(upstream.latencyMs('a2')).toBeCloseTo(300);
  });

  it('tracks latency as a peak EWMA, which rises at once and decays gradually', () => {
    const upstream = new TestUpstream([testInstance('a1')]);
    const take = (latencyMs: number): number | undefined => {
      upstream.call('x');
      upstream.nowMs += latencyMs;
      upstream.ends('x', okOutcome);
      return upstream.latencyMs('a1');
    };
    expect(take(500)).toBeCloseTo(500);
    upstream.nowMs += limits.latencyDecayMs - 100;
    expect(take(100)).toBeCloseTo(500 * Math.exp(-1) + 100 * (1 - Math.exp(-1)));
    upstream.nowMs += limits.latencyDecayMs;
    const before = 500 * Math.exp(-1) + 100 * (1 - Math.exp(-1));
    expect(upstream.latencyMs('a1')).toBeCloseTo(before * Math.exp(-1));
  });

  it('records the wait of a cancelled or timed-out call as latency', () => {
    for (const [how, waitedMs, learntMs] of [
      ['cancel', 300, 300],
      ['deadline', 300, 300],
      ['deadline', 2_000, 2_000],
    ] as const) {
      const upstream = new TestUpstream([testInstance('a1')]);
      upstream.call('x', { timeoutMs: waitedMs });
      upstream.nowMs = waitedMs;
      if (how === 'cancel') upstream.cancel('x');
      else upstream.wake('x');
      expect(upstream.latencyMs('a1')).toBeCloseTo(learntMs);
    }
  });

  it('ignores the latency of fast rejections and early cancellations', () => {
    const refusing = new TestUpstream([testInstance('a1')]);
    refusing.serve(1, { a1: rateLimitedOutcome });
    expect(refusing.endpoint('a1').score(refusing.nowMs)).toBe(limits.failurePenaltyMs);
    expect(refusing.endpoint('a1').recent.bad).toBe(0);
    const left = new TestUpstream([testInstance('a1')]);
    left.teach(400, 1);
    left.call('x');
    left.nowMs += 100;
    const before = left.latencyMs('a1');
    left.cancel('x');
    expect(left.latencyMs('a1')).toBe(before);
  });

  it('lets the failure penalty decay within seconds', () => {
    const upstream = new TestUpstream([testInstance('a1')]);
    upstream.serve(1, { a1: failedOutcome });
    const score = (): number => upstream.endpoint('a1').score(upstream.nowMs);
    expect(score()).toBe(limits.failurePenaltyMs);
    upstream.nowMs += limits.penaltyDecayMs;
    expect(score()).toBeCloseTo(limits.failurePenaltyMs / Math.E);
    upstream.nowMs += 6 * limits.penaltyDecayMs;
    expect(score()).toBe(limits.latencyToldApartMs);
  });

  it('caps the latency recorded for a call that fails after an hour', () => {
    for (const how of ['deadline', 'broken off'] as const) {
      const upstream = new TestUpstream([testInstance('a1')]);
      upstream.call('stream', { timeoutMs: 3_600_000 });
      upstream.nowMs = 3_600_000;
      if (how === 'deadline') upstream.wake('stream');
      else upstream.ends('stream', brokenConnectionOutcome);
      expect(upstream.latencyMs('a1')).toBeCloseTo(limits.latencyLearntMaxMs);
    }
  });

  it('records the time to the first response of a stream, not its duration', () => {
    const upstream = new TestUpstream([testInstance('a1')]);
    upstream.call('stream', { isStream: true, timeoutMs: 100_000 });
    upstream.nowMs = 3;
    upstream.commits('stream');
    expect(upstream.latencyMs('a1')).toBeCloseTo(3);
    upstream.nowMs = 50_000;
    const before = upstream.latencyMs('a1');
    upstream.ends('stream', okOutcome);
    expect(upstream.latencyMs('a1')).toBe(before);
  });

  it('steers calls away from a stalled instance before they time out', () => {
    for (const giveUpAfterMs of [300, 1_000]) {
      const upstream = new TestUpstream(
        ['hole', 'a2', 'a3'].map((id) => testInstance(id)),
        'p2c',
      );
      let intoTheHole = 0;
      const open: string[] = [];
      for (let index = 0; index < 1_000; index++) {
        const name = `x${index}`;
        upstream.call(name, { timeoutMs: giveUpAfterMs });
        if (upstream.at(name) === 'hole') {
          intoTheHole += 1;
          open.push(name);
        } else {
          upstream.nowMs += 2;
          upstream.ends(name, okOutcome);
        }
        upstream.nowMs += 3;
        for (const each of open) {
          if (upstream.nowMs - upstream.get(each).startedAtMs >= giveUpAfterMs) upstream.cancel(each);
        }
      }
      expect(intoTheHole).toBeLessThan(50);
    }
  });
});
