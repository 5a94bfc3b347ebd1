import { must } from '../../../foundation/std/index.ts';
import { limits } from '../limits.ts';
import type { CausalRecordId } from './record.ts';
import { advanceVersionVector, type VersionVector, versionVectorEntryOf } from './vector.ts';

/**
 * One entry in the history of progress reports: how many of an origin's records an incarnation had applied.
 * Later entries cover more records.
 */
interface Step {
  /**
   * The sequence number of the progress report, the record in which a replica announces what it has applied.
   */
  readonly at: number;
  /** The highest sequence number of the tracked origin's records that the reporting replica had applied. */
  readonly covers: number;
}

/** What one incarnation has reported of one origin's records. */
export interface ProgressHistory {
  readonly claimer: string;
  readonly origin: string;
  readonly steps: readonly Step[];
}

/**
 * Tracks what each replica has applied, from its start records and its claims (progress reports). These are
 * ordinary records, so a replica that has applied a claim has also applied everything that its sender had. A
 * record may therefore be collected once an applied claim of every member covers it. Stability takes two
 * rounds. `#known` is what every member has claimed. A member whose disk is restored from an old copy forgets
 * its claims, and peers of 0.8.0 must be able to detect that, so `stable` counts only the claims that are
 * themselves within `#known`. The claim history of an ended incarnation is dropped, or it would grow with the
 * square of the number of starts. Invariants: a claimer's steps for an origin increase in both numbers;
 * `stable` never decreases.
 */
export class ReplicaProgressTracker {
  readonly #steps = new Map<string, Map<string, Step[]>>();
  /** The sequence number of each incarnation's latest progress report. */
  readonly #latest = new Map<string, number>();
  readonly #stable = new Map<string, number>();

  /** The records that every member knows every member to have applied. */
  get stable(): VersionVector {
    return this.#stable;
  }

  /** Adds a progress report, in which its origin announces that it has applied the records up to `covers`. */
  add({ origin, sequence }: CausalRecordId, covers: readonly CausalRecordId[]): void {
    advanceVersionVector(this.#latest, origin, sequence);
    let steps = this.#steps.get(origin);
    if (steps === undefined) {
      steps = new Map();
      this.#steps.set(origin, steps);
    }
    for (const dot of covers) {
      const list = steps.get(dot.origin) ?? [];
      const last = list.at(-1);
      if (last !== undefined && (last.covers >= dot.sequence || last.at >= sequence)) continue;
      list.push({ at: sequence, covers: dot.sequence });
      // Drops the second-oldest progress report. The oldest is kept, so that very old causal tokens can still
      // be compacted.
      if (list.length > limits.claimStepsMax) list.splice(1, 1);
      steps.set(dot.origin, list);
    }
  }

  /**
   * Returns the highest sequence of `origin` that `claimer` is known to have applied when it wrote its record
   * `at`.
   */
  covered(claimer: string, at: number, origin: string): number {
    if (claimer === origin) return at;
    const list = this.#steps.get(claimer)?.get(origin);
    if (list === undefined) return 0;
    for (let index = list.length - 1; index >= 0; index--) {
      const step = list[index] as Step;
      if (step.at <= at) return step.covers;
    }
    return 0;
  }

  /**
   * Returns the sequence of the first record, up to `atMost`, in which `claimer` reported this record as
   * applied. That report is causally after the record.
   */
  claimOf(claimer: string, { origin, sequence }: CausalRecordId, atMost: number): number | undefined {
    const step = this.#steps
      .get(claimer)
      ?.get(origin)
      ?.find(({ covers }) => covers >= sequence);
    return step !== undefined && step.at <= atMost ? step.at : undefined;
  }

  /**
   * Drops the progress report history of incarnations that have ended, and keeps only the sequence number of
   * their latest report.
   */
  forget(isOver: (claimer: string) => boolean): void {
    for (const claimer of this.#steps.keys()) if (isOver(claimer)) this.#steps.delete(claimer);
  }

  /**
   * Whether the vector includes every record that `claimer` has reported. A claim can be applied without
   * them, because nothing waits for the records of an abandoned incarnation.
   */
  isWithin(claimer: string, vector: VersionVector): boolean {
    for (const [origin, steps] of this.#steps.get(claimer) ?? []) {
      if ((steps.at(-1)?.covers ?? 0) > versionVectorEntryOf(vector, origin)) return false;
    }
    return true;
  }

  latest(claimer: string): number {
    return versionVectorEntryOf(this.#latest, claimer);
  }

  /**
   * Recomputes which records every member knows all members to have. `members` are their current
   * incarnations.
   */
  settle(members: readonly string[]): boolean {
    let hasRisen = false;
    if (members.length === 0) return hasRisen;
    const known = new Map<string, number>();
    for (const member of members) known.set(member, this.#knownOf(member, members));
    for (const origin of this.#originsOf(must(members[0], 'a member'))) {
      let least = Number.MAX_SAFE_INTEGER;
      for (const member of members) {
        const at = Math.min(this.latest(member), versionVectorEntryOf(known, member));
        least = Math.min(least, this.covered(member, at, origin));
        if (least === 0) break;
      }
      if (least <= versionVectorEntryOf(this.#stable, origin)) continue;
      this.#stable.set(origin, least);
      hasRisen = true;
    }
    return hasRisen;
  }

  /** Returns the highest sequence of a member's own records that every member has reported as applied. */
  #knownOf(origin: string, members: readonly string[]): number {
    let least = Number.MAX_SAFE_INTEGER;
    for (const member of members) {
      least = Math.min(least, this.covered(member, this.latest(member), origin));
    }
    return least;
  }

  #originsOf(claimer: string): Set<string> {
    return new Set([claimer, ...(this.#steps.get(claimer)?.keys() ?? [])]);
  }

  /** Yields all progress reports for serialization. `restore` reads them back. */
  *entries(): Generator<ProgressHistory> {
    for (const [claimer, origins] of this.#steps) {
      for (const [origin, steps] of origins) yield { claimer, origin, steps };
    }
  }

  get latestClaims(): VersionVector {
    return this.#latest;
  }

  restore(stable: VersionVector, latest: VersionVector = new Map()): void {
    for (const [origin, sequence] of stable) advanceVersionVector(this.#stable, origin, sequence);
    for (const [claimer, sequence] of latest) advanceVersionVector(this.#latest, claimer, sequence);
  }
}
