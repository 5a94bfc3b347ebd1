import { expect, it } from 'vitest';
import { okOutcome, TestUpstream, testInstances } from '../testing/upstream.ts';

it('excludes time spent waiting for the request body from timeouts and latency', () => {
  const upstream = new TestUpstream(testInstances('a1', 'a2'));
  upstream.call('upload', { attemptTimeoutMs: 500 });
  upstream.keepWaiting('upload', true);
  for (let wakes = 0; wakes < 10; wakes++) upstream.pass('upload');
  expect(upstream.nowMs).toBeGreaterThan(3_000);
  upstream.keepWaiting('upload', false);
  upstream.nowMs += 20;
  upstream.ends('upload', okOutcome);
  expect(upstream.take().slice(1)).toEqual(['deliver upload']);
  expect(upstream.latencyMs('a1')).toBe(20);
});

it('starts the attempt timeout once the whole request body is sent', () => {
  const upstream = new TestUpstream(testInstances('a1'));
  upstream.call('upload', { attemptTimeoutMs: 500 });
  upstream.keepWaiting('upload', true);
  upstream.nowMs = 60_000;
  upstream.keepWaiting('upload', false);
  upstream.wake('upload');
  expect(upstream.get('upload').wakeAtMs).toBe(60_500);
  upstream.pass('upload');
  expect(upstream.take().at(-1)).toMatch(/did not respond within 500 ms/);
});

it('restarts the attempt timeout after each request chunk', () => {
  const upstream = new TestUpstream(testInstances('a1'));
  upstream.call('upload', { attemptTimeoutMs: 500 });
  for (let parts = 0; parts < 10; parts++) {
    upstream.nowMs += 400;
    upstream.keepWaiting('upload', false);
  }
  upstream.wake('upload');
  expect(upstream.get('upload').wakeAtMs).toBe(4_500);
});

it('records no failure or latency when the caller cancels during an upload', () => {
  const upstream = new TestUpstream(testInstances('a1'));
  upstream.call('upload', { attemptTimeoutMs: 500 });
  upstream.keepWaiting('upload', true);
  upstream.nowMs = 60_000;
  upstream.cancel('upload');
  expect([upstream.endpoint('a1').recent.bad, upstream.latencyMs('a1')]).toEqual([0, 0]);
});
