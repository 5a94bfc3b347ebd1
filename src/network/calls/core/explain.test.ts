import { describe, expect, it } from 'vitest';
import { limits } from '../limits.ts';
import {
  connectionRefusedOutcome,
  failedOutcome,
  okOutcome,
  overloadedOutcome,
  TestUpstream,
  type TestUpstreamOptions,
  testInstance,
  testInstances,
} from '../testing/upstream.ts';
import type { Outcome } from './events.ts';
import { explainUpstream, type UpstreamState } from './explain.ts';

function explain(upstream: TestUpstream, policy: TestUpstreamOptions = {}): UpstreamState {
  const { balance = 'round-robin', inFlightMax = 256 } = policy;
  return explainUpstream(upstream.core, { service: 'a', balance, inFlightMax }, upstream.nowMs);
}

/** Returns one line per instance. */
const lines = (upstream: TestUpstream): string[] =>
  explain(upstream).instances.map(({ id, use, why }) => `${id} ${use}: ${why}`);

describe('explaining an upstream', () => {
  it('reports the lookup state: asking, unreachable or known', () => {
    const asking = new TestUpstream(undefined);
    expect(explain(asking)).toEqual({
      service: 'a',
      balance: 'round-robin',
      inFlightMax: 256,
      lookup: 'asking',
      retriesLeft: 10,
      queued: 0,
      instances: [],
      choices: [],
    });
    asking.unreachable('no registry answers');
    expect(explain(asking)).toMatchObject({ lookup: 'unreachable', why: 'no registry answers' });
    asking.know([]);
    expect(explain(asking)).toMatchObject({ lookup: 'known', instances: [] });
    expect(explain(asking)).not.toHaveProperty('why');
  });

  it('reports how each instance is used, with the reason', () => {
    const upstream = new TestUpstream([
      testInstance('well'),
      testInstance('starting', 'starting'),
      testInstance('draining', 'draining'),
      testInstance('ejected', 'ejected'),
      testInstance('weightless', 'ready', 0),
    ]);
    expect(lines(upstream)).toEqual([
      'well preferred: healthy',
      'starting not-ready: gets no new calls: it is starting',
      'draining not-ready: gets no new calls: it is draining',
      'ejected not-ready: gets no new calls: an operator ejected it',
      'weightless not-ready: gets no new calls: its weight is 0',
    ]);
    upstream.nowMs += limits.slowStartMs;
    upstream.know(testInstances('well', 'new'));
    expect(lines(upstream)).toEqual(['well preferred: healthy', 'new preferred: warming up']);
  });

  it('distinguishes an unreachable instance from one that sent Retry-After', () => {
    const upstream = new TestUpstream(testInstances('a1', 'a2', 'a3'));
    const outcomes: Record<string, Outcome> = {
      a1: connectionRefusedOutcome,
      a2: { ...overloadedOutcome, retryAfterMs: 3_000 } as Outcome,
    };
    upstream.serve(3, outcomes);
    upstream.nowMs = 50;
    expect(lines(upstream)).toEqual([
      'a1 avoided: it could not be reached; tried again in 0.2 s',
      expect.stringMatching(/^a2 avoided: it requested a delay; tried again in (2.9|3.0) s$/),
      'a3 preferred: healthy',
    ]);
  });

  it('says why a usable instance is chosen less', () => {
    const upstream = new TestUpstream(testInstances('a1', 'a2', 'a3'));
    upstream.call('x', { timeoutMs: 5_000 });
    const hole = upstream.at('x') as string;
    const of = (id: string): string | undefined => lines(upstream).find((line) => line.startsWith(id));
    upstream.nowMs = 800;
    expect(of(hole)).toBe(`${hole} preferred: silent for 0.8 s while calls wait for it`);
    upstream.nowMs = 5_000;
    upstream.wake('x');
    expect(of(hole)).toBe(`${hole} preferred: silent for 1 attempt`);
    const [other = ''] = upstream.serve(1, { a1: failedOutcome, a2: failedOutcome, a3: failedOutcome });
    expect(of(other)).toBe(`${other} preferred: failed a moment ago, chosen less for now`);
  });

  it('lists recent choices, newest first, with the instances that were skipped', () => {
    const upstream = new TestUpstream(testInstances('a1', 'a2'));
    upstream.serve(1);
    upstream.eject('a1');
    upstream.nowMs = 1_000;
    upstream.serve(1);
    upstream.nowMs = 1_250;
    const { choices } = explain(upstream);
    expect(choices).toHaveLength(limits.choicesKept);
    expect(choices[0]).toEqual({
      agoMs: 250,
      instance: 'a2',
      attempt: 1,
      by: 'round-robin',
      passedOver: [{ instance: 'a1', why: 'ejected' }],
    });
    for (const [index, { agoMs }] of choices.entries()) {
      expect(agoMs).toBeGreaterThanOrEqual(choices[index - 1]?.agoMs ?? 0);
    }
  });

  it('reports each stage from ejection through probing to restoration', () => {
    const upstream = new TestUpstream(testInstances('a1', 'a2'));
    upstream.eject('a1');
    upstream.nowMs = 1_000;
    const due = upstream.endpoint('a1').breaker.probeAtMs;
    const inS = ((due - 1_000) / 1_000).toFixed(1);
    expect(lines(upstream)[0]).toBe(`a1 ejected: 6 failures in a row; the next probe goes in ${inS} s`);
    expect(explain(upstream).instances[0]).toMatchObject({ breaker: 'open', good: 0, bad: 6 });
    upstream.nowMs = due;
    upstream.call('probe', { idempotent: true });
    expect(lines(upstream)[0]).toBe('a1 ejected: 6 failures in a row; its probe is in flight');
    upstream.cancel('probe');
    const ejected = 'a1 ejected: 6 failures in a row; the next';
    expect(lines(upstream)[0]).toBe(`${ejected} probe goes in 1.0 s`);
    upstream.nowMs += limits.probePauseMs;
    expect(lines(upstream)[0]).toBe(`${ejected} call that may be repeated is its probe`);
    upstream.call('next probe', { idempotent: true });
    upstream.ends('next probe', okOutcome);
    expect(lines(upstream)[0]).toBe('a1 preferred: warming up');
    expect(explain(upstream).instances[0]).not.toHaveProperty('nextProbeInMs');
  });

  it('marks instances as full, or as reserve in another zone', () => {
    const near = { ...testInstance('near'), zone: 'z1' };
    const far = { ...testInstance('far'), zone: 'z2' };
    const upstream = new TestUpstream([near, far], { balance: 'round-robin', zone: 'z1', inFlightMax: 1 });
    upstream.call('x');
    expect(lines(upstream)).toEqual([
      'near full: it has as many calls in flight as it may have',
      'far reserve: it is in another zone',
    ]);
    upstream.call('y');
    upstream.call('z');
    expect(explain(upstream).queued).toBe(1);
  });

  it('reports rounded metrics, and counts outcomes of the recent window only', () => {
    const upstream = new TestUpstream([testInstance('a1', 'ready', 2)]);
    upstream.teach(12.345, 30);
    const {
      p99Ms,
      instances: [only],
    } = explain(upstream);
    expect(p99Ms).toBeGreaterThanOrEqual(12.3);
    expect(p99Ms).toBeLessThan(14.3);
    expect(only).toMatchObject({
      address: '127.0.0.1:1',
      weight: 2,
      latencyMs: 12.3,
      good: 30,
      bad: 0,
      picks: 30,
      inFlight: 0,
      appetite: 1,
    });
    upstream.nowMs += 60_000;
    expect(explain(upstream).instances[0]).toMatchObject({ good: 0, picks: 30 });
  });
});
