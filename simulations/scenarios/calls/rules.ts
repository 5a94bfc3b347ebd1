/** The invariants of calls, by the name that a failing run reports. */
export const callInvariants = {
  budget: 'retries stay within the budget, those of what was never sent aside',
  repeats: 'nothing is sent again that must not be, nor too often, nor twice to one instance',
  probe: 'one probe at a time an instance, when it is due, and always settled',
  ejection: 'at most half are ejected, never the last reachable one, and those get nothing but probes',
  places: 'the count of calls in flight is correct, and within its limit',
  ending: 'every call ends once, by its deadline, and a successful response reaches its caller',
  epoch: 'outcomes of an earlier epoch or incarnation change nothing',
  starvation: 'every instance that takes calls gets some',
  poison: 'requests that fail everywhere eject no instance, except by chance',
  attraction: 'an instance that fails fast attracts little once that is known',
  queue: 'those who wait leave in order and in time, and are no more than the bound',
  recovery: 'when faults end calls succeed, and every instance is back',
} as const;

export type CallInvariantName = keyof typeof callInvariants;

/** Collects invariant violations. Only the first violation is reported. */
export class InvariantViolations {
  problem: string | undefined;
  readonly #only: CallInvariantName | undefined;

  /** With `only`, other rules are ignored, so that a planted bug proves that this rule detects it. */
  constructor(only: CallInvariantName | undefined) {
    this.#only = only;
  }

  broken(rule: CallInvariantName, what: string): void {
    if (this.#only === undefined || this.#only === rule) this.problem ??= `${rule}: ${what}`;
  }
}
