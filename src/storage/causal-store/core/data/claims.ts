import { must } from '../../../../foundation/std/index.ts';
import { limits } from '../../limits.ts';
import type { RecordId } from './record.ts';
import { advanceVersionVector, type VersionVector, versionVectorEntryOf } from './vector.ts';

/** One claim about one origin. Later steps cover more records. */
interface Step {
  /** The sequence of the claim itself. */
  readonly at: number;
  /** The highest sequence of the origin's records that the claimer had applied. */
  readonly covers: number;
}

/** What the incarnation `claimer` has claimed of the records of the incarnation `origin`. */
export interface ClaimHistory {
  readonly claimer: string;
  readonly origin: string;
  readonly steps: readonly Step[];
}

/**
 * What each incarnation has said that it has applied, in its opening and its claims. These are ordinary
 * records, so a replica that has applied a claim has also applied everything that the claimer had.
 *
 * A record is stable after two rounds: every member has claimed it, and every member has claimed those
 * claims. Replicas of 0.10.0 wait for both rounds, so the second is part of the protocol.
 *
 * Invariants: a claimer's steps for an origin increase in both numbers; `stable` never decreases.
 */
export class Claims {
  readonly #steps = new Map<string, Map<string, Step[]>>();
  /** The sequence number of each incarnation's latest claim. */
  readonly #latest = new Map<string, number>();
  readonly #stable = new Map<string, number>();

  /** The records that every member knows every member to have applied. */
  get stable(): VersionVector {
    return this.#stable;
  }

  /** Adds the claim with this id, which says that its origin has applied the records up to `covers`. */
  add({ origin, sequence }: RecordId, covers: readonly RecordId[]): void {
    advanceVersionVector(this.#latest, origin, sequence);
    let steps = this.#steps.get(origin);
    if (steps === undefined) {
      steps = new Map();
      this.#steps.set(origin, steps);
    }
    for (const id of covers) {
      const list = steps.get(id.origin) ?? [];
      const last = list.at(-1);
      if (last !== undefined && (last.covers >= id.sequence || last.at >= sequence)) continue;
      list.push({ at: sequence, covers: id.sequence });
      // The oldest step is kept, so that very old tokens can still be compacted.
      if (list.length > limits.claimStepsMax) list.splice(1, 1);
      steps.set(id.origin, list);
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
   * Returns the sequence of the first record, up to `atMost`, in which `claimer` claimed this record.
   * That claim is causally after the record.
   */
  claimOf(claimer: string, { origin, sequence }: RecordId, atMost: number): number | undefined {
    const step = this.#steps
      .get(claimer)
      ?.get(origin)
      ?.find(({ covers }) => covers >= sequence);
    return step !== undefined && step.at <= atMost ? step.at : undefined;
  }

  /**
   * Drops the history of incarnations that have ended, which would grow with the square of the number of
   * starts. Only the sequence of their latest claim is kept.
   */
  forget(isOver: (claimer: string) => boolean): void {
    for (const claimer of this.#steps.keys()) if (isOver(claimer)) this.#steps.delete(claimer);
  }

  /**
   * Whether the vector includes every record that `claimer` has claimed. A claim can be applied without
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
   * Recomputes `stable`, and returns whether it has risen. `members` are the members' current incarnations.
   */
  advanceStable(members: readonly string[]): boolean {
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

  /** Returns the highest sequence of a member's own records that every member has claimed. */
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

  /** Yields all claims for serialization. `restore` reads them back. */
  *entries(): Generator<ClaimHistory> {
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
