import { expect, it } from 'vitest';
import { scheduleDueTimesOf } from './due-times.ts';

it.each(['0 12 * * ? *', '0/15 * ? * * *', '0 8 1 * ? *', '0 12 ? * 2 *', '0 0 12 ? * 2-6'])(
  'refuses %s, which means other times on AWS or in Quartz',
  (cron) => expect(() => scheduleDueTimesOf('report', { cron }, 0)).toThrow('AWS'),
);

it.each(['0 12 * * ?', '0 0 12 * * ?', '0 0 12 ? * THU', '0 0 12 ? * 1-5', '0 12 * * 4'])(
  'runs %s at noon',
  (cron) => {
    expect(scheduleDueTimesOf('report', { cron }, 0).after(0)).toBe(Date.UTC(1970, 0, 1, 12));
  },
);
