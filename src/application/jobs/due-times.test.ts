import { expect, it } from 'vitest';
import { scheduleDueTimesOf } from './due-times.ts';

const nowMs = Date.UTC(2072, 2, 1);
const timesOf = (cron) => scheduleDueTimesOf('report', { cron, timeZone: 'Europe/Berlin' }, nowMs);

it.each(['* * 2 * 3 0L', '0-59 * 2 * 3 0L', '*/2 30 2 * 3 0L', '* 2 * 3 0L'])(
  'refuses %s, which matches only the hour that summer time skips',
  (cron) => expect(() => timesOf(cron)).toThrow('never due'),
);

it.each([
  ['30 2 * 3 0L', '2072-03-27T01:00:00Z'],
  ['10,20 30 2 * 3 0L', '2072-03-27T01:00:00Z'],
  ['0 1 29 2 +MON', '2112-02-29T00:00:00Z'],
  [' @yearly ', '2072-12-31T23:00:00Z'],
])('accepts %s, which is rarely due', (cron, due) => {
  expect(timesOf(cron).after(nowMs)).toBe(Date.parse(due));
});
