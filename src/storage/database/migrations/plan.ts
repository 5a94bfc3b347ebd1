/**
 * Lines a list of migrations up with the history of one database. A history is stored by position, and one
 * that Holdfast 0.4.0 wrote from a folder may have other positions than the folder has today.
 */
import type { MigrationHistory } from './history.ts';
import { type FormerMigration, type MigrationStep, matchesChecksum } from './list.ts';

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

  // Holdfast 0.4.0 recorded a checksum for every position.
  const mayBeMisread = history.version > firstFile && history.applied.length === history.version;
  return mayBeMisread ? new HistoryMatcher(history, steps).plan() : { steps, skipped: [], warnings: [] };
}

const mayBeSkipped = ({ origin }: MigrationStep): boolean => origin?.wasFormerlySkipped === true;

class HistoryMatcher {
  readonly #history: MigrationHistory;
  readonly #steps: readonly MigrationStep[];
  /** The steps that no position of the history has claimed so far, in their order. */
  readonly #remaining: Set<MigrationStep>;
  readonly #claimedFiles = new Set<string | undefined>();
  readonly #warnings: string[] = [];

  constructor(history: MigrationHistory, steps: readonly MigrationStep[]) {
    this.#history = history;
    this.#steps = steps;
    this.#remaining = new Set(steps);
  }

  plan(): MigrationPlan {
    const applied: MigrationStep[] = [];
    for (const { checksum } of this.#history.applied) {
      const step = this.#claimNext(checksum) ?? this.#claimMisread(checksum);
      // The program is older than the database, or `checkMigrationHistory` names what was edited or moved.
      if (step === undefined) break;
      applied.push(step);
    }

    const skipped = [...this.#remaining].filter((step) => this.#isSkipped(step));
    for (const step of skipped) {
      this.#remaining.delete(step);
      this.#warnings.push(
        `${step.origin?.file} is not applied to this database, because Holdfast 0.4.0 took such a name ` +
          'for an undo script. If the database needs its statements, add them as a new migration.',
      );
    }

    return {
      steps: [...applied, ...this.#remaining].map((step, index) => ({ ...step, version: index + 1 })),
      skipped: skipped.flatMap(({ origin }) => origin?.name ?? []),
      warnings: this.#warnings,
    };
  }

  /** Claims the next step, if it has this checksum. Only files that may have been skipped are passed over. */
  #claimNext(checksum: string): MigrationStep | undefined {
    const candidates: MigrationStep[] = [];
    for (const step of this.#remaining) {
      candidates.push(step);
      if (!mayBeSkipped(step)) break;
    }

    // A later file may repeat the statements of a skipped one, and is then the one that ran.
    const { skipped } = this.#history;
    const matching = candidates.filter((step) => matchesChecksum(step, checksum));
    const step = skipped ? matching.find((each) => !this.#isRecordedAsSkipped(each)) : matching.at(-1);
    if (step === undefined) return undefined;

    const { file, refusal } = step.origin ?? {};
    if (refusal !== undefined) this.#warnings.push(`${file} was applied, but ${refusal}.`);

    this.#remaining.delete(step);
    this.#claimedFiles.add(file);
    return step;
  }

  #claimMisread(checksum: string): MigrationStep | undefined {
    const folders = new Set(this.#steps.flatMap(({ origin }) => origin?.folder ?? []));
    const unclaimed = [...folders]
      .flatMap((folder) => folder.formerReading())
      .filter(({ file }) => !this.#claimedFiles.has(file));

    const former = unclaimed.find(
      (each) => each.checksum === checksum || this.#stepOf(each)?.replaces?.includes(checksum),
    );
    if (former === undefined) return undefined;

    const step = this.#stepOf(former);
    if (step !== undefined) {
      // A migration that precedes this one in both readings was inserted or moved by the user.
      const formerlyLater = unclaimed.slice(unclaimed.indexOf(former)).map(({ file }) => file);
      const passed = [...this.#remaining].filter(
        (each) => each.version < step.version && !mayBeSkipped(each),
      );
      if (passed.some(({ origin }) => !formerlyLater.includes(origin?.file ?? ''))) return undefined;
      this.#remaining.delete(step);
    }

    this.#claimedFiles.add(former.file);
    this.#warnings.push(
      `Holdfast 0.4.0 applied ${former.file} ${misreadingOf(step, checksum)}. Keep the file, compare the ` +
        'tables with those of a new database, and repair any difference in a new migration.',
    );
    return { up: [], version: 0, ...step, checksum };
  }

  #stepOf({ file }: FormerMigration): MigrationStep | undefined {
    return this.#steps.find(({ origin }) => origin?.file === file);
  }

  #isRecordedAsSkipped({ origin }: MigrationStep): boolean {
    return this.#history.skipped?.includes(origin?.name ?? '') === true;
  }

  #isSkipped(step: MigrationStep): boolean {
    if (!mayBeSkipped(step)) return false;

    const precedesApplied = this.#steps.slice(step.version).some((each) => !this.#remaining.has(each));
    if (precedesApplied) return true;
    if (this.#history.skipped !== undefined) return this.#isRecordedAsSkipped(step);

    // Holdfast 0.4.0 may have seen the file, unless it follows one that is still pending.
    return [...this.#remaining].every((each) => each.version > step.version || mayBeSkipped(each));
  }
}

function misreadingOf(step: MigrationStep | undefined, checksum: string): string {
  if (step === undefined) return 'as a migration, although it undoes one';
  if (matchesChecksum(step, checksum)) return 'earlier than its tool does';
  return 'with its down section, or without some of its statements';
}
