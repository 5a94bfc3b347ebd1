/**
 * Explains a history that Holdfast 0.4.0 or 0.5.0 wrote from a folder. They skipped, cut and ran other files
 * than today's rule does, so the history may have other positions and checksums than the folder.
 */
import { scriptNameOf } from '../file-names.ts';
import type { MigrationHistory } from '../history.ts';
import {
  type FormerMigration,
  type LeftOutFile,
  leftOutStepOf,
  type MigrationFolder,
  type MigrationStep,
  matchesChecksum,
} from '../list.ts';
import type { MigrationPlan } from '../plan.ts';

export const matchEarlierHistory = (
  history: MigrationHistory,
  steps: readonly MigrationStep[],
): MigrationPlan => new HistoryMatcher(history, steps).plan();

const versionOf = ({ origin }: MigrationStep): string | undefined =>
  origin && scriptNameOf(`${origin.name}.sql`).version;

class HistoryMatcher {
  readonly #history: MigrationHistory;
  readonly #steps: readonly MigrationStep[];
  readonly #folders: readonly MigrationFolder[];
  /** The steps that no position of the history has claimed so far, in their order. */
  readonly #remaining: Set<MigrationStep>;
  readonly #claimedFiles = new Set<string | undefined>();
  readonly #warnings: string[] = [];

  constructor(history: MigrationHistory, steps: readonly MigrationStep[]) {
    this.#history = history;
    this.#steps = steps;
    this.#folders = [...new Set(steps.flatMap(({ origin }) => origin?.folder ?? []))];
    this.#remaining = new Set(steps);
  }

  plan(): MigrationPlan {
    const applied: MigrationStep[] = [];
    for (const [index, { checksum }] of this.#history.applied.entries()) {
      const step = this.#claim(checksum, this.#history.names?.[index]);
      // The program is older than the database, or `checkMigrationHistory` names what was edited or moved.
      if (step === undefined) break;

      this.#claimedFiles.add(step.origin?.file);
      applied.push(step);
    }

    const skipped = [...this.#remaining].filter((step) => this.#isSkipped(step));
    for (const step of skipped) {
      const release = step.origin?.earlier?.isSkippedIn040 ? '0.4.0' : '0.5.0';
      this.#remaining.delete(step);
      this.#warnings.push(
        `${step.origin?.file} is not applied to this database, because Holdfast ${release} took such a ` +
          'file for an undo script. If it is one, add the line "-- holdfast: never-run". If the ' +
          'database needs its statements, add them as a new migration.',
      );
    }

    const names = skipped.flatMap(({ origin }) => origin?.name ?? []);
    return {
      steps: [...applied, ...this.#remaining],
      skipped: [...new Set([...(this.#history.skipped ?? []), ...names])],
      warnings: this.#warnings,
    };
  }

  #claim(checksum: string, recordedName: string | null | undefined): MigrationStep | undefined {
    return (
      this.#claimLeftOut(checksum, ({ name }) => name === recordedName) ??
      this.#claimNext(checksum) ??
      this.#claimLeftOut(checksum, ({ earlier }) => earlier.checksumIn050() === checksum) ??
      this.#claimAsReadBy040(checksum)
    );
  }

  #claimLeftOut(checksum: string, wasApplied: (file: LeftOutFile) => boolean): MigrationStep | undefined {
    const found = this.#folders
      .flatMap(({ leftOut }) => leftOut)
      .find((each) => !this.#claimedFiles.has(each.file) && wasApplied(each));
    return found && leftOutStepOf(found, checksum);
  }

  /** Claims the next step, if it has this checksum. Only files that may have been skipped are passed over. */
  #claimNext(checksum: string): MigrationStep | undefined {
    const candidates: MigrationStep[] = [];
    for (const step of this.#remaining) {
      if (!this.#isRecordedAsSkipped(step)) candidates.push(step);
      if (!this.#mayBeSkipped(step)) break;
    }

    // A later file may repeat the statements of a skipped one, and is then the one that ran.
    const matching = candidates.filter(
      (step) => matchesChecksum(step, checksum) || step.origin?.earlier?.checksumIn050() === checksum,
    );
    const step = matching.find((each) => !this.#isSkippedByLastWriter(each)) ?? matching.at(-1);
    if (step === undefined) return undefined;

    this.#remaining.delete(step);
    if (matchesChecksum(step, checksum)) return step;
    return this.#asMisread(step, checksum, 'without some of its statements, which do not run now either');
  }

  #claimAsReadBy040(checksum: string): MigrationStep | undefined {
    const unclaimed = this.#folders
      .flatMap((folder) => folder.formerReading())
      .filter(({ file }) => !this.#claimedFiles.has(file));

    const former = unclaimed.find(
      (each) => each.checksum === checksum || this.#stepOf(each)?.replaces?.includes(checksum),
    );
    if (former === undefined) return undefined;

    const step = this.#stepOf(former);
    if (step === undefined) return this.#claimLeftOut(checksum, ({ file }) => file === former.file);

    // A migration that precedes this one in both readings was inserted or moved by the user.
    const formerlyLater = unclaimed.slice(unclaimed.indexOf(former)).map(({ file }) => file);
    const passed = [...this.#remaining].filter(
      (each) => each.version < step.version && !this.#mayBeSkipped(each),
    );
    if (passed.some(({ origin }) => !formerlyLater.includes(origin?.file ?? ''))) return undefined;

    this.#remaining.delete(step);
    const misreading = matchesChecksum(step, checksum)
      ? 'earlier than its tool does'
      : 'with its down section, or without some of its statements';
    return this.#asMisread(step, checksum, misreading);
  }

  #asMisread(step: MigrationStep, checksum: string, misreading: string): MigrationStep {
    this.#warnings.push(
      `An earlier release of Holdfast applied ${step.origin?.file} ${misreading}. Keep the file, compare ` +
        'the tables with those of a new database, and repair any difference in a new migration.',
    );
    // One warning for the file is enough.
    return { ...step, checksum, origin: step.origin && { ...step.origin, refusal: undefined } };
  }

  #stepOf({ file }: FormerMigration): MigrationStep | undefined {
    return this.#steps.find(({ origin }) => origin?.file === file);
  }

  #isRecordedAsSkipped({ origin }: MigrationStep): boolean {
    return this.#history.skipped?.includes(origin?.name ?? '') === true;
  }

  /** Once the history has all its names, its list of skipped files is complete. */
  #mayBeSkipped(step: MigrationStep): boolean {
    if (this.#isRecordedAsSkipped(step)) return true;

    const { version, names = [] } = this.#history;
    if (names.length >= version) return false;
    return step.origin?.earlier?.isSkippedIn040 === true || this.#isSkippedByLastWriter(step);
  }

  /** Holdfast 0.5.0 was the first to write a list of skipped files. */
  #isSkippedByLastWriter({ origin }: MigrationStep): boolean {
    const isOf040 = this.#history.skipped === undefined;
    return (isOf040 ? origin?.earlier?.isSkippedIn040 : origin?.earlier?.isSkippedIn050) === true;
  }

  #isSkipped(step: MigrationStep): boolean {
    if (!this.#mayBeSkipped(step)) return false;

    const precedesApplied = this.#steps.slice(step.version).some((each) => !this.#remaining.has(each));
    if (precedesApplied || this.#isRecordedAsSkipped(step)) return true;
    if (step.origin?.isMarkedToRun || !this.#isSkippedByLastWriter(step)) return false;

    // That release may have seen the file, unless an earlier one, or one of its version, is still pending.
    const pending = [...this.#remaining].filter(
      (each) => !this.#isSkippedByLastWriter(each) && !this.#isRecordedAsSkipped(each),
    );
    return pending.every((each) => each.version > step.version && versionOf(each) !== versionOf(step));
  }
}
