import { InvalidInput } from 'holdfast/client';
import { codedProblem } from '../../contracts/problems.ts';

/** Reads a price as typed. It refuses "1,200" and "1.200", which each have two readings. */
export function readTypedPrice(text = '', field = 'price'): number {
  if (/^\d+([.,]\d\d?)?$/.test(text.trim())) return Number(text.replace(',', '.'));
  throw new InvalidInput('The price was not saved.', [{ field, ...codedProblem('bad_price') }]);
}
