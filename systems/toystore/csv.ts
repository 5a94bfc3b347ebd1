import { csvFormulaStartSource } from 'holdfast/std';

const formulaStart = new RegExp(csvFormulaStartSource);

/** Leading apostrophes are skipped, so that escaping is reversible. */
const isFormula = (text: string): boolean => formulaStart.test(text.replace(/^'+/, ''));

/** Writes text as a CSV field (RFC 4180). An apostrophe in front keeps a formula from being evaluated. */
export function csvField(text: string): string {
  const safe = isFormula(text) ? `'${text}` : text;
  // A spreadsheet that splits at semicolons or tabs must not find a formula in the middle of the field.
  return /[",\r\n]|[;\t]\s*[=+\-@]|^\s|\s$/.test(safe) ? `"${safe.replaceAll('"', '""')}"` : safe;
}

/** Removes the apostrophe that `csvField` puts before a formula. */
export function unescapeCsvFormula(field: string): string {
  return field.startsWith("'") && isFormula(field) ? field.slice(1) : field;
}
