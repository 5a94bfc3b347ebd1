/**
 * `holdfast restore` marks a database with an empty schema, whose name says which restore has begun there,
 * and whether it has ended. Every user of the database can see that name, and a dump carries it along.
 */

import { type PostgresExpectations, WrongDatabaseError } from '../../wrong-database-error.ts';

export const restoreMarkPrefixes = { begun: 'holdfast_restoring_', ended: 'holdfast_restored_' } as const;

/** An expression for the names of all marks. */
export const restoreMarksSql = `ARRAY(SELECT nspname::text FROM pg_catalog.pg_namespace
  WHERE nspname ~ '^holdfast_restor(ing|ed)_[0-9a-f]{32}$')`;

export const isHalfRestored = (marks: readonly string[]): boolean =>
  marks.some((mark) => mark.startsWith(restoreMarkPrefixes.begun));

export const isRestoredBy = (marks: readonly string[], restoreId: string): boolean =>
  marks.includes(restoreMarkPrefixes.ended + restoreId);

/** Keeps a service away from a half-restored database, and from the one that a restore has replaced. */
export function checkRestoreMarks(marks: readonly string[], { restore }: PostgresExpectations): void {
  if (isHalfRestored(marks)) {
    throw new WrongDatabaseError(
      'A restore into the database at DATABASE_URL has not ended. If it was interrupted, run it again.',
    );
  }
  if (restore !== undefined && !isRestoredBy(marks, restore.id)) throw restore.refusal;
}
