import { CsvError, type Info, parse } from 'csv-parse/sync';
import { limits } from './limits.ts';

export interface CsvRow {
  /** The line of the file on which the row ends, counted from 1. */
  readonly line: number;
  readonly fields: readonly string[];
  /** The fields of the wanted columns, by name. */
  readonly cells: Readonly<Record<string, string>>;
  /** Whether the row has a value beyond the last column, which an unquoted delimiter can cause. */
  readonly isTooLong: boolean;
}

interface CsvColumn {
  readonly position: number;
  /** What the heading adds to the name: `cents` for `Price (in cents)`, and `$` for `Price $`. */
  readonly unit: string;
}

export interface CsvTable {
  readonly delimiter: string;
  /** The number of fields in the header. */
  readonly width: number;
  /** The wanted columns that the header has, by name. */
  readonly columns: ReadonlyMap<string, CsvColumn>;
  readonly rows: readonly CsvRow[];
}

const delimiters = [',', ';', '\t', '|'];
const options = { relax_column_count: true, relax_quotes: true, trim: true, record_delimiter: '\n' };

/**
 * Reads the given columns of a CSV text. The header decides the delimiter and the order. Lines above it (a
 * title, `sep=;`, PowerShell's `#TYPE`), other columns, empty rows and repeated headers are skipped. Throws
 * an Error that names the line.
 */
export function readCsvTable(
  text: string,
  required: readonly string[],
  optional: readonly string[],
): CsvTable {
  const lines = text.replace(/\ufeff|\cZ$/g, '').split(/\r*\n|\r/);
  for (const [at, line] of lines.slice(0, limits.titleLinesMax + 1).entries()) {
    for (const delimiter of delimiters) {
      const header = line.split(delimiter).map(headingOf);
      if (!required.every((name) => header.includes(headingOf(name)))) continue;
      // Empty lines stand in for what is above the header, so that line numbers stay right.
      return tableOf('\n'.repeat(at) + lines.slice(at).join('\n'), delimiter, [...required, ...optional]);
    }
  }
  throw new Error(
    `its first line must be ${required.join()}, not ${JSON.stringify(lines[0]?.slice(0, 80))}.`,
  );
}

/** Normalizes a column heading, so that `"Price ($)"` becomes `price`. */
const headingOf = (cell: string): string =>
  cell
    .normalize('NFKC')
    .replace(/\(.*\)|[^\p{L}\d]/gu, '')
    .toLowerCase();

/** Returns all that `headingOf` leaves out and that can change the meaning of a number. */
function unitInHeading(cell: string): string {
  const additions = cell.normalize('NFKC').match(/\(.*\)|[\p{Sc}%]/gu) ?? [];
  return additions.join(' ').replace(/^\(\s*(in )?|\s*\)$/gi, '');
}

function tableOf(text: string, delimiter: string, wanted: readonly string[]): CsvTable {
  const [head, ...records] = recordsOf(text, delimiter);
  const headings = head?.record ?? [];
  const header = headings.map(headingOf);

  const columns = new Map<string, CsvColumn>();
  for (const name of wanted) {
    const position = header.indexOf(headingOf(name));
    if (position !== header.lastIndexOf(headingOf(name))) {
      throw new Error(`line ${head?.info.lines} has the column ${name} twice.`);
    }
    if (position >= 0) columns.set(name, { position, unit: unitInHeading(headings[position] ?? '') });
  }

  const namedWidth = headings.findLastIndex((cell) => cell !== '') + 1;
  // A header with other units is not a repetition. It stays, and is refused as a row.
  const keyOf = (fields: readonly string[]): string =>
    fields.map((field) => headingOf(field) + unitInHeading(field)).join();
  const headerKey = keyOf(headings);
  const rows = records
    .filter(({ record }) => keyOf(record) !== headerKey)
    .map(({ record: fields, info }) => {
      const isTooLong = fields.slice(namedWidth).some((cell) => cell !== '');
      return { line: info.lines, fields, cells: cellsOf(fields, columns), isTooLong };
    });
  return { delimiter, width: headings.length, columns, rows };
}

export function cellsOf(fields: readonly string[], columns: CsvTable['columns']): CsvRow['cells'] {
  return Object.fromEntries(
    [...columns].map(([name, { position }]) => [name, fields[position]?.trim() ?? '']),
  );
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
