import type { JobStore } from '../store.ts';
import type { JobAttempt } from './attempt.ts';

/**
 * Stores the progress that attempts have reported since the last poll. If the statement fails, the next
 * report takes the place of the lost one.
 */
export async function storeProgress(store: JobStore, attempts: readonly JobAttempt[]): Promise<void> {
  const reporting = attempts.filter(({ progress }) => progress !== undefined);
  if (reporting.length === 0) return;

  const rows = reporting.map(({ job, owner, progress }) => [job.id, owner, JSON.stringify(progress)]);
  for (const attempt of reporting) attempt.progress = undefined;

  const given = store.givenRows({ job_id: 'TEXT', holder: 'TEXT', reported: 'TEXT' });
  await store.transaction(async (query) => {
    await store.forbidTableScans(query);
    await query(
      `UPDATE holdfast_jobs SET progress = reported FROM ${given} WHERE id = job_id AND owner = holder`,
      {
        rows: JSON.stringify(rows),
      },
    );
  });
}
