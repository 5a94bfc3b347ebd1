import { describe, expect, it } from 'vitest';
import { Prng } from '../../../foundation/std/index.ts';
import { limits } from '../limits.ts';
import {
  brokenConnectionOutcome,
  connectionRefusedOutcome,
  failedOutcome,
  okOutcome,
  overloadedOutcome,
  TestUpstream,
  testInstance,
  testInstances,
} from '../testing/upstream.ts';
import type { Outcome } from './events.ts';

const ejectedOf = ({ core }: TestUpstream): string[] =>
  [...core.fleet.endpoints.values()].filter(({ isEjected }) => isEjected).map(({ instance: { id } }) => id);

const sick = (outcome: Outcome, ...ids: string[]): Record<string, Outcome> =>
  Object.fromEntries(ids.map((id) => [id, outcome]));

describe('ejection', () => {
  it('ejects no instance when poison requests fail on all instances alike', () => {
    for (const balance of ['p2c', 'round-robin', 'least-in-flight'] as const) {
      const ids = ['a1', 'a2', 'a3', 'a4'];
      const upstream = new TestUpstream(testInstances(...ids), balance);
      const prng = new Prng(7);
      for (let index = 0; index < 1_000; index++) {
        upstream.nowMs += 20;
        const isPoison = prng.chance(0.6);
        upstream.serve(1, isPoison ? sick(failedOutcome, ...ids) : {}, { idempotent: prng.chance(0.5) });
      }
      expect(upstream.endpoint('a1').recent.badInARow + upstream.endpoint('a1').recent.bad).toBeGreaterThan(
        20,
      );
      expect(
        upstream.take().filter((line) => line.startsWith('ejected')),
        balance,
      ).toEqual([]);
    }
  });

  it('ejects after five consecutive failures despite a long healthy history', () => {
    const upstream = new TestUpstream(testInstances('a1', 'a2', 'a3'));
    upstream.serve(3_000);
    upstream.serve(30, sick(failedOutcome, 'a1'));
    expect(upstream.take().filter((line) => line.startsWith('ejected'))).toEqual([
      'ejected a1: 5 failures in a row',
    ]);
  });

  it('ejects at ejectAfterFailures though the peers fail alike, but never more than half', () => {
    const upstream = new TestUpstream(testInstances('a1', 'a2'), {
      balance: 'round-robin',
      ejectAfterFailures: 1,
    });
    upstream.serve(1, sick(failedOutcome, 'a1', 'a2'), { idempotent: true });
    expect(ejectedOf(upstream)).toHaveLength(1);
    upstream.serve(10, sick(failedOutcome, 'a1', 'a2'), { idempotent: true });
    expect(ejectedOf(upstream)).toHaveLength(1);
  });

  it('ejects an unresponsive instance after three consecutive timeouts', () => {
    const upstream = new TestUpstream(testInstances('hole', 'a2', 'a3'));
    upstream.serve(300);
    upstream.take();
    for (let index = 0; index < 20 && ejectedOf(upstream).length === 0; index++) {
      const name = `x${index}`;
      upstream.call(name);
      if (upstream.at(name) === 'hole') upstream.pass(name);
      else upstream.ends(name, okOutcome);
    }
    expect(upstream.take().filter((line) => /ejected|timed-out/.test(line))).toEqual([
      expect.stringMatching(/^abort .* at hole: timed-out$/),
      expect.stringMatching(/^abort .* at hole: timed-out$/),
      'ejected hole: silent for 3 attempts in a row',
      expect.stringMatching(/^abort .* at hole: timed-out$/),
    ]);
  });

  it('ejects an instance whose callers cancel after waiting far beyond the usual latency', () => {
    const upstream = new TestUpstream(testInstances('hole', 'a2', 'a3'));
    for (let index = 0; index < 300; index++) {
      upstream.serve(1);
      upstream.nowMs += 10;
    }
    for (let index = 0; index < 60 && ejectedOf(upstream).length === 0; index++) {
      const name = `x${index}`;
      upstream.call(name);
      if (upstream.at(name) === 'hole') {
        upstream.nowMs += 300;
        upstream.cancel(name);
      } else upstream.ends(name, okOutcome);
    }
    expect(ejectedOf(upstream)).toEqual(['hole']);
  });

  it('does not eject an instance whose callers cancel after a short wait', () => {
    const upstream = new TestUpstream(testInstances('a1', 'a2'));
    for (let index = 0; index < 60; index++) {
      const name = `x${index}`;
      upstream.call(name);
      upstream.nowMs += 20;
      if (upstream.at(name) === 'a1') upstream.cancel(name);
      else upstream.ends(name, okOutcome);
    }
    expect(ejectedOf(upstream)).toEqual([]);
  });

  it('restores an ejected instance when the only other one stops responding', () => {
    const upstream = new TestUpstream(testInstances('a1', 'a2'));
    upstream.eject('a1');
    upstream.take();
    for (let index = 0; index < limits.silencesInARow; index++) {
      upstream.call('x');
      upstream.pass('x');
    }
    expect(upstream.take()).toContain('restored a1: no other instance responds');
  });

  it('does not eject for a single stall, however many calls time out in it', () => {
    const upstream = new TestUpstream(testInstances('a1', 'a2'));
    upstream.serve(2_000);
    const names = Array.from({ length: 80 }, (_, index) => `x${index}`);
    for (const name of names) upstream.call(name);
    for (const name of names) if (upstream.at(name) === 'a2') upstream.ends(name, okOutcome);
    upstream.nowMs += 1_000;
    for (const name of names) upstream.wake(name);
    expect(upstream.endpoint('a1').recent.bad).toBe(40);
    expect(ejectedOf(upstream)).toEqual([]);
  });

  it('ejects at most half of the instances', () => {
    for (const [count, max] of [
      [1, 0],
      [2, 1],
      [3, 1],
      [5, 2],
    ] as const) {
      const ids = Array.from({ length: count }, (_, index) => `a${index}`);
      const upstream = new TestUpstream(testInstances(...ids));
      // The instances become unhealthy one by one, so that each in turn fails more than its peers.
      for (let ill = 1; ill <= count; ill++)
        upstream.serve(20 * count, sick(failedOutcome, ...ids.slice(0, ill)));
      expect(ejectedOf(upstream), `${count} instances`).toEqual(ids.slice(0, max));
    }
  });

  it('compares an instance only with the recent outcomes of its peers', () => {
    const upstream = new TestUpstream(testInstances('a1', 'a2'), 'ring-hash');
    const key = 'k';
    const [home = ''] = upstream.serve(1, {}, { key });
    upstream.serve(200, sick(failedOutcome, 'a1', 'a2'));
    expect(ejectedOf(upstream)).toEqual([]);
    upstream.nowMs += 2 * limits.outcomesWindowMs;
    upstream.serve(10, sick(failedOutcome, home), { key });
    expect(ejectedOf(upstream)).toEqual([home]);
  });

  it('ejects no instance when the policy sets eject to false', () => {
    const upstream = new TestUpstream(testInstances('a1', 'a2', 'a3'), {
      balance: 'round-robin',
      eject: false,
    });
    upstream.serve(300, sick(failedOutcome, 'a1'));
    expect(upstream.endpoint('a1').recent.badInARow).toBe(100);
    expect(ejectedOf(upstream)).toEqual([]);
  });

  it('never ejects the last reachable instance', () => {
    const upstream = new TestUpstream(testInstances('a1', 'a2', 'a3'));
    upstream.serve(30);
    upstream.serve(3, sick(connectionRefusedOutcome, 'a2', 'a3'));
    upstream.serve(20, sick(failedOutcome, 'a1'));
    expect(upstream.endpoint('a1').recent.badInARow).toBeGreaterThanOrEqual(20);
    expect(ejectedOf(upstream)).toEqual([]);
    upstream.nowMs += limits.unreachableMaxMs;
    upstream.serve(10, sick(failedOutcome, 'a1'));
    expect(ejectedOf(upstream)).toEqual(['a1']);
  });

  it('restores the instance due soonest when the list shrinks to over half ejected', () => {
    const upstream = new TestUpstream(testInstances('a1', 'a2', 'a3', 'a4'));
    upstream.eject('a3');
    upstream.nowMs += 2_000;
    upstream.eject('a1');
    upstream.take();
    upstream.know(testInstances('a1', 'a3'));
    expect(upstream.take()).toEqual(['restored a3: too few instances are left']);
    upstream.know(testInstances('a1'));
    expect(upstream.take()).toEqual(['restored a1: too few instances are left']);
  });

  it('an ejection survives a temporary drain of the instance, but not a restart', () => {
    const upstream = new TestUpstream(testInstances('a1', 'a2', 'a3'));
    upstream.eject('a1');
    upstream.know([testInstance('a1', 'draining'), testInstance('a2'), testInstance('a3')]);
    upstream.know(testInstances('a1', 'a2', 'a3'));
    expect(new Set(upstream.serve(50))).toEqual(new Set(['a2', 'a3']));
    upstream.know([{ ...testInstance('a1'), incarnation: 'i2' }, testInstance('a2'), testInstance('a3')]);
    expect(ejectedOf(upstream)).toEqual([]);
  });
});

describe('restoring an ejected instance as a last resort', () => {
  it('restores an ejected instance when a new call finds no other available', () => {
    const upstream = new TestUpstream(testInstances('a1', 'a2'));
    upstream.eject('a1');
    upstream.call('too late for a second attempt', { timeoutMs: 100 });
    upstream.ends('too late for a second attempt', {
      ...overloadedOutcome,
      retryAfterMs: 5_000,
    } as Outcome);
    upstream.take();
    upstream.call('x');
    expect(upstream.take()).toEqual(['restored a1: no other instance responds', 'send x to a1 attempt 1']);
  });

  it('restores an ejected instance to retry a call that the last other one refused', () => {
    const upstream = new TestUpstream(testInstances('a1', 'a2'));
    upstream.eject('a1');
    upstream.take();
    upstream.call('x');
    upstream.ends('x', connectionRefusedOutcome);
    expect(upstream.take()).toEqual([
      'send x to a2 attempt 1',
      'restored a1: no other instance responds',
      'send x to a1 attempt 2',
    ]);
  });

  it('keeps an instance ejected while another responds, even with errors', () => {
    const upstream = new TestUpstream(testInstances('a1', 'a2'));
    upstream.eject('a1');
    upstream.take();
    upstream.call('x', { idempotent: true });
    upstream.ends('x', failedOutcome);
    expect(upstream.take()).toEqual(['send x to a2 attempt 1', 'deliver x']);
  });

  it('restores the instance whose probe is due soonest, even after a cancelled probe', () => {
    const upstream = new TestUpstream(testInstances('a1', 'a2', 'a3', 'a4'));
    upstream.eject('a2');
    upstream.nowMs += 1_000;
    upstream.eject('a1');
    upstream.nowMs = upstream.endpoint('a2').breaker.probeAtMs;
    upstream.call('probe', { idempotent: true });
    expect(upstream.at('probe')).toBe('a2');
    upstream.cancel('probe');
    upstream.serve(2, sick(connectionRefusedOutcome, 'a3', 'a4'));
    upstream.take();
    upstream.call('x');
    expect(upstream.take().at(-1)).toBe('send x to a2 attempt 1');
    upstream.ends('x', okOutcome);
  });

  it('keeps an instance ejected during its Retry-After, or if the call already tried it', () => {
    const upstream = new TestUpstream(testInstances('a1', 'a2'));
    const names = Array.from({ length: 60 }, (_, index) => `x${index}`);
    for (const name of names) upstream.call(name, { idempotent: true, timeoutMs: 60_000 });
    for (const name of names) if (upstream.at(name) === 'a2') upstream.ends(name, okOutcome);
    const [moved = '', ...others] = names.filter((name) => upstream.at(name) === 'a1');
    const busy: Outcome = { type: 'answered', verdict: 'overloaded', retryAfterMs: 5_000 };
    upstream.ends(moved, brokenConnectionOutcome);
    for (const name of others.slice(0, 4)) upstream.ends(name, busy);
    expect(ejectedOf(upstream)).toEqual(['a1']);
    upstream.pass(moved);
    expect(upstream.at(moved)).toBe('a2');
    upstream.call('y');
    upstream.take();
    upstream.ends('y', connectionRefusedOutcome);
    expect(upstream.take()).toEqual(['fail y: unavailable, refused']);
    upstream.nowMs = 5_000;
    upstream.ends(moved, busy);
    expect(upstream.take()).toEqual([`deliver ${moved}`]);
  });

  it('keeps an instance ejected when the other is only at its in-flight limit', () => {
    const upstream = new TestUpstream(testInstances('a1', 'a2'), {
      balance: 'round-robin',
      inFlightMax: 1,
    });
    upstream.eject('a1');
    upstream.call('x');
    upstream.take();
    upstream.call('y');
    expect(upstream.take()).toEqual(['queued y']);
  });

  it('keeps an instance ejected while its probe is in flight', () => {
    const upstream = new TestUpstream(testInstances('a1', 'a2'));
    upstream.eject('a1');
    upstream.nowMs = 7_000;
    upstream.call('probe', { idempotent: true });
    upstream.take();
    upstream.call('x');
    upstream.ends('x', connectionRefusedOutcome);
    expect(upstream.take()).toEqual(['send x to a2 attempt 1', 'fail x: unavailable, refused']);
  });
});
