/**
 * Chooses the migrations that create the tables of a copy. The next start applies the rest to the copied
 * rows, so those must be the ones that SQLite has not applied. PostgreSQL may have a folder of its own.
 */

import { HoldfastError } from '../../../foundation/std/index.ts';
import type { MigrationHistory } from '../migrations/history.ts';
import { type MigrationStep, matchesChecksum } from '../migrations/list.ts';
import { migrationPlanOf } from '../migrations/plan.ts';

export interface AppliedMigrations {
  /** How many steps, from the first, come before the rows. */
  readonly count: number;
  /** The files among them that SQLite has not applied, and through which the rows therefore never pass. */
  readonly unpassedFiles: readonly string[];
}

/** Throws `failed_precondition` if the program is older than the history. */
export function migrationsAppliedTo(
  history: MigrationHistory,
  steps: readonly MigrationStep[],
): AppliedMigrations {
  const isFolder = steps.some(({ origin }) => origin !== undefined);
  const hasRecords = history.applied.length > 0;
  const count = isFolder && hasRecords ? countInFolder(history, steps) : countByPosition(history, steps);

  const unpassed = hasRecords ? steps.slice(0, count).filter((step) => !isInHistory(step, history)) : [];
  return { count, unpassedFiles: unpassed.flatMap(({ origin }) => origin?.name ?? []) };
}

const isNamedIn = ({ origin }: MigrationStep, { names = [] }: MigrationHistory): boolean =>
  origin !== undefined && names.includes(origin.name);

const isInHistory = (step: MigrationStep, history: MigrationHistory): boolean =>
  isNamedIn(step, history) || history.applied.some(({ checksum }) => matchesChecksum(step, checksum));

function countByPosition(history: MigrationHistory, steps: readonly MigrationStep[]): number {
  if (history.version <= steps.length) return history.version;

  const isWrittenAnew = history.applied.length > 0 && !steps.some((step) => isInHistory(step, history));
  if (isWrittenAnew) return steps.length;
  throw olderProgramError(history, steps);
}

function countInFolder(history: MigrationHistory, steps: readonly MigrationStep[]): number {
  const count = countToLastApplied(history, steps) ?? countOfSameFolder(history, steps);
  if (count === undefined && !steps.every((step) => isInHistory(step, history))) return steps.length;
  if (count === undefined || count > steps.length) throw olderProgramError(history, steps);

  // Two folders may have their files in different orders.
  const isApplied = (step: MigrationStep): boolean =>
    isNamedIn(step, history) || isRenamedFrom(step, history, steps);
  return Math.max(count, steps.findLastIndex(isApplied) + 1);
}

/** Whether the step alone has the text of an applied file, and no other has that file's name. */
function isRenamedFrom(
  step: MigrationStep,
  history: MigrationHistory,
  steps: readonly MigrationStep[],
): boolean {
  return history.applied.some(({ version, checksum }) => {
    const name = history.names?.[version - 1];
    if (!name || !matchesChecksum(step, checksum)) return false;
    return steps.every(
      (other) => other === step || (other.origin?.name !== name && !matchesChecksum(other, checksum)),
    );
  });
}

/** Finds the file that SQLite applied last. Migrations that follow the folder in a list go by position. */
function countToLastApplied(
  history: MigrationHistory,
  steps: readonly MigrationStep[],
): number | undefined {
  const { version, applied, names = [] } = history;
  const lastNamed = names.length < version ? -1 : names.findLastIndex((name) => name !== null);
  const position = lastNamed < 0 ? version : lastNamed + 1;

  const checksum = applied.find((each) => each.version === position)?.checksum;
  const byName = steps.find(({ origin }) => origin !== undefined && origin.name === names[position - 1]);
  const byChecksum = steps.filter((step) => checksum !== undefined && matchesChecksum(step, checksum));
  const found = byName ?? (byChecksum.length === 1 ? byChecksum[0] : undefined);
  return found && found.version + version - position;
}

/** The folder that SQLite has used may leave that file out by now, or have its text twice. */
function countOfSameFolder(history: MigrationHistory, steps: readonly MigrationStep[]): number | undefined {
  const planned = migrationPlanOf(history, steps).steps;
  const isSameFolder = history.applied.every(({ version, checksum }) => {
    const step = planned[version - 1];
    return step !== undefined && matchesChecksum(step, checksum);
  });
  return isSameFolder ? steps.length - (planned.length - history.version) : undefined;
}

function olderProgramError(history: MigrationHistory, steps: readonly MigrationStep[]): HoldfastError {
  const last = history.names?.[history.version - 1];
  const version = last ? `${history.version} (${last})` : history.version;
  const twin = last
    ? " If that file is for SQLite alone, give PostgreSQL's folder one of the same name."
    : '';
  return new HoldfastError(
    'failed_precondition',
    `SQLite has version ${version}, and this program knows ${steps.length}. Use the newer one.${twin}`,
  );
}
