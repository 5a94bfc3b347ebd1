import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import { retryAfterMsOf } from '../background/index.ts';
import { lastDueTime, scheduleDueTimesOf } from './due-times.ts';
import { defineJob, planQueues } from './index.ts';

const inBerlin = (cron) => scheduleDueTimesOf('s', { cron, timeZone: 'Europe/Berlin' }, 0);

describe('a cron expression in Berlin', () => {
  it.each([
    ['runs a skipped time when summer time begins', '30 2 * * *', '03-27T12:00', '03-28T01:00 03-29T00:30'],
    ['runs a repeated time once when it ends', '30 2 * * *', '10-30T12:00', '10-31T00:30 11-01T01:30'],
    ['does so from within the repeated hour', '30 2 * * *', '10-31T01:10', '11-01T01:30'],
    ['does so for a list of times', '30 2,14 * * *', '10-31T00:00', '10-31T00:30 10-31T13:30'],
    [
      'keeps the pace of a wildcard in spring',
      '0 * * * *',
      '03-27T23:30',
      '03-28T00:00 03-28T01:00 03-28T02:00',
    ],
    ['keeps it in autumn', '0 * * * *', '10-30T23:30', '10-31T00:00 10-31T01:00 10-31T02:00'],
  ])('%s', (_, cron, from, expected) => {
    let atMs = Date.parse(`2027-${from}Z`);
    for (const time of expected.split(' ')) {
      atMs = inBerlin(cron).after(atMs);
      expect(new Date(atMs).toJSON().slice(5, 16)).toBe(time);
    }
  });

  it('takes leading seconds, and finds the last due time of a year of downtime', () => {
    const times = inBerlin('*/2 * * * * *');
    expect([times.after(2_000), lastDueTime(times, 2_000, 31_536_003_999)]).toEqual([
      4_000, 31_536_002_000,
    ]);
  });

  it.each(['', '* * * *', '0 0 30 2 *', '0 0 * * * * 2030', '2030-01-01T00:00:00', 'daily'])(
    'refuses "%s"',
    (cron) => expect(() => inBerlin(cron)).toThrow('The schedule s cannot use'),
  );
});

it('refuses an unknown time zone', () =>
  expect(() => scheduleDueTimesOf('s', { cron: '* * * * *', timeZone: 'Berlin' }, 0)).toThrow('time zone'));

const [on, effect] = [defineJob('a', z.int()), () => {}];

it.each([
  [{ jobs: { a: { effect } } }, 'needs "on"'],
  [{ jobs: { a: { on, effect, handle: effect } } }, 'either handle or effect'],
  [{ jobs: { a: { on, effect, retries: 3 } } }, 'no option retries'],
  [{ jobs: { a: { on, effect, concurrency: 0 } } }, 'concurrency of a'],
  [{ jobs: { a: { on, effect, groupConcurrency: 1 } } }, 'needs a group'],
  [{ jobs: { a: { on, effect, rate: { count: 1 } } } }, 'rate.perMs'],
  [{ jobs: { a: { on, effect } }, schedules: { a: { everyMs: 100, effect } } }, 'are named a'],
  [{ schedules: { a: { everyMs: 100, cron: '* * * * *', effect } } }, 'either cron'],
  [{ schedules: { a: { everyMs: 100, overlap: true, effect } } }, 'overlap of a'],
])('refuses the options %j', (options, text) => expect(() => planQueues(options)).toThrow(text));

it.each([
  [{ retryAfterMs: 5 }, 5],
  [{ response: { headers: { 'retry-after': '2' } } }, 2_000],
  [{ headers: new Headers({ 'retry-after': 'Thu, 01 Jan 1970 00:01:00 GMT' }) }, 60_000],
  [{ headers: { 'retry-after': 'soon' } }, 0],
  [null, 0],
])('reads the retry delay from the error %j', (error, ms) => expect(retryAfterMsOf(error, 0)).toBe(ms));
