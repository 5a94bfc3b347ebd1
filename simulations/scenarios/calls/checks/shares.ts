import type { InvariantViolations } from '../rules.ts';
import {
  endpointInstanceId,
  type ObservedUpstreamEndpoint,
  type UpstreamInvariantCheck,
  type UpstreamTransition,
} from '../watch.ts';

/** The minimum number of attempts for an instance's share of the traffic to be statistically significant. */
const sharedMin = 60;

/** The maximum share of attempts for an instance known to fail: a tenth, plus a margin for chance. */
const shareMax = 0.1;
const strayMax = 3;

/** Rule `attraction`: limits the traffic to an instance that fails fast, until it is ejected. */
export class FastFailureTrafficCheck implements UpstreamInvariantCheck {
  readonly #violations: InvariantViolations;
  readonly #failing: string;
  #isKnown = false;
  #isOver = false;
  #sent = 0;
  #attracted = 0;

  constructor(violations: InvariantViolations, failing: string) {
    this.#violations = violations;
    this.#failing = failing;
  }

  stepped({ effects, ended }: UpstreamTransition): void {
    if (this.#isOver) return;
    for (const effect of effects) {
      if (effect.type === 'report' && effect.report.type === 'ejected') this.end();
      if (effect.type === 'send' && this.#isKnown) this.#count(effect.attempt.endpoint);
    }
    for (const { attempt, outcome } of ended) {
      const isGood = outcome?.type === 'answered' && outcome.verdict === 'ok';
      if (!isGood && outcome !== undefined && endpointInstanceId(attempt.endpoint) === this.#failing)
        this.#isKnown = true;
    }
  }

  /** Stops counting, because later attempts no longer concern this failure. */
  end(): void {
    this.#isOver = true;
    if (this.#sent < sharedMin || this.#attracted <= shareMax * this.#sent + strayMax) return;
    const share = `${this.#attracted} of ${this.#sent} attempts`;
    this.#violations.broken('attraction', `${this.#failing}, known to fail fast, attracts ${share}`);
  }

  #count(endpoint: ObservedUpstreamEndpoint): void {
    this.#sent += 1;
    if (endpointInstanceId(endpoint) === this.#failing) this.#attracted += 1;
  }
}

/** Rule `poison`, for runs whose only fault is requests that fail everywhere. */
export class PoisonRequestCheck implements UpstreamInvariantCheck {
  readonly #violations: InvariantViolations;

  constructor(violations: InvariantViolations) {
    this.#violations = violations;
  }

  stepped({ effects, before }: UpstreamTransition): void {
    for (const effect of effects) {
      if (effect.type !== 'report' || effect.report.type !== 'ejected') continue;
      const { instance, why } = effect.report;
      // A probe that fails because its request fails on every instance does not count as a new ejection.
      const isNew = [...before].some(
        ([each, { state }]) => endpointInstanceId(each) === instance && state === 'closed',
      );
      if (isNew) this.#violations.broken('poison', `${instance} is ejected: ${why}`);
    }
  }
}

/** Rule `starvation`: every instance gets a call after all faults are healed. */
export class StarvationCheck implements UpstreamInvariantCheck {
  readonly #served = new Set<ObservedUpstreamEndpoint>();

  stepped({ effects }: UpstreamTransition): void {
    for (const effect of effects) if (effect.type === 'send') this.#served.add(effect.attempt.endpoint);
  }

  /** Starts tracking, once all faults are healed. */
  begin(): void {
    this.#served.clear();
  }

  /** Returns the endpoints that have received no call since `begin`. */
  starving(endpoints: readonly ObservedUpstreamEndpoint[]): readonly ObservedUpstreamEndpoint[] {
    return endpoints.filter((endpoint) => !this.#served.has(endpoint));
  }
}
