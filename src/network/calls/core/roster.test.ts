import { describe, expect, it } from 'vitest';
import { limits } from '../limits.ts';
import { okOutcome, TestUpstream, testInstance, testInstances } from '../testing/upstream.ts';

it('skips an instance that an operator ejected while another is ready', () => {
  const ejected = testInstance('a1', 'ejected');
  const upstream = new TestUpstream([ejected, testInstance('a2')]);
  upstream.serve(20);
  expect([upstream.endpoint('a1').picks, upstream.endpoint('a2').picks]).toEqual([0, 20]);
  upstream.know([ejected, testInstance('a2', 'draining')]);
  upstream.call('x');
  expect(upstream.at('x')).toBe('a1');
  upstream.know([ejected, testInstance('a3')]);
  upstream.call('y');
  expect(upstream.at('y')).toBe('a3');
});

describe('an instance that briefly disappears from the list', () => {
  it('a briefly unlisted instance keeps its in-flight count and limit', () => {
    const upstream = new TestUpstream(testInstances('a1'), {
      balance: 'p2c',
      inFlightMax: 2,
      queueLengthMax: 0,
    });
    upstream.call('x');
    upstream.call('y');
    upstream.know([]);
    upstream.know(testInstances('a1'));
    expect(upstream.inFlight('a1')).toBe(2);
    upstream.take();
    upstream.call('z');
    expect(upstream.take()).toEqual([expect.stringMatching(/^fail z: unavailable, .* too busy/)]);
    upstream.ends('x', okOutcome);
    expect(upstream.inFlight('a1')).toBe(1);
  });

  it('a briefly unlisted instance stays ejected unless it returns as a new incarnation', () => {
    const upstream = new TestUpstream(testInstances('a1', 'a2', 'a3'));
    upstream.eject('a1');
    upstream.know(testInstances('a2', 'a3'));
    upstream.know(testInstances('a1', 'a2', 'a3'));
    expect(upstream.endpoint('a1').isEjected).toBe(true);
    upstream.know([{ ...testInstance('a1'), incarnation: 'i2' }, ...testInstances('a2', 'a3')]);
    expect(upstream.endpoint('a1').isEjected).toBe(false);
  });

  it('a briefly unlisted instance is probed again if it disappeared during a probe', () => {
    const upstream = new TestUpstream(testInstances('a1', 'a2', 'a3'));
    upstream.eject('a1');
    upstream.nowMs = upstream.endpoint('a1').breaker.probeAtMs;
    upstream.call('probe', { idempotent: true });
    expect(upstream.at('probe')).toBe('a1');
    upstream.know(testInstances('a2', 'a3'));
    upstream.know(testInstances('a1', 'a2', 'a3'));
    upstream.ends('probe', okOutcome);
    expect(upstream.endpoint('a1').isEjected).toBe(true);
    upstream.nowMs += limits.probePauseMs;
    upstream.call('another', { idempotent: true });
    expect(upstream.attempt('another').isProbe).toBe(true);
  });

  it('a briefly unlisted instance is forgotten once departedKept other instances have left', () => {
    const upstream = new TestUpstream(testInstances('a1', 'a2'));
    upstream.eject('a1');
    upstream.know(testInstances('a2'));
    for (let index = 0; index < limits.departedKept; index++) {
      upstream.know(testInstances('a2', `passing-${index}`));
      upstream.know(testInstances('a2'));
    }
    upstream.know(testInstances('a1', 'a2'));
    expect(upstream.endpoint('a1').isEjected).toBe(false);
  });
});
