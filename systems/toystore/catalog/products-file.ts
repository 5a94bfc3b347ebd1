import { readFileSync } from 'node:fs';
import { decodeTextFile } from 'holdfast/service';
import { HoldfastError } from 'holdfast/std';
import { csvField, unescapeCsvFormula } from '../csv.ts';
import { Product } from '../product.ts';
import { assertOneCurrency, type Cell, cellOf, fieldOf, priceOf, quantityOf, rowError } from './cells.ts';
import { type CsvRow, type CsvTable, readCsvTable } from './csv-table.ts';
import { limits } from './limits.ts';
import { assertNoSplitNumbers } from './split-numbers.ts';
import { type DecimalMark, decimalMarkOf, parseLocaleNumberCandidates } from './written-number.ts';

const requiredColumns = ['name', 'price', 'quantity'];
/** The fields that were added to the schema of a toy. */
const addedFields = Object.entries(Product.shape).filter(([column]) => !requiredColumns.includes(column));
const addedColumns = addedFields.map(([column]) => column);

/**
 * Reads the toys of a CSV file with a column for each field of a toy. Throws `invalid_argument` with the line
 * and the cause.
 */
export function parseProductsCsv(bytes: Uint8Array, file: string): Product[] {
  try {
    return productsOf(readCsvTable(decodeTextFile(bytes), requiredColumns, [...addedColumns, 'currency']));
  } catch (error) {
    const message = `${file} is not a valid list of toys: ${(error as Error).message}`;
    throw new HoldfastError('invalid_argument', message);
  }
}

/** Whether a row is a comment. It must also lack a quantity, because a toy's name may start with `#` too. */
const isComment = ({ cells: { name = '', quantity = '' } }: CsvRow): boolean =>
  name.startsWith('#') && parseLocaleNumberCandidates(quantity).length === 0;

function productsOf(table: CsvTable): Product[] {
  const all = table.rows.filter((row) => !isComment(row));
  const mark = decimalMarkOf(all.flatMap(({ cells: { price = '', quantity = '' } }) => [price, quantity]));
  const rows = endsWithTotal(all, mark) ? all.slice(0, -1) : all;
  if (rows.length === 0 || rows.length > limits.productsMax) {
    throw new Error(`it has ${rows.length} toys; 1 to ${limits.productsMax} are possible.`);
  }

  const cellAt = (row: CsvRow, column: string): Cell =>
    cellOf(row, column, table.columns.get(column)?.unit ?? '', mark);
  const names = new Set<string>();
  const products = rows.map((row) => {
    if (row.isTooLong) throw rowError(row, 'more fields than the header: quote a field that has a comma');

    const name = nameOf(row);
    if (names.has(name)) throw rowError(row, `${JSON.stringify(name)} for the second time`);
    names.add(name);

    const price = priceOf(cellAt(row, 'price'));
    const quantity = quantityOf(cellAt(row, 'quantity'));
    const added = addedFields
      .map(([column, schema]) => [column, fieldOf(cellAt(row, column), schema)])
      .filter(([, value]) => value !== undefined);
    return { name, price, quantity, ...Object.fromEntries(added) };
  });

  assertNoSplitNumbers(table, rows);
  assertOneCurrency(
    rows.map((row) => cellAt(row, 'price')),
    rows.map((row) => cellAt(row, 'currency')),
  );
  return products;
}

function nameOf(row: CsvRow): string {
  const { name: written = '' } = row.cells;
  const name = unescapeCsvFormula(written.replaceAll('\u200b', '').trim()).normalize('NFC');
  if (name !== '' && name.length <= limits.nameCharactersMax) return name;
  throw rowError(row, `a name of ${name.length} characters; 1 to ${limits.nameCharactersMax} are possible`);
}

/** Whether the last row is a spreadsheet's total of the other rows. */
function endsWithTotal(rows: readonly CsvRow[], mark: DecimalMark | undefined): boolean {
  if (rows.length < 2 || !/^(grand )?(totals?|sum):?$/i.test(rows.at(-1)?.cells.name ?? '')) return false;
  const quantities = rows.map(
    ({ cells }) => parseLocaleNumberCandidates(cells.quantity ?? '', mark)[0] ?? 0,
  );
  return quantities.pop() === quantities.reduce((sum, quantity) => sum + quantity, 0);
}

/** Writes the products in the form that `parseProductsCsv` reads. */
export function productsToCsv(products: readonly Readonly<Record<string, unknown>>[]): string {
  const columns = [...requiredColumns, ...addedColumns];
  const rows = products.map((product) => columns.map((column) => csvField(String(product[column] ?? ''))));
  return [columns, ...rows].map((fields) => `${fields.join()}\n`).join('');
}

/** Throws `invalid_argument`, also when the file cannot be read. */
export function readProducts(file: string): Product[] {
  let bytes: Uint8Array;
  try {
    bytes = readFileSync(file);
  } catch (cause) {
    throw new HoldfastError('invalid_argument', `The list of toys cannot be read: ${file}`, { cause });
  }
  return parseProductsCsv(bytes, file);
}
