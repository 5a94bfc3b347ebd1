/** The category of a SQLite failure. Other errors, including SQL mistakes, have none. */
export type SqliteFailure = 'damaged' | 'full' | 'away';

/** https://sqlite.org/rescode.html */
const failures: Readonly<Record<number, SqliteFailure>> = {
  11: 'damaged',
  26: 'damaged',
  13: 'full',
  // Busy, locked, read-only, a failing disk, a file that cannot be opened or is gone.
  5: 'away',
  6: 'away',
  8: 'away',
  10: 'away',
  14: 'away',
};

export function sqliteFailure(error: unknown): SqliteFailure | undefined {
  const { errcode = 0 } = error as { readonly errcode?: number };
  return failures[errcode & 0xff];
}
