import { csvFormulaStartSource } from 'holdfast/std';

export const csvFormulaStartPattern = new RegExp(csvFormulaStartSource);

/** Some spreadsheets split at any of these separators, which would start a new cell inside a name. */
export const csvOptions = { record_delimiter: '\r\n', quoted_match: /[,;\t\r\n]/ };

export interface DownloadResponse {
  header(name: string, value: string): void;
}

export function asCsvDownload(response: DownloadResponse, name: string, text: string): Blob {
  response.header('content-disposition', `attachment; filename="${name}.csv"`);
  return new Blob([text], { type: 'text/csv; charset=utf-8' });
}

/** Sends the rows as a CSV download (RFC 4180) with a header line. Null becomes an empty cell. */
export async function toCsvDownload<Row>(
  response: DownloadResponse,
  name: string,
  columns: readonly (keyof Row & string)[],
  rows: readonly Row[],
): Promise<Blob> {
  const { stringify } = await import('csv-stringify/sync');
  const lines = [columns, ...rows.map((row) => columns.map((column) => guardFormula(row[column])))];
  return asCsvDownload(response, name, stringify(lines, csvOptions));
}

const guardFormula = (value: unknown): unknown =>
  typeof value === 'string' && csvFormulaStartPattern.test(value) ? `'${value}` : value;
