import { expect, it } from 'vitest';
import { readTypedRanges } from '../page/settings/typed-ranges.ts';

const read = (text) => readTypedRanges('day', { day: text }).join(' ');

it.each([
  ['9-5pm', '09:00,17:00'],
  ['1pm – 5:30 PM', '13:00,17:30'],
  ['01:00-05:00, 22-0', '01:00,05:00 22:00,24:00'],
  ['', ''],
  ['Closed', ''],
  ['7:30-16:00', '07:30,16:00'],
  ['7-20', '07:00,20:00'],
  ['7-4pm', '07:00,16:00'],
  ['9.30am - 5.30pm', '09:30,17:30'],
  ['9am to 5pm', '09:00,17:00'],
])('reads the hours "%s"', (text, ranges) => {
  expect(read(text)).toBe(ranges);
});

it.each([
  '1-5pm',
  '9:00-12:00, 1:00-5:00',
  '2.30-6',
  '9am-12pm; 3-7pm',
  '9-5',
  '5-9',
  '7-8pm',
  'mornings',
  '9 to',
])('refuses the ambiguous hours "%s"', (text) => {
  expect(() => read(text)).toThrow('The hours were not saved.');
});
