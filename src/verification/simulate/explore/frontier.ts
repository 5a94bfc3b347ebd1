import type { Step } from '../calls/call.ts';
import type { Candidate } from './candidate.ts';

/** A call that no walk has taken, with the calls that make it possible. */
export interface Branch {
  /** The index of the walk that passed it. */
  readonly walk: number;
  readonly history: readonly Step[];
  readonly candidate: Candidate;
}

const featuresOf = ({ behaviour, labels }: Candidate): string[] => [
  behaviour,
  ...labels.map((label) => `${behaviour} ${label}`),
];

/**
 * Remembers the new kinds of steps that walks have passed by, so that later walks begin with them, as a
 * coverage-guided fuzzer does. A deep state then needs luck for one step at a time, not for all at once.
 */
export class Frontier {
  readonly #taken = new Set<string>();
  readonly #branches = new Map<string, Branch>();

  /** Whether no step so far had the call's behaviour together with each of its labels. */
  isNew(candidate: Candidate): boolean {
    return featuresOf(candidate).some((feature) => !this.#taken.has(feature));
  }

  /** Keeps the shortest way to each new feature. */
  offer(branch: Branch): void {
    for (const feature of featuresOf(branch.candidate)) {
      const knownLength = this.#branches.get(feature)?.history.length ?? Infinity;
      if (!this.#taken.has(feature) && branch.history.length < knownLength)
        this.#branches.set(feature, branch);
    }
  }

  take(candidate: Candidate): void {
    for (const feature of featuresOf(candidate)) {
      this.#taken.add(feature);
      this.#branches.delete(feature);
    }
  }

  /** The branch that has waited longest. */
  get next(): Branch | undefined {
    return this.#branches.values().next().value;
  }
}
