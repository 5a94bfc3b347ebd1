/** The category of a SQLite failure. Other errors, including SQL mistakes, have none. */
export type SqliteFailureKind = 'damaged' | 'full' | 'transient';

/** https://sqlite.org/rescode.html */
const failures: Readonly<Record<number, SqliteFailureKind>> = {
  11: 'damaged',
  26: 'damaged',
  13: 'full',
  // Busy, locked, read-only, a failing disk, a file that cannot be opened or is gone.
  5: 'transient',
  6: 'transient',
  8: 'transient',
  10: 'transient',
  14: 'transient',
};

export function sqliteFailureKindOf(error: unknown): SqliteFailureKind | undefined {
  const { errcode = 0 } = error as { readonly errcode?: number };
  return failures[errcode & 0xff];
}
