import { crc32 } from 'node:zlib';
import { addCounts, type OutcomeCounts } from './outcomes.ts';
import type { SeedResult } from './simulation.ts';
import type { FaultKind } from './world.ts';

export interface SimulateSummary {
  readonly seeds: number;
  readonly virtualMs: number;
  /** How many faults of each kind were injected. */
  readonly faults: Readonly<Partial<Record<FaultKind, number>>>;
  /** How often each operation of the workload ended in `ok`, in a declared failure, or in an error code. */
  readonly outcomes: OutcomeCounts;
  /** Names each operation that was called and never succeeded. */
  readonly warnings: readonly string[];
  /** The same seeds give the same hash of all messages, commits and faults. */
  readonly traceHash: string;
}

/** Adds up seeds, in any order. */
export class Tally {
  seeds = 0;
  readonly #faults: Partial<Record<FaultKind, number>> = {};
  readonly #outcomes: OutcomeCounts = {};
  #virtualMs = 0;
  #traceHash = 0;

  add({ seed, virtualMs, faults, outcomes, traceHash }: SeedResult): void {
    this.seeds += 1;
    this.#virtualMs += Math.round(virtualMs);
    this.#traceHash = (this.#traceHash + crc32(`${seed} ${traceHash}`)) >>> 0;
    for (const kind of faults) this.#faults[kind] = (this.#faults[kind] ?? 0) + 1;
    addCounts(this.#outcomes, outcomes);
  }

  summary(): SimulateSummary {
    const warnings = Object.entries(this.#outcomes)
      .filter(([, counts]) => counts.ok === undefined)
      .map(([operation, counts]) => `${operation} never succeeded: ${listOf(counts)}.`)
      .sort();
    const traceHash = this.#traceHash.toString(16).padStart(8, '0');
    return {
      seeds: this.seeds,
      virtualMs: this.#virtualMs,
      faults: this.#faults,
      outcomes: this.#outcomes,
      warnings,
      traceHash,
    };
  }
}

/** `ok 1,204, declined 12`, the largest first. */
export function listOf(counts: Readonly<Record<string, number | undefined>>): string {
  const entries = Object.entries(counts).sort(([a, x = 0], [b, y = 0]) => y - x || a.localeCompare(b));
  return entries.map(([name, count = 0]) => `${name} ${count.toLocaleString('en')}`).join(', ');
}
