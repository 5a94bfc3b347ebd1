import type { Discovery } from 'holdfast/calls';
import type { Host } from 'holdfast/host';
import type { Prng } from 'holdfast/std';
import type { CallOptions, UpstreamDriver } from '../../../src/network/calls/index.ts';
import { CircuitBreakerCheck } from './checks/breakers.ts';
import { CallCompletionCheck } from './checks/endings.ts';
import { StaleAttemptCheck } from './checks/epochs.ts';
import { InFlightCountCheck } from './checks/places.ts';
import { CallQueueCheck } from './checks/queue.ts';
import { RetryRulesCheck } from './checks/repeats.ts';
import { FastFailureTrafficCheck, PoisonRequestCheck, StarvationCheck } from './checks/shares.ts';
import { type SimulatedInstanceDiscovery, simulatedUpstreamName } from './directory.ts';
import { SimulatedCall, type SimulatedCallContext, type SimulatedRequest } from './exchange.ts';
import { type CallsScenarioParameters, pickRandomItem } from './plan.ts';
import type { CallInvariantName, InvariantViolations } from './rules.ts';
import { attachInvariantChecks, endpointInstanceId, type UpstreamInvariantCheck } from './watch.ts';

const keys = ['k1', 'k2', 'k3', 'k4', 'k5', 'k6', 'k7', 'k8'];

/** The interval between calls after all faults are healed. */
const calmGapMs = 250;

/**
 * One incarnation of the calling program. It makes calls at random times, and invariants are checked after
 * every step of its client state machine.
 */
export class SimulatedCaller implements SimulatedCallContext {
  readonly host: Host;
  readonly violations: InvariantViolations;
  readonly pending = new Set<SimulatedCall>();
  open = 0;
  succeeded = 0;
  /** When the caller was last paused, on its own clock. */
  pausedAtMs = Number.NEGATIVE_INFINITY;
  readonly #plan: CallsScenarioParameters;
  readonly #prng: Prng;
  readonly #upstream: UpstreamDriver;
  readonly #places: InFlightCountCheck;
  readonly #queue: CallQueueCheck;
  readonly #starvation = new StarvationCheck();
  readonly #attraction: FastFailureTrafficCheck;
  readonly #nextNumber: () => number;
  #isHealed = false;

  constructor(options: {
    readonly host: Host;
    readonly plan: CallsScenarioParameters;
    readonly prng: Prng;
    readonly violations: InvariantViolations;
    readonly directory: SimulatedInstanceDiscovery;
    readonly Driver: typeof UpstreamDriver;
    readonly nextNumber: () => number;
  }) {
    const { host, plan, prng, violations, directory, Driver } = options;
    this.host = host;
    this.violations = violations;
    this.#plan = plan;
    this.#prng = prng;
    this.#nextNumber = options.nextNumber;
    const { policy, zone } = plan;
    this.#upstream = new Driver({
      service: simulatedUpstreamName,
      host,
      discovery: arriving(directory, host),
      policy,
      zone,
    });
    this.#places = new InFlightCountCheck(violations, plan.inFlightMax);
    this.#queue = new CallQueueCheck(violations, plan.queueLengthMax, () => this.pausedAtMs);
    this.#attraction = new FastFailureTrafficCheck(violations, plan.names[0] ?? '');
    attachInvariantChecks(this.#upstream.core, this.#checks());
    this.#next();
  }

  #checks(): readonly UpstreamInvariantCheck[] {
    const { violations } = this;
    const { regime } = this.#plan;
    return [
      this.#places,
      this.#queue,
      this.#starvation,
      new RetryRulesCheck(violations),
      new CircuitBreakerCheck(violations),
      new StaleAttemptCheck(violations),
      new CallCompletionCheck(violations, () => this.pausedAtMs),
      ...(regime === 'poison' ? [new PoisonRequestCheck(violations)] : []),
      ...(regime === 'fast-failing' ? [this.#attraction] : []),
    ];
  }

  /** Checks the caller's invariants. Call it after every simulation event. */
  look(isPaused: boolean): void {
    const nowMs = this.host.clock.nowMs();
    if (isPaused) {
      this.pausedAtMs = nowMs;
      for (const call of this.pending) call.paused = true;
      return;
    }
    if (this.open !== this.#places.total) {
      this.violations.broken(
        'places',
        `${this.open} attempts are open, ${this.#places.total} are in flight`,
      );
    }
    this.#queue.look(nowMs);
    for (const { deadlineMs, paused, request } of this.pending) {
      if (paused || nowMs <= deadlineMs + 1) continue;
      this.violations.broken('ending', `call ${request.number} goes on after its deadline`);
    }
  }

  /** Called when all faults are healed. */
  allIsWell(): void {
    this.#isHealed = true;
    this.#attraction.end();
    this.#starvation.begin();
    this.succeeded = 0;
  }

  /** Returns the rule that is not yet satisfied after all faults are healed. */
  lacking(): readonly [CallInvariantName, string] | undefined {
    if (this.succeeded === 0) return ['recovery', 'no call has succeeded since all is well'];
    const { fleet, queued } = this.#upstream.core;
    const ejected = fleet.eligible.find(({ isEjected }) => isEjected);
    if (ejected !== undefined) return ['recovery', `${endpointInstanceId(ejected)} is still ejected`];
    const [starving] = this.#starvation.starving(fleet.preferred);
    if (starving !== undefined) return ['starvation', `${endpointInstanceId(starving)} gets no calls`];
    if (queued + this.#queue.length > 0) return ['recovery', 'a call waits in the queue'];
    const isBusy = fleet.eligible.some(({ inFlight, streams }) => inFlight + streams > 0);
    return isBusy || this.open > 0 ? ['recovery', 'something is always in flight'] : undefined;
  }

  #next(): void {
    const { burstMax, gapMsMax } = this.#plan;
    const gapMs = this.#isHealed ? calmGapMs : 1 + this.#prng.below(gapMsMax);
    this.host.clock.setTimer(gapMs, () => {
      const count = this.#isHealed ? 1 : 1 + this.#prng.below(burstMax);
      for (let call = 0; call < count; call++) this.#call();
      this.#next();
    });
  }

  #call(): void {
    const options = this.#isHealed ? this.#calmTerms() : this.#terms();
    const isPoison = !this.#isHealed && this.#prng.chance(this.#plan.poisonShare);
    const { idempotent, timeoutMs } = options;
    const lasts = options.isStream === true || options.becomesStream === true;
    const isStreamed = lasts || (!this.#isHealed && this.#prng.chance(0.05));
    const request: SimulatedRequest = { number: this.#nextNumber(), idempotent, isPoison, isStreamed };
    const call = new SimulatedCall(this, request, this.host.clock.nowMs() + timeoutMs);
    this.pending.add(call);
    this.#upstream.start(call, options);
  }

  /**
   * Returns the options for a call after all faults are healed. Some calls are cancelled at once: if such a
   * call was a circuit breaker's probe, another probe must follow.
   */
  #calmTerms(): CallOptions {
    const signal = this.#prng.chance(0.3) ? this.#signal(1 + this.#prng.below(5)) : undefined;
    return { ...this.#plainTerms(), signal };
  }

  #plainTerms(): CallOptions {
    const key = this.#prng.chance(0.3) ? pickRandomItem(this.#prng, keys) : undefined;
    return { timeoutMs: 1_000, idempotent: true, key };
  }

  #terms(): CallOptions {
    const prng = this.#prng;
    if (this.#plan.regime !== 'ordinary') {
      return { ...this.#plainTerms(), idempotent: prng.chance(this.#plan.idempotentShare) };
    }
    const timeoutMs = 50 + prng.below(1_000);
    const idempotent = prng.chance(this.#plan.idempotentShare);
    const isWithinRetry = prng.chance(0.1);
    const lasts = prng.chance(0.08);
    return {
      timeoutMs,
      idempotent,
      isWithinRetry,
      // These options are derived without drawing new random numbers, so that known seeds still reproduce the
      // same runs.
      isStream: lasts && timeoutMs % 3 !== 1,
      becomesStream: lasts && timeoutMs % 3 === 1,
      isCounted: timeoutMs % 3 === 2,
      key: prng.chance(0.3) ? pickRandomItem(prng, keys) : undefined,
      attemptTimeoutMs: prng.chance(0.1) ? 30 + prng.below(300) : undefined,
      hedge: prng.chance(0.35),
      signal: prng.chance(0.08) ? this.#signal(1 + prng.below(400)) : undefined,
    };
  }

  #signal(afterMs: number): AbortSignal {
    const controller = new AbortController();
    this.host.clock.setTimer(afterMs, () => controller.abort());
    return controller.signal;
  }
}

/** Delivers discovery updates as events of the host, so none arrive while it is paused or down. */
function arriving(directory: SimulatedInstanceDiscovery, host: Host): Discovery {
  return {
    watch: (name, listener) => {
      let isFirst = true;
      const unwatch = directory.watch(name, (view) => {
        if (isFirst) listener(view);
        else host.clock.setTimer(0, () => listener(view));
      });
      isFirst = false;
      return unwatch;
    },
  };
}
