import { describe, expect, it } from 'vitest';
import { failedOutcome, okOutcome, TestUpstream, testInstances } from '../testing/upstream.ts';

const idempotent = { idempotent: true };

describe('policy overrides', () => {
  it('a replaced policy applies to the next call and keeps the state of instances', () => {
    const upstream = new TestUpstream(testInstances('a1', 'a2', 'a3'), {
      balance: 'round-robin',
      inFlightMax: 5,
    });
    upstream.eject('a1');
    upstream.take();
    upstream.adopt({ balance: 'least-in-flight', inFlightMax: 1, queueLengthMax: 0, attemptsMax: 1 });
    expect(upstream.endpoint('a1').isEjected).toBe(true);
    for (const name of ['x', 'y', 'z']) upstream.call(name, idempotent);
    expect([upstream.at('x'), upstream.at('y')].toSorted()).toEqual(['a2', 'a3']);
    expect(upstream.take().at(-1)).toContain('fail z: unavailable');
    upstream.ends('x', failedOutcome);
    expect(upstream.take()).toEqual(['deliver x']);
    upstream.adopt(undefined);
    upstream.ends('y', failedOutcome);
    expect(upstream.take().join()).not.toContain('deliver');
  });

  it('a call can lower its own attempt limit', () => {
    const upstream = new TestUpstream(testInstances('a1', 'a2'));
    upstream.call('x', { ...idempotent, attemptsMax: 1 });
    upstream.ends('x', failedOutcome);
    expect(upstream.take()).toEqual([expect.stringContaining('send x'), 'deliver x']);
    upstream.call('y', idempotent);
    upstream.ends('y', failedOutcome);
    expect(upstream.take().join()).not.toContain('deliver');
    upstream.ends('y', okOutcome);
  });
});
