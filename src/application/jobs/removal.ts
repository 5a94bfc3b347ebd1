/** How a job leaves its table. If its type has `keepMs`, the same transaction stores its outcome. */
import { splitIntoInsertBatches } from './insert.ts';
import { limits } from './limits.ts';
import { type JobOutcomeRow, type JobRow, keptJobColumns } from './schema.ts';
import type { JobStore, RunSql } from './store.ts';

/** What a job has returned, or why that could not be stored. */
export type StoredJobResult = Pick<JobOutcomeRow, 'result' | 'error'>;

export interface EndedJob extends Pick<JobRow, 'id' | 'name'> {
  readonly stored?: StoredJobResult | undefined;
}

/** Deletes jobs, and returns how many there were. With `owner`, it leaves those that another owner has. */
export async function removeJobs(
  store: JobStore,
  query: RunSql,
  jobs: readonly EndedJob[],
  { state, owner }: { readonly state: JobOutcomeRow['state']; readonly owner?: string },
): Promise<number> {
  if (jobs.length === 0) return 0;

  const ids = jobs.map(({ id }) => id);
  const chosen = `id ${store.inList('ids')} ${owner === undefined ? '' : 'AND owner = :owner'}`;
  const remove = `DELETE FROM holdfast_jobs WHERE ${chosen}`;
  if (!jobs.some(({ name }) => store.keepMsByName.has(name)))
    return (await query(remove, { ids, owner })).changed;

  const removed = await query<JobRow>(`${remove} RETURNING ${keptJobColumns.join()}`, { ids, owner });
  const storedById = new Map(jobs.map(({ id, stored }) => [id, stored]));
  const finished = store.nowMs();
  const outcomes = removed.flatMap((job) => {
    const keepMs = store.keepMsByName.get(job.name);
    if (keepMs === undefined) return [];

    const { result = null, error = null } = storedById.get(job.id) ?? {};
    return { ...job, state, result, error, finished, expires: finished + keepMs };
  });

  await insertOutcomes(store, query, outcomes);
  return removed.length;
}

const outcomeColumns = [...keptJobColumns, 'state', 'result', 'error', 'finished', 'expires'] as const;
const numericColumns = ['rank', 'due', 'created', 'attempts', 'scheduled', 'finished', 'expires'];
const outcomeTypes = Object.fromEntries(
  outcomeColumns.map((column) => [column, numericColumns.includes(column) ? 'BIGINT' : 'TEXT']),
);

async function insertOutcomes(
  store: JobStore,
  query: RunSql,
  outcomes: readonly JobOutcomeRow[],
): Promise<void> {
  const insert = `INSERT INTO holdfast_job_outcomes (service, ${outcomeColumns.join()})
    SELECT :service, given.* FROM ${store.givenRows(outcomeTypes)} WHERE true ON CONFLICT DO NOTHING`;
  const lengthOf = ({ payload, result }: JobOutcomeRow): number => payload.length + (result?.length ?? 0);

  for (const batch of splitIntoInsertBatches(outcomes, lengthOf)) {
    const rows = batch.map((outcome) => outcomeColumns.map((column) => outcome[column]));
    await query(insert, { rows: JSON.stringify(rows) });
  }
}

/**
 * Marks the jobs that have a key in `column` as cancelled, then removes those that are not running. The
 * update locks the rows, so their state cannot change in between. Returns whether it has removed any.
 */
export async function cancelJobs(
  store: JobStore,
  query: RunSql,
  column: 'key' | 'schedule_key',
  keyed: Pick<JobRow, 'name' | 'key'>,
): Promise<boolean> {
  const found = await query<Pick<JobRow, 'id' | 'name' | 'state'>>(
    `UPDATE holdfast_jobs SET cancelled = 1
      WHERE service = :service AND name = :name AND ${column} = :key AND state <> 'dead'
      RETURNING id, name, state`,
    keyed,
  );

  const waiting = found.filter(({ state }) => state !== 'running');
  return (await removeJobs(store, query, waiting, { state: 'cancelled' })) > 0;
}

/** Deletes the outcomes and dead letters of one group, or of all. Returns their number. */
export async function deleteOutcomes(
  query: RunSql,
  name: string,
  group: string | undefined,
): Promise<number> {
  const chosen = `service = :service AND name = :name ${group === undefined ? '' : 'AND grp = :group'}`;
  const kept = `DELETE FROM holdfast_job_outcomes WHERE ${chosen} AND state IN ('done', 'cancelled')`;
  const dead = `DELETE FROM holdfast_jobs WHERE ${chosen} AND state = 'dead'`;

  // Dead letters go first, because an operator who cancels one meanwhile turns it into an outcome.
  const { changed: deadCount } = await query(dead, { name, group });
  const { changed: keptCount } = await query(kept, { name, group });
  return deadCount + keptCount;
}

/** Deletes a batch of expired outcomes. Returns whether there may be more. */
export async function deleteExpiredOutcomes(store: JobStore): Promise<boolean> {
  const expired = `SELECT ${store.rowLocation} FROM holdfast_job_outcomes
    WHERE service = :service AND expires <= :nowMs ORDER BY expires LIMIT`;
  const values = { nowMs: store.nowMs() };

  // Checks with a read first, so that an idle instance makes no database writes.
  if ((await store.query(`${expired} 1`, values)).length === 0) return false;

  const batch = store.atRowLocations(`${expired} ${limits.batchMax} ${store.skipLocked}`);
  const remove = `DELETE FROM holdfast_job_outcomes WHERE ${batch}`;
  const { changed } = await store.transaction((query) => query(remove, values));
  return changed === limits.batchMax;
}
