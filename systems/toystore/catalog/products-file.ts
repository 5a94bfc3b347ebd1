import { readFileSync } from 'node:fs';
import { HoldfastError } from 'holdfast/std';
import { csvField, unescapeFormula } from '../csv.ts';
import type { Product } from './core/entries.ts';
import { limits } from './limits.ts';

/** A field without quotes, or with: then it may have commas, and quotes that are doubled. */
const row = /^(?:([^",]*)|"((?:[^"]|"")*)"),(\d{1,9}(?:\.\d{1,2})?),(\d{1,9})$/;

/**
 * The toys in a CSV file: a line `name,price,quantity`, then one like `Tux,15.99,100` for each. Throws
 * `invalid_argument` with a sentence for what is wrong.
 */
export function productsIn(text: string, file: string): Product[] {
  const wrong = (message: string): HoldfastError =>
    new HoldfastError('invalid_argument', `${file} is no list of toys: ${message}`);
  const [head = '', ...lines] = text
    .replace(/^\ufeff/, '')
    .trimEnd()
    .split(/\r?\n/);
  if (head !== 'name,price,quantity') throw wrong('its first line must be name,price,quantity.');
  if (lines.length === 0 || lines.length > limits.productsMax) {
    throw wrong(`it has ${lines.length} toys; 1 to ${limits.productsMax} are possible.`);
  }
  const names = new Set<string>();
  return lines.map((line, index) => {
    const [, plain, quoted = '', price, quantity] = row.exec(line) ?? [];
    const name = unescapeFormula(plain ?? quoted.replaceAll('""', '"'));
    if (price === undefined || name === '' || name.length > limits.nameCharactersMax) {
      throw wrong(`line ${index + 2} must look like Tux,15.99,100.`);
    }
    if (names.has(name)) throw wrong(`line ${index + 2} has ${JSON.stringify(name)} for the second time.`);
    names.add(name);
    return { name, price: Number(price), quantity: Number(quantity) };
  });
}

/** Writes the products in the form that `productsIn` reads. */
export function csvOf(products: readonly Product[]): string {
  const lines = products.map(({ name, price, quantity }) => `${csvField(name)},${price},${quantity}\n`);
  return `name,price,quantity\n${lines.join('')}`;
}

/** Throws `invalid_argument`, also when it cannot be read. */
export function readProducts(file: string): Product[] {
  let text: string;
  try {
    text = readFileSync(file, 'utf8');
  } catch (cause) {
    throw new HoldfastError('invalid_argument', `The list of toys cannot be read: ${file}`, { cause });
  }
  return productsIn(text, file);
}
