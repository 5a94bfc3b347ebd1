import { describe, expect, it } from 'vitest';
import { limits } from '../limits.ts';
import {
  brokenConnectionOutcome,
  connectionRefusedOutcome,
  failedOutcome,
  okOutcome,
  TestUpstream,
  type TestUpstreamOptions,
  testInstances,
} from '../testing/upstream.ts';

/** Returns an upstream at its in-flight limit: each instance has one call, named after the instance. */
function full(ids: readonly string[], options: TestUpstreamOptions = {}): TestUpstream {
  const upstream = new TestUpstream([], { balance: 'round-robin', inFlightMax: 1, ...options });
  for (const [index, id] of ids.entries()) {
    upstream.know(testInstances(...ids.slice(0, index + 1)));
    upstream.call(id, { idempotent: true, timeoutMs: 60_000 });
    expect(upstream.take()).toEqual([`send ${id} to ${id} attempt 1`]);
  }
  return upstream;
}

describe('in-flight limit', () => {
  it('the in-flight limit applies per instance and exempts streams', () => {
    const upstream = new TestUpstream(testInstances('a1', 'a2'), { balance: 'p2c', inFlightMax: 3 });
    for (let index = 0; index < 10; index++) upstream.call(`x${index}`);
    expect([upstream.inFlight('a1'), upstream.inFlight('a2')]).toEqual([3, 3]);
    expect(upstream.core.queued).toBe(4);
    upstream.take();
    upstream.call('stream', { isStream: true });
    expect(upstream.take()[0]).toMatch(/^send stream to/);
    expect([upstream.inFlight('a1'), upstream.inFlight('a2')]).toEqual([3, 3]);
    upstream.cancel('stream');
    expect(upstream.endpoint('a1').streams + upstream.endpoint('a2').streams).toBe(0);
  });

  it('counts a stream marked isCounted, without treating its silence as a stall', () => {
    const upstream = new TestUpstream(testInstances('a1'), { balance: 'p2c', inFlightMax: 1 });
    upstream.call('perhaps', { isStream: true, isCounted: true, timeoutMs: 60_000 });
    upstream.call('x');
    upstream.nowMs = 100;
    expect([upstream.inFlight('a1'), upstream.core.queued]).toEqual([1, 1]);
    expect(upstream.endpoint('a1').silentMs(upstream.nowMs)).toBe(0);
    upstream.commits('perhaps');
    upstream.ends('perhaps', okOutcome);
    expect([upstream.inFlight('a1'), upstream.core.queued]).toEqual([1, 0]);
  });

  it('counts an upgrade request until it becomes a stream', () => {
    const upstream = new TestUpstream(testInstances('a1'), { balance: 'p2c', inFlightMax: 1 });
    upstream.call('upgrade', { becomesStream: true, timeoutMs: 60_000 });
    upstream.call('x');
    upstream.take();
    upstream.commits('upgrade');
    expect(upstream.take()).toContain('send x to a1 attempt 1');
    expect([upstream.inFlight('a1'), upstream.endpoint('a1').streams]).toEqual([1, 1]);
    upstream.ends('upgrade', okOutcome);
    expect([upstream.inFlight('a1'), upstream.endpoint('a1').streams]).toEqual([1, 0]);
  });

  it('the in-flight limit is 256 by default, as is the length of the queue', () => {
    const upstream = new TestUpstream(testInstances('a1'));
    for (let index = 0; index < 256 + 256; index++) upstream.call(`x${index}`);
    expect([upstream.inFlight('a1'), upstream.core.queued]).toEqual([256, 256]);
    upstream.take();
    upstream.call('one more');
    expect(upstream.take()[0]).toMatch(/^fail one more: unavailable/);
  });

  it('sends a call to the instance that has capacity', () => {
    const upstream = full(['a1', 'a2', 'a3']);
    for (const id of ['a2', 'a1', 'a3']) {
      upstream.ends(id, okOutcome);
      upstream.take();
      upstream.call(id, { timeoutMs: 60_000 });
      expect(upstream.take()).toEqual([`send ${id} to ${id} attempt 1`]);
    }
  });
});

describe('queue', () => {
  it('admits queued calls in FIFO order', () => {
    const upstream = full(['a1', 'a2']);
    for (const name of ['x', 'y', 'z']) upstream.call(name);
    expect(upstream.take()).toEqual(['queued x', 'queued y', 'queued z']);
    upstream.ends('a2', okOutcome);
    upstream.ends('a1', okOutcome);
    upstream.ends('x', okOutcome);
    expect(upstream.take()).toEqual([
      'deliver a2',
      'send x to a2 attempt 1',
      'deliver a1',
      'send y to a1 attempt 1',
      'deliver x',
      'send z to a2 attempt 1',
    ]);
    expect(upstream.core.queued).toBe(0);
  });

  it('fails a call as too busy when it has waited for queueWaitMs', () => {
    for (const [ids, where] of [
      [['a1'], 'a at 127.0.0.1:1 is too busy'],
      [['a1', 'a2'], 'All 2 instances of a are too busy'],
    ] as const) {
      const upstream = full(ids);
      upstream.call('x');
      upstream.pass('x');
      expect(upstream.nowMs).toBe(limits.queueWaitMs);
      expect(upstream.take()).toEqual([
        'queued x',
        `fail x: unavailable, ${where}: too many calls are in flight. Try again later.`,
      ]);
    }
  });

  it('rejects calls beyond queueLengthMax, and queues none if that is 0', () => {
    for (const queueLengthMax of [0, 2]) {
      const upstream = full(['a1'], { queueLengthMax });
      for (let index = 0; index < queueLengthMax; index++) upstream.call(`x${index}`);
      upstream.call('refused');
      expect(upstream.get('refused').state).toBe('ended');
      expect(upstream.core.queued).toBe(queueLengthMax);
      upstream.ends('a1', okOutcome);
      upstream.call('later');
      expect(upstream.get('later').state).toBe(queueLengthMax === 0 ? 'sending' : 'queued');
    }
  });

  it('frees a slot when a queued call is cancelled', () => {
    const upstream = full(['a1'], { queueLengthMax: 2 });
    for (const name of ['x', 'y']) upstream.call(name);
    upstream.cancel('y');
    upstream.call('z');
    expect(upstream.take()).toEqual(['queued x', 'queued y', 'fail y: cancelled, gave up', 'queued z']);
    upstream.ends('a1', okOutcome);
    upstream.ends('x', okOutcome);
    expect(upstream.take().slice(1)).toEqual([
      'send x to a1 attempt 1',
      'deliver x',
      'send z to a1 attempt 1',
    ]);
  });

  it('fails a queued call at its deadline and never sends it', () => {
    const upstream = full(['a1']);
    upstream.call('x', { timeoutMs: 100 });
    upstream.call('y', { timeoutMs: 150 });
    upstream.pass('x');
    // The timer of `y` has not fired yet.
    upstream.nowMs = 150;
    upstream.ends('a1', okOutcome);
    expect(upstream.take().slice(2)).toEqual([
      'fail x: deadline_exceeded, a did not respond within 100 ms.',
      'deliver a1',
      'fail y: deadline_exceeded, a did not respond within 150 ms.',
    ]);
    expect(upstream.inFlight('a1')).toBe(0);
  });

  it.each([
    ['a call is cancelled', (upstream: TestUpstream) => upstream.cancel('a1')],
    ['an attempt fails', (upstream: TestUpstream) => upstream.ends('a1', failedOutcome)],
    ['an instance is added', (upstream: TestUpstream) => upstream.know(testInstances('a1', 'a2'))],
    [
      'a deadline passes',
      (upstream: TestUpstream) => {
        upstream.nowMs = 60_000;
        upstream.wake('a1');
      },
    ],
  ] as const)('admits the next call when %s', (_, happens) => {
    const upstream = full(['a1']);
    upstream.call('x', { timeoutMs: 120_000 });
    happens(upstream);
    expect(upstream.take().at(-1)).toMatch(/^send x to a\d attempt 1$/);
  });

  it('admits the next call when a losing hedged attempt is aborted', () => {
    const upstream = new TestUpstream(testInstances('a1', 'a2'), {
      balance: 'round-robin',
      inFlightMax: 1,
    });
    upstream.call('hedged', { idempotent: true, hedge: true });
    const first = upstream.at('hedged');
    upstream.pass('hedged');
    upstream.call('x');
    upstream.take();
    upstream.commits('hedged', 2);
    expect(upstream.take()).toEqual([
      `abort hedged at ${first}: abandoned`,
      `send x to ${first} attempt 1`,
    ]);
  });

  it('fails all queued calls at once when no instance is left', () => {
    const upstream = full(['a1']);
    for (const name of ['x', 'y']) upstream.call(name);
    upstream.take();
    upstream.know([]);
    expect(upstream.take()).toEqual([
      'fail x: unavailable, No instance of a is registered and ready.',
      'fail y: unavailable, No instance of a is registered and ready.',
    ]);
  });

  it('cancels queued calls when the upstream is closed', () => {
    const upstream = full(['a1']);
    for (const name of ['x', 'y']) upstream.call(name);
    upstream.take();
    upstream.close();
    const why = 'cancelled, The call of a was given up: the process is stopping.';
    expect(upstream.take()).toEqual([
      'abort a1 at a1: abandoned',
      `fail a1: ${why}`,
      `fail x: ${why}`,
      `fail y: ${why}`,
    ]);
  });

  it('the queue is not blocked by a retry that only some instances may take', () => {
    const upstream = full(['a1', 'a2']);
    upstream.ends('a1', failedOutcome);
    upstream.call('in between', { timeoutMs: 60_000 });
    upstream.pass('a1');
    upstream.call('x');
    upstream.call('y');
    expect(upstream.take()).toEqual([
      'backing-off a1',
      'send in between to a1 attempt 1',
      'queued a1',
      'queued x',
      'queued y',
    ]);
    upstream.ends('in between', okOutcome);
    expect(upstream.take()).toEqual(['deliver in between', 'send x to a1 attempt 1']);
    upstream.ends('a2', okOutcome);
    expect(upstream.take()).toEqual(['deliver a2', 'send a1 to a2 attempt 2']);
    expect(upstream.core.queued).toBe(1);
  });

  it('returns the outcome of an earlier attempt when a retry times out in the queue', () => {
    for (const [outcome, ending] of [
      [failedOutcome, 'deliver a1'],
      [brokenConnectionOutcome, 'fail a1: unavailable, broke off'],
    ] as const) {
      const upstream = full(['a1', 'a2']);
      upstream.ends('a1', outcome);
      upstream.pass('a1');
      upstream.take();
      upstream.pass('a1');
      expect(upstream.take()).toEqual([ending]);
    }
  });

  it('admits queued calls before a new one when the backoff of an instance ends', () => {
    const upstream = new TestUpstream(testInstances('a1', 'a2'), {
      balance: 'round-robin',
      inFlightMax: 1,
    });
    for (let index = 0; upstream.at('x') !== 'a1'; index++) {
      if (index > 0) upstream.ends('x', okOutcome);
      upstream.call('x', { timeoutMs: 60_000 });
    }
    // The connection to a1 is refused and the call is retried at a2, so a1 is skipped for 250 ms and a2 is at
    // its in-flight limit.
    upstream.ends('x', connectionRefusedOutcome);
    expect(upstream.at('x')).toBe('a2');
    upstream.nowMs += 100;
    upstream.call('early');
    upstream.call('second');
    upstream.take();
    upstream.nowMs += limits.unreachableBaseMs - 100;
    upstream.call('new');
    expect(upstream.take()).toEqual(['send early to a1 attempt 1', 'queued new']);
    upstream.ends('early', okOutcome);
    expect(upstream.take()).toEqual(['deliver early', 'send second to a1 attempt 1']);
  });

  it('checks for capacity once more before it rejects a call that waited too long', () => {
    const upstream = new TestUpstream(testInstances('a1', 'a2'), {
      balance: 'round-robin',
      inFlightMax: 1,
    });
    for (let index = 0; upstream.at('x') !== 'a1'; index++) {
      if (index > 0) upstream.ends('x', okOutcome);
      upstream.call('x', { timeoutMs: 60_000 });
    }
    upstream.ends('x', connectionRefusedOutcome);
    upstream.call('waits');
    upstream.take();
    upstream.nowMs = limits.queueWaitMs;
    upstream.wake('waits');
    expect(upstream.take()).toEqual(['send waits to a1 attempt 1']);
  });
});

describe('calls waiting for service discovery', () => {
  it('drops a call that is cancelled during the lookup', () => {
    const upstream = new TestUpstream(undefined);
    upstream.call('x');
    upstream.call('y');
    upstream.cancel('x');
    upstream.know(testInstances('a1'));
    expect(upstream.take()).toEqual([
      'looking-up x',
      'looking-up y',
      'fail x: cancelled, gave up',
      'send y to a1 attempt 1',
    ]);
  });

  it('does not send a call whose deadline has passed or whose timeout is 0', () => {
    const upstream = new TestUpstream(undefined);
    upstream.call('x', { timeoutMs: 100 });
    upstream.nowMs = 100;
    upstream.know(testInstances('a1'));
    upstream.call('y', { timeoutMs: 0 });
    expect(upstream.take()).toEqual([
      'looking-up x',
      'fail x: deadline_exceeded, a could not be looked up within 100 ms.',
      'fail y: deadline_exceeded, a did not respond within 1 ms.',
    ]);
  });

  it('queues the calls that exceed capacity once the lookup completes', () => {
    const upstream = new TestUpstream(undefined, { balance: 'round-robin', inFlightMax: 1 });
    for (const name of ['x', 'y']) upstream.call(name);
    upstream.know(testInstances('a1'));
    expect(upstream.take().slice(2)).toEqual(['send x to a1 attempt 1', 'queued y']);
  });
});
