import { expect, it } from 'vitest';
import { scheduleDueTimesOf } from './due-times.ts';

it.each(['0 12 * * ? *', '0/15 * ? * * *', '0 8 1 * ? *', '0 12 ? * 2 *'])(
  'refuses %s, which means other times on AWS',
  (cron) => expect(() => scheduleDueTimesOf('report', { cron }, 0)).toThrow('AWS'),
);

it.each(['0 12 * * ?', '0 0 12 * * ?', '0 0 12 ? * THU', '0 0 12 ? * 1-5', '0 12 * * 4'])(
  'runs %s at noon',
  (cron) => {
    expect(scheduleDueTimesOf('report', { cron }, 0).after(0)).toBe(Date.UTC(1970, 0, 1, 12));
  },
);

it.each([
  ['0 0 12 ? * 2-6', 'UTC', ['0 0 12 ? * MON-FRI', '0 0 12 ? * TUE-SAT']],
  ['0 0 12 ? * 1,7', 'UTC', ['0 0 12 ? * SUN,SAT', '0 0 12 ? * MON,SUN']],
  ['0 0 12 ? * 1-7', 'UTC', ['0 0 12 ? * SUN-SAT', '0 0 12 ? * MON-SUN']],
  ['0 0 12 ? * 6#3', 'UTC', ['0 0 12 ? * FRI#3', '0 0 12 ? * SAT#3']],
  ['0 0 12 ? * 6L', 'UTC', ['0 0 12 ? * FRIL', '0 0 12 ? * SATL']],
  ['0 9 * * *', 'BST', ['Europe/London', 'Asia/Dhaka']],
  ['0 9 * * *', 'est', ['America/New_York', 'America/Panama']],
  ['0 9 * * *', 'CET', ['Europe/Brussels']],
  ['0 9 * * *', 'Etc/GMT+2', ['+02:00', '-02:00']],
  ['0 9 * * *', 'Etc/GMT-10', ['-10:00', '+10:00']],
])('refuses %s in %s, and suggests the valid spellings %j', (cron, timeZone, spellings) => {
  const message = new RegExp(
    `${spellings.map((each) => `"${RegExp.escape(each)}"`).join('.*')}.*once more`,
  );
  expect(() => scheduleDueTimesOf('report', { cron, timeZone }, 0)).toThrow(message);

  for (const spelling of spellings) {
    const corrected = timeZone === 'UTC' ? { cron: spelling } : { cron, timeZone: spelling };
    expect(scheduleDueTimesOf('report', corrected, 0).after(0)).toBeGreaterThan(0);
  }
});

it.each([
  ['GMT', 9],
  ['+02:00', 7],
  ['Asia/Tokyo', 0],
])('is due at nine in %s', (timeZone, utcHour) => {
  const times = scheduleDueTimesOf('report', { cron: '0 9 * * *', timeZone }, 0);
  expect(times.after(-1)).toBe(Date.UTC(1970, 0, 1, utcHour));
});
