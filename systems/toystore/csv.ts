/**
 * Matches a field that a spreadsheet would evaluate as a formula. Leading apostrophes match too, so that
 * escaping is reversible.
 */
const formula = /^'*(?:[\t\r\n]|\s*[=+\-@＝＋－＠])/;

/** Writes text as a CSV field (RFC 4180). An apostrophe in front keeps a formula from being evaluated. */
export function csvField(text: string): string {
  const safe = formula.test(text) ? `'${text}` : text;
  // A spreadsheet that splits at semicolons or tabs must not find a formula in the middle of the field.
  return /[",\r\n]|[;\t]\s*[=+\-@]|^\s|\s$/.test(safe) ? `"${safe.replaceAll('"', '""')}"` : safe;
}

/** Removes the apostrophe that `csvField` puts before a formula. */
export function unescapeCsvFormula(field: string): string {
  return field.startsWith("'") && formula.test(field) ? field.slice(1) : field;
}
