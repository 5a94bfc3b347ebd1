import { limits } from './limits.ts';
import type { JobRow } from './schema.ts';
import type { JobStore, RunSql } from './store.ts';

const sharedColumns = ['name', 'state', 'rank', 'due', 'key', 'trace', 'created'] as const;
const ownColumns = ['id', 'grp', 'payload'] as const;
const numericColumns: readonly string[] = ['rank', 'due', 'created'];
export const insertedJobColumns = [...sharedColumns, ...ownColumns];

/** The columns that all jobs of one `enqueue` or `enqueueAll` call have in common. */
export type EnqueueSettings = Pick<JobRow, (typeof sharedColumns)[number]>;
export type NewJob = Pick<JobRow, (typeof ownColumns)[number]> & { readonly settings: EnqueueSettings };

type ColumnValues = (string | number | null)[];

/** Splits rows into batches that each fit in one INSERT. */
export function splitIntoInsertBatches<Row extends Pick<JobRow, 'payload'>>(
  jobs: readonly Row[],
  lengthOf: (row: Row) => number = ({ payload }) => payload.length,
): Row[][] {
  const batches: Row[][] = [];
  let start = 0;
  let payloadLength = 0;

  for (let end = 1; end <= jobs.length; end++) {
    payloadLength += lengthOf(jobs[end - 1] as Row);
    const hasRoom = end - start < limits.batchMax && payloadLength < limits.batchLengthMax;
    if (hasRoom && end < jobs.length) continue;

    batches.push(jobs.slice(start, end));
    start = end;
    payloadLength = 0;
  }
  return batches;
}

/** Inserts in one statement. A column that is equal in all rows is one parameter, any other a JSON array. */
export function insertJobs(
  { isSqlite }: JobStore,
  query: RunSql,
  jobs: readonly NewJob[],
  clauses = '',
): Promise<{ id: string }[]> {
  const lists: ColumnValues[] = [
    ...sharedColumns.map((column) => jobs.map(({ settings }) => settings[column])),
    ...ownColumns.map((column) => jobs.map((job) => job[column])),
  ];

  const values: Record<string, unknown> = {};
  const varying: ColumnValues[] = [];
  const selected = insertedJobColumns.map((column, index) => {
    const list = lists[index] as ColumnValues;
    const type = numericColumns.includes(column) ? 'BIGINT' : 'TEXT';

    const isConstant = list.every((value) => value === list[0]);
    if (isConstant) {
      values[column] = list[0];
      return `CAST(:${column} AS ${type})`;
    }

    if (isSqlite) {
      varying.push(list);
      return `value ->> ${varying.length - 1}`;
    }

    values[column] = JSON.stringify(list);
    return `CAST(json_array_elements_text(:${column}) AS ${type})`;
  });

  if (isSqlite) {
    const rows = jobs.map((_, row) => varying.map((list) => list[row]));
    values.rows = JSON.stringify(rows);
  }

  return query(
    `INSERT INTO holdfast_jobs (service, ${insertedJobColumns.join()}) SELECT :service, ${selected.join()}
      ${isSqlite ? 'FROM json_each(:rows) WHERE true' : ''} ${clauses}`,
    values,
  );
}
