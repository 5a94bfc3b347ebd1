/**
 * Matches the start of a cell that a spreadsheet would evaluate as a formula. A leading apostrophe prevents
 * that.
 */
export const csvFormulaStartPattern = /^(\s*[=+\-@]|[\t\r\n])/;

/** Sends the rows as a CSV download (RFC 4180) with a header line. Null becomes an empty cell. */
export function toCsvDownload<Row>(
  response: { header(name: string, value: string): void },
  name: string,
  columns: readonly (keyof Row & string)[],
  rows: readonly Row[],
): Blob {
  response.header('content-disposition', `attachment; filename="${name}.csv"`);
  const lines = [columns, ...rows.map((row) => columns.map((column) => row[column]))];
  const texts = lines.map((line) => `${line.map(cell).join(',')}\r\n`);
  return new Blob([texts.join('')], { type: 'text/csv; charset=utf-8' });
}

function cell(value: unknown): string {
  if (typeof value !== 'string') return String(value ?? '');
  const text = csvFormulaStartPattern.test(value) ? `'${value}` : value;
  // Some spreadsheets also split at semicolons and tabs, which would start a new cell inside a name.
  return /[",;\t\r\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}
