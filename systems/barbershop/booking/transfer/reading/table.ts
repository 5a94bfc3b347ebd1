import { pipeline } from 'node:stream/promises';
import { setImmediate } from 'node:timers/promises';
import { CsvError, type Options, parse } from 'csv-parse';
import { limits } from '../../../contracts/files/limits.ts';
import { ImportError } from '../../../contracts/files/problems.ts';
import { unguardText } from '../../../contracts/files/wire.ts';

export interface TableRow {
  /** Its number in a spreadsheet, where empty rows count, and line breaks within a cell do not. */
  readonly row: number;
  readonly cells: readonly string[];
}

export interface Table {
  /** Its row is 0 if the file has none. */
  readonly header: TableRow;
  readonly rows: readonly TableRow[];
}

const delimiters = [',', ';', '\t', '|'];

/** A rule such as "-----" counts as an empty row. */
const hasContent = (cell: string): boolean => /[^-=_*`~]/.test(cell);

/** Reads CSV in UTF-8. It leaves out what stands above the header, empty rows, and repeated headers. */
export async function readTable(
  bytes: Buffer,
  isHeading: (text: string) => boolean,
  headerRow: number | undefined,
): Promise<Table> {
  const layout = await findLayout(bytes, isHeading);
  let header: TableRow = { row: headerRow ?? layout.row, cells: [] };
  const rows: TableRow[] = [];

  await forEachRow(bytes, { delimiter: layout.delimiter }, (each) => {
    const { row, cells } = each;
    if (cells.length > limits.columnsMax)
      throw new ImportError('too_many_columns', { row, max: limits.columnsMax });
    if (row === header.row) header = each;

    const repeatsHeader = cells.every((cell, index) => cell === header.cells[index]);
    if (row > header.row && !repeatsHeader) rows.push(each);
    if (rows.length > limits.rowsMax) throw new ImportError('too_many_rows', { max: limits.rowsMax });
  });
  return { header, rows };
}

/** The header is the first row with the most known headings, and among those with the most cells. */
async function findLayout(
  bytes: Buffer,
  isHeading: (text: string) => boolean,
): Promise<{ delimiter: string; row: number }> {
  const head = bytes.subarray(0, limits.chunkBytes);
  let best = { delimiter: ',', row: 1, score: 0 };

  for (const delimiter of delimiters) {
    const lenient = { delimiter, relax_quotes: true, skip_records_with_error: true };
    await forEachRow(head, lenient, ({ row, cells }) => {
      if (row > limits.headerRowMax) return;
      const score = cells.filter(isHeading).length * limits.columnsMax + cells.filter(Boolean).length;
      if (score > best.score) best = { delimiter, row, score };
    });
  }
  return best;
}

async function forEachRow(bytes: Buffer, options: Options, take: (row: TableRow) => void): Promise<void> {
  let row = 0;
  const parser = parse({
    ...options,
    bom: true,
    trim: true,
    record_delimiter: ['\r\n', '\n', '\r'],
    relax_column_count: true,
    on_record(record: string[]) {
      row++;
      const cells = record.map((cell) => unguardText(cell.trim()));
      if (cells.some(hasContent)) take({ row, cells });
      return null;
    },
  });

  try {
    await pipeline(chunksOf(bytes), parser.resume());
  } catch (error) {
    throw error instanceof CsvError ? new ImportError('broken_quotes', { row: row + 1 }) : error;
  }
}

async function* chunksOf(bytes: Buffer): AsyncGenerator<Buffer> {
  for (let start = 0; start < bytes.length; start += limits.chunkBytes) {
    yield bytes.subarray(start, start + limits.chunkBytes);
    await setImmediate();
  }
}
