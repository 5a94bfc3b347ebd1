/** Why a migration must not be applied. A database that has applied it already still opens. */
import { describeError } from '../../../foundation/std/index.ts';
import type { DatabaseEngine } from '../engine.ts';
import { WrongTimeUseError } from '../errors.ts';
import { inexactColumnOf } from '../sqlite/inexact-columns.ts';
import { type MigrationFileIdentity, type MigrationStep, migrationTitleOf } from './list.ts';

const hasRunLine = (statement: string): boolean => /--\s*holdfast:\s*run\b/.test(statement);

/** A migration that is a function has no statements to read before it runs. */
export const sqlStatementsOf = ({ up }: MigrationStep): readonly string[] =>
  typeof up === 'function' ? [] : [up].flat();

/** Whether the migration has the line `-- holdfast: run`, which no checksum includes. */
export const isMarkedToRun = (step: MigrationStep): boolean =>
  step.origin?.isMarkedToRun ?? sqlStatementsOf(step).some(hasRunLine);

export function runRemedyOf(file: Pick<MigrationFileIdentity, 'hasUnmarkedUndo'> | undefined): string {
  const remedy = 'add the line "-- holdfast: run"';
  if (file === undefined) return `${remedy} to the SQL of that statement`;
  return file.hasUnmarkedUndo ? `write "-- migrate:down" above its undo, and then ${remedy}` : remedy;
}

/** An applied migration must not be edited, and in some files the line alone would be an edit. */
export function describeMigrationError(error: unknown, { origin }: MigrationStep): string {
  if (!(error instanceof WrongTimeUseError)) return describeError(error);
  return `${error.problem} If a database has applied it, or it is right as it is, ${runRemedyOf(origin)}.`;
}

/** Returns the message for a pending migration that is refused. */
export function pendingRefusalOf(
  step: MigrationStep,
  owner: string,
  system: DatabaseEngine['system'],
): string | undefined {
  const { origin } = step;
  if (origin?.folder?.refusal !== undefined) return origin.folder.refusal;

  const ofSystem =
    system === 'sqlite' ? sqliteRefusalOf(step, sqlStatementsOf(step)) : origin?.postgresRefusal;
  const refusal = origin?.refusal ?? ofSystem;
  return refusal && `${origin?.file ?? migrationTitleOf(step, owner)} ${refusal}.`;
}

/** Checks statements of a migration that is about to run on SQLite. */
export function sqliteRefusalOf(step: MigrationStep, statements: readonly string[]): string | undefined {
  const [column] = statements.flatMap((each) => inexactColumnOf(each) ?? []);
  if (column === undefined || isMarkedToRun(step) || statements.some(hasRunLine)) return undefined;

  const { name, type, effect, replacement } = column;
  return (
    `declares ${name} as ${type}, ${effect} on SQLite: use ${replacement}. ` +
    `If a database has applied it, or only tests use SQLite, ${runRemedyOf(step.origin)}`
  );
}
