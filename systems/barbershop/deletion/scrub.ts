import { type Database, defineJob, sql } from 'holdfast';
import { SqliteAdapter } from 'kysely';
import { z } from 'zod';

export const ScrubJob = defineJob('scrub-files', z.object({}));

/** Deletions that happen before the job has begun share it. */
export const scrubJobOptions = { key: 'all' };

/**
 * Rewrites a SQLite file without its deleted rows. `secure_delete` is not enough, because it does not reach
 * the copies that a row left behind when it moved between pages.
 */
export async function scrubDeletedRows<Tables>(database: Database<Tables>): Promise<void> {
  if (!(database.getExecutor().adapter instanceof SqliteAdapter)) return;
  await sql`VACUUM`.execute(database);
  await sql`PRAGMA wal_checkpoint(TRUNCATE)`.execute(database);
}
