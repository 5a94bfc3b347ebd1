import { expect, it } from 'vitest';
import { openingRangesOn } from '../page/front/opening-ranges.ts';

it.each([
  ['13:00-18:00 09:00-13:00', '09:00-18:00'],
  ['09:00-18:00 10:00-11:00 17:00-24:00', '09:00-24:00'],
  ['09:00-12:00 14:00-18:00', '09:00-12:00 14:00-18:00'],
])('opens a shop whose barbers work %s at %s', (working, open) => {
  const rangesIn = (text) => text.split(' ').map((range) => range.split('-'));
  const weeks = rangesIn(working).map((range) => ({ mon: [range] }));
  expect(openingRangesOn('mon', weeks)).toEqual(rangesIn(open));
  expect(openingRangesOn('tue', weeks)).toEqual([]);
});
