import { crc32 } from 'node:zlib';
import { addOutcomeCounts, type OutcomeCounts } from '../outcomes.ts';
import type { PassingSeedResult } from '../simulation.ts';
import type { FaultKind } from '../world.ts';
import { explorationWarningsOf } from './exploration.ts';
import type { Exploration } from './finding.ts';

export interface SimulateSummary {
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
  #rollbacks = 0;
  #virtualMs = 0;
  #traceHash = 0;
  #unrepeated: string | undefined;

  add({ seed, virtualMs, faults, outcomes, traceHash, difference, rollout }: PassingSeedResult): void {
    this.#unrepeated ??= difference && `Seed ${seed} did not repeat, so a replay may differ. ${difference}`;
    this.seeds += 1;
    this.#virtualMs += Math.round(virtualMs);
    this.#traceHash = (this.#traceHash + crc32(`${seed} ${traceHash}`)) >>> 0;
    for (const kind of faults) this.#faults[kind] = (this.#faults[kind] ?? 0) + 1;
    addOutcomeCounts(this.#outcomes, outcomes);

    for (const instance of rollout?.instances ?? []) this.#replaced.add(instance);
    for (const warning of rollout?.warnings ?? []) this.notes.add(warning);
    if (rollout?.isRolledBack) this.#rollbacks += 1;
  }

  summary(): SimulateSummary {
    const { exploration } = this;
    const { reached = [], unreached = [] } = exploration ?? {};
    const explored = new Set([...reached, ...unreached.map(({ operation }) => operation)]);
    const warnings = Object.entries(this.#outcomes)
      .filter(([operation, counts]) => counts.ok === undefined && !explored.has(operation))
      .map(([operation, counts]) => `${operation} never succeeded: ${formatCounts(counts)}.`)
      .sort()
      .concat(this.#unrepeated ?? [], [...this.notes]);
    const rollout = { instances: [...this.#replaced].sort(), rollbacks: this.#rollbacks };
    const traceHash = this.#traceHash.toString(16).padStart(8, '0');
    return {
      seeds: this.seeds,
      virtualMs: this.#virtualMs,
      faults: this.#faults,
      outcomes: this.#outcomes,
      warnings: exploration
        ? [...explorationWarningsOf(exploration, this.#outcomes), ...warnings]
        : warnings,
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
