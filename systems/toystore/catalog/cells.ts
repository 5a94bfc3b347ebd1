/** Turns the cells of a row into the fields of a toy. Each function throws an Error that names the line. */

import type { z } from 'zod';
import { unescapeCsvFormula } from '../csv.ts';
import type { CsvRow } from './csv-table.ts';
import { canBeSameCurrency, currencyOf, isCents, isPlain, withoutRemarks } from './units.ts';
import { type DecimalMark, parseLocaleNumberCandidates, unitOf } from './written-number.ts';

/** One cell, with what the rest of its file says about it. */
export interface Cell {
  readonly row: CsvRow;
  readonly column: string;
  readonly text: string;
  /** The unit beside the number, or else that in the column's heading. It is empty if there is none. */
  readonly unit: string;
  readonly mark: DecimalMark | undefined;
}

const centsPerUnit = 100;
const booleans = new Map([
  ['true', true],
  ['yes', true],
  ['false', false],
  ['no', false],
]);

export function cellOf(row: CsvRow, column: string, headingUnit: string, mark?: DecimalMark): Cell {
  const text = row.cells[column] ?? '';
  return { row, column, text, unit: unitOf(text) || withoutRemarks(headingUnit), mark };
}

export function priceOf(cell: Cell): number {
  const { unit } = cell;
  if (!isPlain(unit) && !isCents(unit) && currencyOf(unit) === undefined) throw unknownUnit(cell);

  const number = numberOf(cell);
  const price = rounded(isCents(unit) ? number / centsPerUnit : number, centsPerUnit);
  if (price !== undefined) return price;

  const form = isCents(unit)
    ? 'a whole number of cents'
    : 'a number such as 15.99, with at most two decimals';
  throw invalid(cell, `: it must be ${form}, from 0 to 999999999`);
}

export function quantityOf(cell: Cell): number {
  if (!isPlain(cell.unit)) throw unknownUnit(cell);

  const quantity = rounded(numberOf(cell), 1);
  if (quantity !== undefined) return quantity;
  throw invalid(cell, ': it must be a whole number such as 100, from 0 to 999999999');
}

/** Reads any other field as the first of these that its schema accepts: a text, a boolean, or a number. */
export function fieldOf(cell: Cell, schema: z.ZodType): unknown {
  const text = unescapeCsvFormula(cell.text);
  const readings = text === '' ? [undefined, ''] : [text, booleans.get(text.toLowerCase()) ?? text];
  const accepted = readings.map((reading) => schema.safeParse(reading)).find(({ success }) => success);
  if (accepted !== undefined) return accepted.data;

  const number = numberOf(cell);
  const parsed = schema.safeParse(Number.isNaN(number) ? cell.text : number);
  if (!parsed.success) throw invalid(cell, `: ${parsed.error.issues[0]?.message}`);
  if (!isPlain(cell.unit)) throw unknownUnit(cell);
  return parsed.data;
}

/**
 * A store has one currency, and knows no rate of exchange. `labels` are the cells of the column `currency`.
 * One that is not known, such as `US Dollar`, can only be compared with the others.
 */
export function assertOneCurrency(prices: readonly Cell[], labels: readonly Cell[]): void {
  const ofPrices = prices.map((cell) => ({ cell, currency: currencyOf(cell.unit) }));
  const ofLabels = labels.map((cell) => ({ cell, currency: currencyOf(labelOf(cell)) }));

  assertSameCurrency(ofLabels.map(({ cell, currency }) => ({ cell, currency: currency ?? labelOf(cell) })));
  assertSameCurrency([...ofPrices, ...ofLabels]);
}

const labelOf = ({ text }: Cell): string => text.normalize('NFKC').toUpperCase().replace(/\.$/, '');

function assertSameCurrency(cells: readonly { cell: Cell; currency: string | undefined }[]): void {
  const seen = new Set<string>();
  for (const { cell, currency } of cells) {
    if (!currency || seen.has(currency)) continue;

    const other = [...seen].find((each) => !canBeSameCurrency(each, currency));
    if (other !== undefined) {
      const which = cell.column === 'price' ? ` in ${currency}` : '';
      throw invalid(cell, `${which}, after a price in ${other}: write all prices in one currency`);
    }
    seen.add(currency);
  }
}

/** Returns NaN if the cell has no number. */
function numberOf(cell: Cell): number {
  const [number = Number.NaN, other] = parseLocaleNumberCandidates(cell.text, cell.mark);
  if (other === undefined) return number;
  throw invalid(cell, `, which can mean ${number} or ${other}: write it as one of these`);
}

/** Removes floating-point noise, as of 15.990000000000002. Returns undefined if more would be lost. */
function rounded(number: number, scale: number): number | undefined {
  const result = Math.round(number * scale) / scale;
  return Math.abs(number - result) < 1e-6 && result < 1e9 ? result : undefined;
}

function unknownUnit(cell: Cell): Error {
  const advice = 'convert the number if necessary, and remove the unit from the cell or the heading';
  return invalid(cell, ` in the unknown unit ${JSON.stringify(cell.unit)}: ${advice}`);
}

function invalid({ row, column, text }: Cell, why: string): Error {
  return rowError(row, `the ${column} ${JSON.stringify(text.slice(0, 40))}${why}`);
}

export const rowError = ({ line }: CsvRow, what: string): Error => new Error(`line ${line} has ${what}.`);
