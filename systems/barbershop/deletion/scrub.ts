import { type Database, defineJob, sql, type Transaction } from 'holdfast';
import type { ServiceContext } from 'holdfast/service';
import { z } from 'zod';
import { isSqlite } from '../dialect.ts';
import { limits } from '../limits.ts';

export const ScrubJob = defineJob('scrub-files', z.object({}));

const jobKey = 'all';

/** Requests wait during a rewrite, so all deletions within an hour of the first share one. */
export async function scheduleScrub<Tables>(tx: Transaction<Tables>): Promise<void> {
  if (isSqlite(tx)) await tx.enqueue(ScrubJob, {}, { key: jobKey, delayMs: limits.scrubDelayMs });
}

/**
 * Rewrites a SQLite file without its deleted rows. `secure_delete` is not enough, because it does not reach
 * the copies that a row left behind when it moved between pages.
 */
export async function scrubDeletedRows<Tables>(database: Database<Tables>): Promise<void> {
  if (!isSqlite(database)) return;
  await sql`VACUUM`.execute(database);
  await sql`PRAGMA wal_checkpoint(TRUNCATE)`.execute(database);
}

/** Does a scheduled rewrite now, so that the files of a stopped shop have no deleted person. */
export async function scrubBeforeStop<Tables>({
  database,
  log,
}: Pick<ServiceContext<Tables>, 'database' | 'log'>): Promise<void> {
  if (!isSqlite(database)) return;
  try {
    const isScheduled = await database.transaction().execute(async (tx) => {
      const wasWaiting = await tx.cancelJob(ScrubJob, jobKey);
      // A job remains, because this stop may be cut short, and another instance may delete more meanwhile.
      if (wasWaiting) await scheduleScrub(tx);
      return wasWaiting;
    });
    if (isScheduled) await scrubDeletedRows(database);
  } catch (error) {
    log.warn({ status: 'deleted rows may stay in the file until after the next start', error });
  }
}
