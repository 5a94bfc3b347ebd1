import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { newPostgres } from 'holdfast/database/testing/postgres';
import { askPostgres } from '../../../src/storage/database/testing/postgres/index.ts';

/** For `describe.each`: a name, and what creates that database. The shop creates its own SQLite files. */
export const databases = [
  ['SQLite', undefined],
  ['PostgreSQL', newPostgres],
] as const;

/** Runs a statement on the booking database of a served shop. */
export async function queryBooking(
  { databaseUrl, served }: { databaseUrl?: string; served: { folder: string } },
  sql: string,
): Promise<readonly Record<string, unknown>[]> {
  if (databaseUrl !== undefined) return askPostgres(`SET search_path TO booking; ${sql}`, databaseUrl);

  using database = new DatabaseSync(join(served.folder, 'data/booking/booking.sqlite'), {
    timeout: 10_000,
  });
  return database.prepare(sql).all();
}
