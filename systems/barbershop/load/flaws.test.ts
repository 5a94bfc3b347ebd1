import { expect, it } from 'vitest';
import { findChatDeliveryViolations } from './flaws.ts';

const places = new Map([
  ['a', 1],
  ['b', 2],
]);
const all = ['1 a', '2 b'];

it('detects lost, duplicated, moved and inconsistently delivered messages', () => {
  const flawsOf = (anna: readonly string[], ben = anna) =>
    findChatDeliveryViolations(places, [
      { name: 'anna', messages: anna },
      { name: 'ben', messages: ben },
    ]);
  expect(flawsOf(all)).toEqual({ lostOrDoubled: [], unequal: [] });
  expect(flawsOf(['1 a']).lostOrDoubled).toEqual(['b has place 2, and was heard at none.']);
  expect(flawsOf([...all, '3 a']).lostOrDoubled).toEqual(['a has place 1, and was heard at 1 and 3.']);
  expect(flawsOf(['1 a', '3 b']).lostOrDoubled).toEqual(['b has place 2, and was heard at 3.']);
  expect(flawsOf(all, ['2 b', '1 a']).unequal).toEqual(['anna heard "1 a", and ben heard "2 b" instead.']);
  expect(flawsOf(all, ['1 a']).unequal).toEqual(['anna heard "2 b", and ben heard "undefined" instead.']);
});
