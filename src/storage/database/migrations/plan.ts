/** Lines a list of migrations up with the history of one database, which is stored by position. */

import { matchEarlierHistory } from './earlier-histories/history-matcher.ts';
import type { MigrationHistory } from './history.ts';
import { leftOutStepOf, type MigrationStep, matchesChecksum } from './list.ts';

export interface MigrationPlan {
  /** The applied migrations at their positions in the history, and then the pending ones. */
  readonly steps: readonly MigrationStep[];
  /** The names of the files that this database never runs. Undefined if no migration is from a folder. */
  readonly skipped: readonly string[] | undefined;
  readonly warnings: readonly string[];
}

export function migrationPlanOf(history: MigrationHistory, steps: readonly MigrationStep[]): MigrationPlan {
  const firstFile = steps.findIndex(({ origin }) => origin?.folder !== undefined);
  if (firstFile < 0) return { steps, skipped: undefined, warnings: [] };

  // Every release that reads folders records a checksum for each position.
  const hasAppliedFiles = history.version > firstFile && history.applied.length === history.version;
  if (!hasAppliedFiles) return { steps, skipped: [], warnings: [] };

  const plan = matchByNames(history, steps) ?? matchEarlierHistory(history, steps);
  const doubts = plan.steps
    .slice(0, history.version)
    .filter(({ origin }) => origin?.refusal !== undefined)
    .map(({ origin }) => `${origin?.file} was applied to this database, but ${origin?.refusal}.`);

  return {
    steps: plan.steps.map((step, index) => ({ ...step, version: index + 1 })),
    skipped: plan.skipped,
    warnings: [...plan.warnings, ...doubts],
  };
}

/** Returns undefined if the history has traces of an earlier release, or does not fit the list. */
function matchByNames(
  history: MigrationHistory,
  steps: readonly MigrationStep[],
): MigrationPlan | undefined {
  const { version, applied, names = [], skipped = [] } = history;
  if (names.length < version || skipped.length > 0) return undefined;

  const folders = new Set(steps.flatMap(({ origin }) => origin?.folder ?? []));
  const leftOut = [...folders].flatMap((folder) => folder.leftOut);
  const planned = [...steps];

  for (const [index, { checksum }] of applied.entries()) {
    const retired = leftOut.find(({ name }) => name === names[index]);
    if (retired !== undefined) planned.splice(index, 0, leftOutStepOf(retired, checksum));

    const step = planned[index];
    if (step !== undefined && !matchesChecksum(step, checksum)) return undefined;
  }
  return { steps: planned, skipped, warnings: [] };
}
