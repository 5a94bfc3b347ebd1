import type { DeclaredMigration, DeclaredService } from '../declarations/wire.ts';
import { replayMigrations, type UncheckedStatement } from '../scratch/replay.ts';
import { tokensOf } from '../scratch/tokens.ts';
import { compareCatalogs } from './catalogs.ts';
import { breakingChange, type ReleaseChange, warningReleaseChange } from './change.ts';
import { checkOldCode, excerptOf } from './sql-changes.ts';

export async function compareDeclaredMigrations(
  service: string,
  before: DeclaredService,
  after: DeclaredService,
  projectFolder: string,
): Promise<ReleaseChange[]> {
  const idOf = (index: number): string => `migration:${service}.${index + 1}`;
  const edits = before.migrations.flatMap((old, index) =>
    compareApplied(idOf(index), old, index, after.migrations),
  );
  if (edits.length > 0) return edits;

  const added = after.migrations.slice(before.migrations.length);
  if (added.length === 0) return [];

  const pending = added.flatMap((migration, index) =>
    describePending(idOf(before.migrations.length + index), migration),
  );

  // Applied migrations do not run again, so the existing schema is determined by the old release's version of
  // them.
  const replay = await replayMigrations(before.migrations, added, projectFolder);

  const appliedCount = before.migrations.length;
  const unchecked = replay.unchecked.flatMap((statement, position) => {
    const id = idOf(statement.index);
    // One failure among the applied migrations often causes the later ones, so only the first is shown.
    if (statement.index < appliedCount) return position === 0 ? describeUnchecked(id, statement) : [];
    if (!statement.isImpossible) return describeUnchecked(id, statement);

    const problem = `"${excerptOf(statement.sql)}" fails: ${statement.error}.`;
    return breakingChange(id, problem, 'Correct it, or the service will not start.');
  });

  const unread = before.migrations.findIndex(({ statements }) => statements === undefined);
  if (unread >= 0) {
    const problem = 'Its function needs a database, so changes to what it creates were not checked.';
    unchecked.push(warningReleaseChange(idOf(unread), problem, checkOldCode));
  }
  return [...pending, ...unchecked, ...compareCatalogs(service, replay)];
}

function compareApplied(
  id: string,
  old: DeclaredMigration,
  index: number,
  all: readonly DeclaredMigration[],
): ReleaseChange[] {
  const current = all[index];
  if (current === undefined)
    return [
      breakingChange(
        id,
        'It is removed, although databases have applied it.',
        'Restore it, and append one that undoes it.',
      ),
    ];

  if (current.checksum === old.checksum || current.replaces.includes(old.checksum)) {
    const isEditedFunction =
      old.checksum === 'function' && String(old.statements) !== String(current.statements);
    const problem = 'Its function sends other statements, which databases that have applied it never get.';
    return isEditedFunction && current.checksum === 'function'
      ? [breakingChange(id, problem, 'Restore it, and append a new one.')]
      : [];
  }

  const position = all.findIndex(({ checksum }) => checksum === old.checksum && checksum !== 'function');
  if (position >= 0) {
    const problem = `It moves to position ${position + 1}, so the service would refuse to start.`;
    return [breakingChange(id, problem, 'Move it back, and append new migrations at the end.')];
  }
  const remedy =
    'Restore it, and append a new one. ' +
    `If both texts have the same effect, write it as { up, replaces: ['${old.checksum}'] }.`;
  return [breakingChange(id, 'It is edited, so the service would refuse to start.', remedy)];
}

function describePending(
  id: string,
  { checksum, isBreaking, statements }: DeclaredMigration,
): ReleaseChange[] {
  if (isBreaking) {
    const problem =
      'It is marked as breaking, so an old instance cannot start again, and there is no rollback.';
    return [breakingChange(id, problem, 'Take a backup, stop the old instances first, and accept this.')];
  }

  const remedy = 'Run `holdfast simulate --from`.';
  if (statements === undefined)
    return [warningReleaseChange(id, 'Its function needs a database, so it was not checked.', remedy)];

  if (checksum === 'function' && statements.some((sql) => tokensOf(sql)[0] === 'select'))
    return [
      warningReleaseChange(
        id,
        'Its function reads rows, and what it does with them was not checked.',
        remedy,
      ),
    ];
  return [];
}

function describeUnchecked(id: string, { sql, error }: UncheckedStatement): ReleaseChange {
  const cause =
    error === undefined
      ? 'its effect does not show in the schema'
      : `it fails on an empty database: ${error}`;
  return warningReleaseChange(id, `"${excerptOf(sql)}" was not checked, because ${cause}.`, checkOldCode);
}
