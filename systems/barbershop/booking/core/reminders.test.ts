import { expect, it } from 'vitest';
import { hourMs } from './periods.ts';
import { reminderDueAtMs } from './reminders.ts';

it.each([
  [undefined, 100, 24],
  [12, 100, 24],
  [13, 100, 48],
  [24, 100, 48],
  [48, 100, 72],
  [24, 30, 24],
])(
  'with a cut-off of %s hours, reminds of a visit in %i hours %i hours ahead',
  (cutoff_hours, hours, ahead) => {
    expect(reminderDueAtMs(hours * hourMs, { cutoff_hours }, 0)).toBe((hours - ahead) * hourMs);
  },
);

it('does not remind of a visit that is booked less than a day ahead', () => {
  expect(reminderDueAtMs(23 * hourMs, { cutoff_hours: 2 }, 0)).toBeUndefined();
});
