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
  ['0 0 12 ? * 2-6', 'UTC', ['Quartz']],
  ['0 9 * * *', 'BST', ['Asia/Dhaka']],
  ['0 9 * * *', 'est', ['abbreviation']],
  ['0 9 * * *', 'Etc/GMT+2', ['behind UTC']],
  ['0 9 * * 2', 'GMT', []],
  ['0 ? * * *', 'Asia/Kolkata', []],
])('accepts %s in %s, with the warnings %j', (cron, timeZone, texts) => {
  const { warnings } = scheduleDueTimesOf('report', { cron, timeZone }, 0);
  expect(warnings).toEqual(texts.map((text) => expect.stringContaining(text)));
});
