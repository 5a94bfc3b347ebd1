/**
 * The transitions out of the state `running`. Each statement checks the job's owner, so an attempt that has
 * lost its lease changes nothing.
 */
import { limits } from '../limits.ts';
import { removeJobs, type StoredJobResult } from '../removal.ts';
import type { JobRow } from '../schema.ts';
import type { JobStore, RunSql } from '../store.ts';

export type JobAttemptOutcome =
  | { readonly type: 'done'; readonly stored?: StoredJobResult | undefined }
  /** A failure without a due time makes the job a dead letter. */
  | {
      readonly type: 'failed';
      readonly error: unknown;
      readonly text: string;
      readonly dueMs: number | undefined;
    }
  /** The job becomes due again without counting as an attempt, because its instance is stopping. */
  | { readonly type: 'handed back' };

/** Stores a failed attempt. Returns false if the job was cancelled or taken over. */
export async function failJob(
  store: JobStore,
  query: RunSql,
  job: {
    readonly id: string;
    readonly name: string;
    readonly owner: string;
    readonly text: string;
    readonly dueMs: number | undefined;
  },
): Promise<boolean> {
  const nextState = job.dueMs === undefined ? "state = 'dead'" : "state = 'delayed', due = :dueMs";
  const updated = await query(
    `UPDATE holdfast_jobs SET ${nextState}, owner = NULL, is_parked = NULL, progress = NULL,
      error = :text, attempts = attempts + 1, interruptions = 0
      WHERE id = :id AND owner = :owner AND cancelled = 0 RETURNING 1`,
    job,
  );
  if (updated.length > 0) return true;

  // A job that was cancelled while it ran is removed instead of retried.
  await removeJobs(store, query, [job], { state: 'cancelled', owner: job.owner });
  return false;
}

/** Makes jobs due again without counting an attempt. `isInterrupted` says that their owner has vanished. */
export async function releaseJobs(
  store: JobStore,
  query: RunSql,
  jobs: { readonly ids: readonly string[]; readonly owner: string; readonly isInterrupted: boolean },
): Promise<Pick<JobRow, 'id' | 'name' | 'state' | 'error'>[]> {
  if (jobs.ids.length === 0) return [];

  const count = `interruptions + ${Number(jobs.isInterrupted)}`;
  const error = `Its instance died or hung during ${limits.interruptionsMax} attempts in a row.`;
  const rows = await query<JobRow>(
    `UPDATE holdfast_jobs SET owner = NULL, progress = NULL, interruptions = ${count},
      state = CASE WHEN ${count} >= ${limits.interruptionsMax} THEN 'dead'
        WHEN ${count} >= ${limits.suspectAfter} THEN 'suspect' ELSE 'ready' END,
      error = CASE WHEN ${count} >= ${limits.interruptionsMax} THEN :error ELSE error END
      WHERE id ${store.inList('ids')} AND owner = :owner RETURNING id, name, key, state, error, cancelled`,
    { ...jobs, error },
  );

  const cancelledJobs = rows.filter(({ cancelled }) => cancelled === 1);
  await removeJobs(store, query, cancelledJobs, { state: 'cancelled' });

  await restoreDeduplicationKeys(store, query, rows);
  return rows.filter(({ cancelled }) => cancelled === 0);
}

/** Reserves the keys of jobs that are waiting again, unless other jobs have taken those keys meanwhile. */
export async function restoreDeduplicationKeys(
  store: JobStore,
  query: RunSql,
  jobs: readonly Pick<JobRow, 'id' | 'key'>[],
): Promise<void> {
  const ids = jobs.filter(({ key }) => key !== null).map(({ id }) => id);
  if (ids.length === 0) return;

  const free = `SELECT max(id) FROM holdfast_jobs AS job WHERE id ${store.inList('ids')}
    AND state NOT IN ('dead', 'running') AND NOT EXISTS (SELECT 1 FROM holdfast_jobs
      WHERE service = job.service AND name = job.name AND key = job.key AND slot = '') GROUP BY name, key`;
  await query(`UPDATE holdfast_jobs SET slot = '' WHERE id IN (${free})`, { ids });
}
