import { limits } from '../../contracts/files/limits.ts';
import { ImportError, problemOf } from '../../contracts/files/problems.ts';
import type { ImportOutcome, ImportReport, ImportRequest } from '../../contracts/transfer.ts';
import { fillAccountNames } from '../actions/accounts.ts';
import { type BookingContext, nowMsOf } from '../actions/context.ts';
import { fetchRoster } from '../actions/roster.ts';
import { phoneReaderFor } from '../phones.ts';
import { readCatalog, readSettings } from '../store/catalog.ts';
import type { BookingTransaction } from '../store/database.ts';
import { fetchBarberNames } from './barber-names.ts';
import { inBatches, mapOrReject } from './batches.ts';
import { CustomerDirectory } from './directory.ts';
import { type Merge, mergeCustomers, mergeVisits } from './merge.ts';
import { Columns } from './reading/columns.ts';
import { toUtf8 } from './reading/encoding.ts';
import { type PersonRow, readPersonRow } from './reading/people.ts';
import { Questions } from './reading/questions.ts';
import { readTable, type TableRow } from './reading/table.ts';
import { type VisitRow, visitReaderFor } from './reading/visits.ts';
import { fieldOfHeading } from './reading/vocabulary.ts';
import { withWritesPaused } from './write-pause.ts';

interface ReadRows<Row> {
  readonly rows: Row[];
  readonly rejected: ImportOutcome['rejected'];
}

type ReadFile =
  | ({ kind: 'customers' } & ReadRows<PersonRow>)
  | ({ kind: 'appointments' } & ReadRows<VisitRow>);

/** Reads a file, and compares it with the shop's data. No state is kept between a preview and its import. */
export async function importFile(
  request: ImportRequest,
  context: BookingContext,
  mode: 'preview' | 'store',
): Promise<ImportReport> {
  const report: ImportReport = {
    is_stored: false,
    refusal: null,
    header_row: null,
    columns: [],
    questions: [],
    outcome: null,
  };
  const file = await readFile(request, report, context).catch(problemOf);
  if ('code' in file) return { ...report, refusal: file };

  await fillAccountNames(context);
  const readPhone = await phoneReaderFor((await readSettings(context.database)).country);
  const compare = async (tx?: BookingTransaction): Promise<ImportOutcome> => {
    const directory = await CustomerDirectory.read(tx ?? context.database, readPhone);
    const outcome = {
      added: 0,
      extended: 0,
      known: 0,
      new_customers: 0,
      sample: [],
      rejected: [...file.rejected],
    };
    const merge: Merge = { context, tx, directory, outcome };

    if (file.kind === 'customers') await mergeCustomers(file.rows, merge);
    else await mergeVisits(file.rows, merge, request.sends_reminders);

    outcome.rejected.sort((one, other) => one.row - other.row);
    return { ...outcome, new_customers: directory.addedCount };
  };

  if (mode === 'preview') return { ...report, outcome: await compare() };
  return { ...report, is_stored: true, outcome: await withWritesPaused(context, compare) };
}

/** Notes in the report how far the file was understood, which the owner needs after a refusal. */
async function readFile(
  request: ImportRequest,
  report: ImportReport,
  context: BookingContext,
): Promise<ReadFile> {
  const { file, kind } = request;
  if (file.size > limits.fileBytesMax)
    throw new ImportError('too_large', { megabytes: limits.fileBytesMax / 1e6 });

  const questions = new Questions(request.answers);
  report.questions = questions.asked;
  const bytes = toUtf8(Buffer.from(await file.arrayBuffer()), questions);
  const table = await readTable(bytes, (text) => fieldOfHeading(text) !== undefined, request.header_row);
  report.header_row = table.header.row;
  if (table.rows.length === 0) throw new ImportError('no_rows');

  const columns = new Columns(table, request);
  report.columns = columns.shown;
  columns.requireComplete(kind);
  if (kind === 'customers')
    return { kind, ...(await readRows(table.rows, (row) => readPersonRow(row, columns))) };

  const readVisit = await visitReaderFor(table.rows, columns, questions, {
    ...(await readCatalog(context.database, await fetchRoster(context))),
    barbers: await fetchBarberNames(context),
    completedUntilMs: request.completes_past ? nowMsOf(context) : 0,
  });
  return { kind, ...(await readRows(table.rows, readVisit)) };
}

async function readRows<Row>(
  table: readonly TableRow[],
  read: (row: TableRow) => Row,
): Promise<ReadRows<Row>> {
  const rows: Row[] = [];
  const rejected: ImportOutcome['rejected'] = [];
  for await (const batch of inBatches(table)) rows.push(...mapOrReject(batch, rejected, read));
  return { rows, rejected };
}
