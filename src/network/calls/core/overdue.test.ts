import { expect, it } from 'vitest';
import {
  brokenConnectionOutcome,
  connectionRefusedOutcome,
  failedOutcome,
  okOutcome,
  TestUpstream,
  testInstances,
} from '../testing/upstream.ts';

function overdue(terms = {}) {
  const upstream = new TestUpstream(testInstances('a1', 'a2', 'a3'));
  upstream.call('x', { idempotent: true, timeoutMs: 6_000, patienceMs: 2_000, ...terms });
  upstream.pass('x');
  upstream.take();
  const at = (number: number) => upstream.attempt('x', number).endpoint.instance.id;
  return { upstream, at };
}

it.each([1, 2])('delivers attempt %i of an overdue call and aborts the other', (number) => {
  const { upstream, at } = overdue();
  upstream.nowMs = 2_500;
  upstream.ends('x', okOutcome, number);
  expect(upstream.take()).toEqual([expect.stringContaining(`abort x at ${at(3 - number)}`), 'deliver x']);
  expect([upstream.inFlight(at(1)), upstream.inFlight(at(2))]).toEqual([0, 0]);
});

it('keeps the first attempt when the second is aborted to start a third', () => {
  const { upstream, at } = overdue();
  upstream.pass('x');
  expect(upstream.take()).toEqual([`abort x at ${at(2)}: timed-out`, `send x to ${at(3)} attempt 3`]);
  upstream.ends('x', okOutcome, 1);
  expect(upstream.take().at(-1)).toBe('deliver x');
});

it('tries a third instance at once if the second attempt fails', () => {
  const { upstream, at } = overdue();
  upstream.ends('x', brokenConnectionOutcome, 2);
  expect(upstream.take()).toEqual([`send x to ${at(3)} attempt 3`]);
});

it.each([
  ['an error response', failedOutcome, /^deliver x/],
  ['a broken connection', brokenConnectionOutcome, /^fail x/],
])('ends the call at once when its last retry ends in %s', (_, outcome, ending) => {
  const { upstream, at } = overdue({ attemptsMax: 2 });
  upstream.ends('x', outcome, 2);
  expect(upstream.take()).toEqual([`abort x at ${at(1)}: timed-out`, expect.stringMatching(ending)]);
  expect(upstream.inFlight(at(1))).toBe(0);
});

it.each([
  ['its last retry was never sent', connectionRefusedOutcome, 2, 1],
  ['the overdue attempt fails', brokenConnectionOutcome, 1, 2],
])('waits for the remaining attempt when %s', (_, outcome, loser, winner) => {
  const { upstream } = overdue({ attemptsMax: 2 });
  upstream.ends('x', outcome, loser);
  upstream.take();
  upstream.ends('x', okOutcome, winner);
  expect(upstream.take()).toEqual(['deliver x']);
});

it('lets a non-idempotent call run until its deadline, and records the delay as latency', () => {
  const { upstream, at } = overdue({ idempotent: false });
  expect([upstream.get('x').attempts, upstream.get('x').wakeAtMs]).toEqual([1, 6_000]);
  expect(upstream.latencyMs(at(1))).toBeGreaterThanOrEqual(2_000);
});
