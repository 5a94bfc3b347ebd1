import { csvFormulaStartPattern } from './csv.ts';

// How an export writes text into cells, and how an import reverses that.

/** The start of a number, an amount or a date in digits; a date such as "May 5"; a truth value. */
const convertiblePatterns = [/^[\s(.,\p{Sc}]*\d/u, /^\p{L}{3,9}[ ./-]+\d[\d ,./-]*$/u, /^(true|false)$/i];

/** Leading apostrophes are skipped, so text that looks guarded is guarded too, and comes back whole. */
function needsGuard(text: string): boolean {
  const bare = text.replace(/^'+/, '');
  return csvFormulaStartPattern.test(bare) || convertiblePatterns.some((pattern) => pattern.test(bare));
}

/** Puts an apostrophe before text that a spreadsheet would evaluate, or turn into a number or a date. */
export const guardText = (text: string): string => (needsGuard(text) ? `'${text}` : text);

export const unguardText = (cell: string): string =>
  cell.startsWith("'") && needsGuard(cell) ? cell.slice(1) : cell;

/** Joins items with " + ". A plus sign that stands alone in an item is doubled. */
export const joinList = (items: readonly (string | number)[]): string =>
  items.map((item) => `${item}`.replace(/(?<=^| )\++(?= |$)/g, '+$&')).join(' + ');

export const splitList = (cell: string): string[] =>
  cell === '' ? [] : cell.split(' + ').map((item) => item.replace(/(?<=^| )\+(\++)(?= |$)/g, '$1').trim());
