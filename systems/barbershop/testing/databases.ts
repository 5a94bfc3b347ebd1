import { newPostgres } from 'holdfast/database/testing/postgres';

/** For `describe.each`: a name, and what creates that database. The shop creates its own SQLite files. */
export const databases = [
  ['SQLite', undefined],
  ['PostgreSQL', newPostgres],
] as const;
