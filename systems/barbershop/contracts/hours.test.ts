import { expect, it } from 'vitest';
import {
  appointmentSlotStartingAt,
  appointmentSlotsOnDate,
  NewWorkingHoursConfig,
  WorkingHoursConfig,
} from './hours.ts';

const sundays = (time_zone, ...sun) => ({ time_zone, slot_minutes: 60, price: 15, week: { sun } });
const starts = (hours, date) =>
  appointmentSlotsOnDate(hours, date).map(({ startsAtMs }) =>
    new Date(startsAtMs).toISOString().slice(11, 16),
  );

it.each([
  ['Europe/Berlin', '2027-03-21', 24, '23:00'],
  ['Europe/Berlin', '2027-03-28', 23, '23:00'],
  ['Europe/Berlin', '2027-10-31', 25, '22:00'],
  ['America/New_York', '2027-11-07', 25, '04:00'],
  // Midnight does not exist on this day.
  ['America/Havana', '2027-03-14', 23, '05:00'],
  ['Asia/Kathmandu', '2027-03-28', 24, '18:15'],
  ['UTC', '2027-03-28', 24, '00:00'],
])('a whole day in %s on %s has %i hours from %s UTC', (zone, date, count, first) => {
  const hours = sundays(zone, ['00:00', '24:00']);
  expect([starts(hours, date).length, starts(hours, date)[0]]).toEqual([count, first]);
  for (const slot of appointmentSlotsOnDate(hours, date)) {
    expect([
      appointmentSlotStartingAt(hours, slot.startsAtMs),
      appointmentSlotStartingAt(hours, slot.startsAtMs + 1),
    ]).toEqual([slot, undefined]);
  }
});

it('keeps ranges apart when one ends in a skipped or a repeated hour', () => {
  const hours = sundays('Europe/Berlin', ['03:00', '04:00'], ['01:00', '02:30']);
  expect(starts(hours, '2027-03-28')).toEqual(['00:00', '01:00']);
  expect(starts(hours, '2027-10-31')).toEqual(['23:00', '02:00']);
  expect(starts(hours, '2027-10-30')).toEqual([]);
});

it.each([
  [true, sundays('UTC', ['12:00', '24:00'], ['09:00', '12:00'])],
  [false, sundays('Mars/Olympus')],
  [false, sundays('UTC', ['11:59', '13:00'], ['09:00', '12:00'])],
  [false, sundays('UTC', ['12:00', '12:00'])],
  [false, sundays('UTC', ['12:00', '24:01'])],
  [false, { ...sundays('UTC'), week: { monday: [] } }],
])('the validity check returns %s for the hours %j', (isValid, hours) =>
  expect(WorkingHoursConfig.safeParse(hours).success).toBe(isValid),
);

it('refuses an ambiguous zone in new hours, and still reads it in stored ones', () => {
  const hours = { time_zone: 'BST', slot_minutes: 30, price: 1, week: {} };
  expect(() => NewWorkingHoursConfig.parse(hours)).toThrow('BST is ambiguous');
  expect(WorkingHoursConfig.parse(hours)).toEqual(hours);
});
