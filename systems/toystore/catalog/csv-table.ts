import { CsvError, type Info, parse } from 'csv-parse/sync';
import { limits } from './limits.ts';

export interface CsvRow<Column extends string> {
  /** The line of the file on which the row ends, counted from 1. */
  readonly line: number;
  readonly cells: Readonly<Record<Column, string>>;
  /** Whether the row has a value beyond the last column, which an unquoted delimiter can cause. */
  readonly isTooLong: boolean;
}

const delimiters = [',', ';', '\t', '|'];
const options = { relax_column_count: true, relax_quotes: true, trim: true, record_delimiter: '\n' };

/**
 * Reads the given columns of a CSV text. The header decides the delimiter and the order. Lines above it (a
 * title, `sep=;`, PowerShell's `#TYPE`), other columns, empty rows and repeated headers are skipped. Throws
 * an Error that names the line.
 */
export function readCsvTable<Column extends string>(
  text: string,
  columns: readonly Column[],
): CsvRow<Column>[] {
  const lines = text.replace(/\ufeff|\cZ$/g, '').split(/\r*\n|\r/);
  for (const [at, line] of lines.slice(0, limits.titleLinesMax + 1).entries()) {
    for (const delimiter of delimiters) {
      const header = line.split(delimiter).map(headingOf);
      if (!columns.every((column) => header.includes(column))) continue;
      // Empty lines stand in for what is above the header, so that line numbers stay right.
      return rowsOf('\n'.repeat(at) + lines.slice(at).join('\n'), delimiter, columns);
    }
  }
  throw new Error(
    `its first line must be ${columns.join()}, not ${JSON.stringify(lines[0]?.slice(0, 80))}.`,
  );
}

/** Normalizes a column heading, so that `"Price ($)"` becomes `price`. */
const headingOf = (cell: string): string => cell.replace(/\(.*\)|[^\p{L}\d]/gu, '').toLowerCase();

function rowsOf<Column extends string>(
  text: string,
  delimiter: string,
  columns: readonly Column[],
): CsvRow<Column>[] {
  const [head, ...records] = recordsOf(text, delimiter);
  const header = head?.record.map(headingOf) ?? [];
  const twice = columns.find((column) => header.indexOf(column) !== header.lastIndexOf(column));
  if (twice !== undefined) throw new Error(`line ${head?.info.lines} has the column ${twice} twice.`);
  const width = (head?.record.findLastIndex((cell) => cell !== '') ?? 0) + 1;
  return records
    .filter(({ record }) => record.map(headingOf).join() !== header.join())
    .map(({ record, info }) => {
      const cells = columns.map((column) => [column, record[header.indexOf(column)]?.trim() ?? '']);
      const isTooLong = record.slice(width).some((cell) => cell !== '');
      return { line: info.lines, cells: Object.fromEntries(cells), isTooLong };
    });
}

function recordsOf(text: string, delimiter: string): { record: string[]; info: Info }[] {
  let lastLine = 0;
  try {
    return parse(text, {
      ...options,
      delimiter,
      info: true,
      skip_records_with_empty_values: true,
      on_record(record, { lines }) {
        lastLine = lines;
        return record;
      },
    }) as never;
  } catch (error) {
    if (!(error instanceof CsvError)) throw error;
    throw new Error(`line ${lastLine + 1} has a quote that does not end with its field.`, { cause: error });
  }
}
