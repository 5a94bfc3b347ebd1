import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import type { SheetData } from 'read-excel-file/node';
import { limits } from '../../../contracts/files/limits.ts';
import { ImportError } from '../../../contracts/files/problems.ts';
import { dayMs } from '../../core/periods.ts';
import { inBatches } from '../batches.ts';
import type { Questions } from '../questions.ts';
import { type HeaderSearch, headerScoreOf, SheetTable, type Table } from './table.ts';
import type { Sheet, WorkbookReply } from './workbook-thread.ts';

/** A spreadsheet shows this many digits, and hides the noise of binary fractions beyond them. */
const significantDigits = 15;

/** A time of day or a duration is stored as a date at the start of the calendar, in 1899 or 1904. */
const calendarStartYearMax = 1904;

/** Reads the values of one sheet of an Excel workbook (.xlsx), as the text that a CSV file would have. */
export async function readWorkbook(
  bytes: Buffer,
  search: HeaderSearch,
  questions: Questions,
): Promise<Table> {
  const rows = chooseSheet(await readSheets(bytes), questions);
  const columnHasTimes = (rows[0] ?? []).map((_, column) => rows.some((row) => hasTimeOfDay(row[column])));
  const textsOf = (values: readonly unknown[]): string[] =>
    values.map((value, column) => textOf(value, columnHasTimes[column] === true));

  const scores = rows.slice(0, limits.headerRowMax).map((row) => headerScoreOf(textsOf(row), search));
  const table = new SheetTable(search.chosenRow ?? scores.indexOf(Math.max(...scores)) + 1);
  let row = 0;
  for await (const batch of inBatches(rows)) {
    for (const values of batch) table.add(++row, textsOf(values));
  }
  return table;
}

let latestParse: Promise<unknown> = Promise.resolve();

/** Each choice of the owner starts a preview. They take turns, so that their memory does not add up. */
function readSheets(bytes: Buffer): Promise<Sheet[]> {
  const sheets = latestParse.then(() => parseInThread(bytes));
  const forget = (): void => {};
  latestParse = sheets.then(forget, forget);
  return sheets;
}

/** The library parses a sheet without a pause, which in this thread would stop the shop for seconds. */
async function parseInThread(bytes: Buffer): Promise<Sheet[]> {
  await using worker = new Worker(new URL('./workbook-thread.ts', import.meta.url), {
    workerData: bytes,
    resourceLimits: { maxYoungGenerationSizeMb: limits.workbookYoungHeapMb },
  });
  const reply: WorkbookReply = (await once(worker, 'message'))[0];
  if ('code' in reply) throw new ImportError(reply.code, reply.values);
  return reply;
}

function chooseSheet(sheets: readonly Sheet[], questions: Questions): SheetData {
  const filled = sheets.filter(({ data }) => data.length > 0);
  if (filled.length < 2) return filled[0]?.data ?? [];

  const options = filled.map(({ sheet }) => ({ value: sheet, label: sheet }));
  const answer = questions.ask('sheet', '', options);
  const chosen = filled.find(({ sheet }) => sheet === answer);
  if (chosen === undefined) throw new ImportError('ask_sheet');
  return chosen.data;
}

const roundedMsOf = (date: Date): number => Math.round(date.getTime() / 1_000) * 1_000;

const hasTimeOfDay = (value: unknown): boolean => value instanceof Date && roundedMsOf(value) % dayMs !== 0;

/** Midnight is a time only in a column that has other times. Elsewhere it stands for a date alone. */
function textOf(value: unknown, columnHasTimes: boolean): string {
  if (typeof value === 'number') return `${Number(value.toPrecision(significantDigits))}`;
  if (!(value instanceof Date) || Number.isNaN(value.getTime())) return `${value ?? ''}`;

  const [date = '', clock = ''] = new Date(roundedMsOf(value)).toISOString().split('T');
  const time = clock.replace(/(:00)?\.000Z$/, '');
  if (value.getUTCFullYear() <= calendarStartYearMax) return time;
  return columnHasTimes ? `${date} ${time}` : date;
}
