import { expect, it } from 'vitest';
import { readTypedPrice } from '../page/foundation/typed-price.ts';

it('reads a price with a decimal point or a decimal comma', () => {
  expect(['24', ' 24.5 ', '24,50', '0'].map(readTypedPrice)).toEqual([24, 24.5, 24.5, 0]);
});

it.each(['1,200', '1.200', '-5', '1e3', ''])('refuses the price "%s"', (text) => {
  expect(() => readTypedPrice(text)).toThrow('The price was not saved.');
});
