import { crc32 } from 'node:zlib';
import type { Exploration, UntestedPart } from '../findings/finding.ts';
import { addOutcomeCounts, type OutcomeCounts } from '../primitives/outcomes.ts';
import type { PassingSeedResult } from '../seeds/result.ts';
import type { FaultKind } from '../world/world.ts';
import { explorationWarningsOf, failingFindingsOf } from './exploration.ts';
import { describeUntested } from './untested.ts';

export interface SimulateSummary {
  /** A run is `incomplete` if it found no failure, but `untested` is not empty. */
  readonly result: 'passed' | 'failed' | 'incomplete';
  /** What the run was to test and did not. Each part also has one of the last `warnings`. */
  readonly untested: readonly UntestedPart[];
  readonly seeds: number;
  readonly virtualMs: number;
  /** How many faults of each kind were injected. */
  readonly faults: Readonly<Partial<Record<FaultKind, number>>>;
  /** How often each operation of the workload ended in `ok`, in a declared failure, or in an error code. */
  readonly outcomes: OutcomeCounts;
  /**
   * A warning for each operation that was called and never succeeded, plus any other warnings about the
   * simulation.
   */
  readonly warnings: readonly string[];
  /** A hash of all messages, commits and faults, which is the same for the same seeds. */
  readonly traceHash: string;
  /** Absent if the scenario was not explored. */
  readonly exploration?: Exploration | undefined;
  /**
   * Set when `--from` simulates a rollout from an older release: the instances that are replaced, and how
   * many seeds rolled them back.
   */
  readonly rollout?: { readonly instances: readonly string[]; readonly rollbacks: number } | undefined;
}

/** Aggregates the results of the seeds, which may arrive in any order. */
export class SeedResultTally {
  seeds = 0;
  exploration: Exploration | undefined;
  readonly #faults: Partial<Record<FaultKind, number>> = {};
  readonly #outcomes: OutcomeCounts = {};
  /** Warnings about the simulation as a whole. */
  readonly notes = new Set<string>();
  readonly #replaced = new Set<string>();
  readonly #leftOut = new Map<string, UntestedPart>();
  #rollbacks = 0;
  #virtualMs = 0;
  #traceHash = 0;
  #unrepeated: string | undefined;

  add(result: PassingSeedResult): void {
    const { seed, virtualMs, faults, outcomes, traceHash, difference, rollout } = result;
    this.#unrepeated ??= difference && `Seed ${seed} did not repeat, so a replay may differ. ${difference}`;
    this.seeds += 1;
    this.#virtualMs += Math.round(virtualMs);
    this.#traceHash = (this.#traceHash + crc32(`${seed} ${traceHash}`)) >>> 0;
    for (const kind of faults) this.#faults[kind] = (this.#faults[kind] ?? 0) + 1;
    addOutcomeCounts(this.#outcomes, outcomes);

    for (const part of result.untested) this.#leftOut.set(part.subject, part);
    for (const warning of result.warnings) this.notes.add(warning);
    for (const instance of rollout?.instances ?? []) this.#replaced.add(instance);
    for (const warning of rollout?.warnings ?? []) this.notes.add(warning);
    if (rollout?.isRolledBack) this.#rollbacks += 1;
  }

  /** Makes the run incomplete. An exploration that was interrupted has already said so. */
  noteInterruption(): void {
    if (this.exploration?.stopReason === 'time') return;

    const subject = 'the run';
    this.#leftOut.set(subject, { subject, cause: 'The run was interrupted.', remedy: 'Run it again.' });
  }

  /** Makes the run incomplete if its budget did not suffice for one seed. */
  noteTimeout(): void {
    if (this.seeds > 0 || this.exploration?.stopReason === 'time') return;

    const subject = 'the run';
    const cause = 'The time ran out before a seed had ended.';
    this.#leftOut.set(subject, { subject, cause, remedy: 'Raise --budget.' });
  }

  summary(): SimulateSummary {
    const { exploration } = this;
    const { reached = [], unreached = [] } = exploration ?? {};
    const explored = new Set([...reached, ...unreached.map(({ operation }) => operation)]);
    const neverSucceeded = Object.entries(this.#outcomes)
      .filter(([operation, counts]) => counts.ok === undefined && !explored.has(operation))
      .filter(([operation]) => !this.#leftOut.has(operation))
      .sort(([a], [b]) => a.localeCompare(b))
      .map(([subject, counts]) => ({
        subject,
        cause: `${subject} never succeeded: ${formatCounts(counts)}.`,
        remedy: 'Let the workload make a call of it that succeeds.',
      }));

    const leftOut = [...this.#leftOut.values()].filter(
      (part) => !exploration?.untested.some(({ subject }) => subject === part.subject),
    );
    const untested = [...(exploration?.untested ?? []), ...leftOut, ...neverSucceeded];
    const warnings = [
      ...(this.#unrepeated ? [this.#unrepeated] : []),
      ...[...this.notes].filter((note) => !exploration?.notes.includes(note)),
      ...(exploration ? explorationWarningsOf(exploration, this.#outcomes) : []),
      ...leftOut.map(describeUntested),
      ...neverSucceeded.map(({ cause }) => cause),
    ];
    const withoutFailure = untested.length > 0 ? 'incomplete' : 'passed';

    const rollout = { instances: [...this.#replaced].sort(), rollbacks: this.#rollbacks };
    const traceHash = this.#traceHash.toString(16).padStart(8, '0');
    return {
      result: failingFindingsOf(exploration).length > 0 ? 'failed' : withoutFailure,
      untested,
      seeds: this.seeds,
      virtualMs: this.#virtualMs,
      faults: this.#faults,
      outcomes: this.#outcomes,
      warnings,
      traceHash,
      ...(exploration && { exploration }),
      ...(this.#replaced.size > 0 && { rollout }),
    };
  }
}

/** Formats counts, the largest first: `ok 1,204, declined 12`. */
export function formatCounts(counts: Readonly<Record<string, number | undefined>>): string {
  const entries = Object.entries(counts).sort(([a, x = 0], [b, y = 0]) => y - x || a.localeCompare(b));
  return entries.map(([name, count = 0]) => `${name} ${count.toLocaleString('en')}`).join(', ');
}

/** The last lines of an incomplete run. */
export function describeIncompleteRun({ untested, warnings }: SimulateSummary): string[] {
  const parts = untested.length === 1 ? '1 part was' : `${untested.length} parts were`;
  return [
    `Incomplete: no failure was found, but ${parts} not tested.`,
    ...warnings.slice(-untested.length).map((warning) => `Warning: ${warning}`),
  ];
}
