import { readFileSync } from 'node:fs';
import { decodeTextFile, HoldfastError } from 'holdfast/std';
import { csvField, unescapeCsvFormula } from '../csv.ts';
import type { Product } from './core/entries.ts';
import { type CsvRow, readCsvTable } from './csv-table.ts';
import { limits } from './limits.ts';
import { type DecimalMark, decimalMarkOf, parseLocaleNumberCandidates } from './written-number.ts';

const columns = ['name', 'price', 'quantity'] as const;
type Row = CsvRow<(typeof columns)[number]>;

/**
 * Reads the toys of a CSV file with the columns name, price and quantity. `warn` is called if the encoding
 * had to be guessed. Throws `invalid_argument` with the line and the cause.
 */
export function parseProductsCsv(
  bytes: Uint8Array,
  file: string,
  warn?: (message: string) => void,
): Product[] {
  try {
    const { text, encoding, isGuessed } = decodeTextFile(bytes);
    const products = productsOf(readCsvTable(text, columns).filter((row) => !isComment(row)));
    if (isGuessed) warn?.(`${file} is not UTF-8 and was read as ${encoding}: check the names of the toys.`);
    return products;
  } catch (error) {
    const message = `${file} is not a valid list of toys: ${(error as Error).message}`;
    throw new HoldfastError('invalid_argument', message);
  }
}

/** Whether a row is a comment. It must also lack a quantity, because a toy's name may start with `#` too. */
const isComment = ({ cells }: Row): boolean =>
  cells.name.startsWith('#') && parseLocaleNumberCandidates(cells.quantity).length === 0;

function productsOf(all: readonly Row[]): Product[] {
  const mark = decimalMarkOf(all.flatMap(({ cells }) => [cells.price, cells.quantity]));
  const rows = endsWithTotal(all, mark) ? all.slice(0, -1) : all;
  if (rows.length === 0 || rows.length > limits.productsMax) {
    throw new Error(`it has ${rows.length} toys; 1 to ${limits.productsMax} are possible.`);
  }
  const names = new Set<string>();
  return rows.map((row) => {
    if (row.isTooLong) throw problem(row, 'more fields than the header: quote a field that has a comma');
    const name = unescapeCsvFormula(row.cells.name.replaceAll('\u200b', '').trim()).normalize('NFC');
    if (name === '' || name.length > limits.nameCharactersMax) {
      throw problem(
        row,
        `a name of ${name.length} characters; 1 to ${limits.nameCharactersMax} are possible`,
      );
    }
    if (names.has(name)) throw problem(row, `${JSON.stringify(name)} for the second time`);
    names.add(name);
    return { name, price: numberOf(row, 'price', mark), quantity: numberOf(row, 'quantity', mark) };
  });
}

/** Whether the last row is a spreadsheet's total of the other rows. */
function endsWithTotal(rows: readonly Row[], mark: DecimalMark | undefined): boolean {
  if (rows.length < 2 || !/^(grand )?(totals?|sum):?$/i.test(rows.at(-1)?.cells.name ?? '')) return false;
  const quantities = rows.map(({ cells }) => parseLocaleNumberCandidates(cells.quantity, mark)[0] ?? 0);
  return quantities.pop() === quantities.reduce((sum, quantity) => sum + quantity, 0);
}

const numbers = {
  price: { scale: 100, form: 'a number such as 15.99, with at most two decimals' },
  quantity: { scale: 1, form: 'a whole number such as 100' },
} as const;

function numberOf(row: Row, column: 'price' | 'quantity', mark: DecimalMark | undefined): number {
  const { scale, form } = numbers[column];
  const found = `the ${column} ${JSON.stringify(row.cells[column].slice(0, 40))}`;
  const [number = Number.NaN, other] = parseLocaleNumberCandidates(row.cells[column], mark);
  if (other !== undefined) {
    throw problem(row, `${found}, which can mean ${number} or ${other}: write it as one of these`);
  }
  // Rounding removes only floating-point noise, such as that of 15.990000000000002.
  const rounded = Math.round(number * scale) / scale;
  if (Math.abs(number - rounded) < 1e-6 && rounded < 1e9) return rounded;
  throw problem(row, `${found}: it must be ${form}, from 0 to 999999999`);
}

const problem = ({ line }: Row, what: string): Error => new Error(`line ${line} has ${what}.`);

/** Writes the products in the form that `parseProductsCsv` reads. */
export function productsToCsv(products: readonly Product[]): string {
  const lines = products.map(({ name, price, quantity }) => `${csvField(name)},${price},${quantity}\n`);
  return `${columns.join()}\n${lines.join('')}`;
}

/** Throws `invalid_argument`, also when the file cannot be read. */
export function readProducts(file: string, warn?: (message: string) => void): Product[] {
  let bytes: Uint8Array;
  try {
    bytes = readFileSync(file);
  } catch (cause) {
    throw new HoldfastError('invalid_argument', `The list of toys cannot be read: ${file}`, { cause });
  }
  return parseProductsCsv(bytes, file, warn);
}
