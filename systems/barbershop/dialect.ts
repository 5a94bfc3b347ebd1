import type { Database } from 'holdfast';
import { SqliteAdapter } from 'kysely';

export const isSqlite = (database: Pick<Database<unknown>, 'getExecutor'>): boolean =>
  database.getExecutor().adapter instanceof SqliteAdapter;
