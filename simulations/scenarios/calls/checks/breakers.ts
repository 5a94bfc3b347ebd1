import { limits } from '../../../../src/network/calls/index.ts';
import type { InvariantViolations } from '../rules.ts';
import {
  endpointInstanceId,
  type ObservedCallAttempt,
  type ObservedUpstreamEndpoint,
  type UpstreamInvariantCheck,
  type UpstreamTransition,
} from '../watch.ts';

/** Checks the rules `probe` and `ejection`: which instances are ejected, and how they return. */
export class CircuitBreakerCheck implements UpstreamInvariantCheck {
  readonly #violations: InvariantViolations;

  constructor(violations: InvariantViolations) {
    this.#violations = violations;
  }

  stepped(step: UpstreamTransition): void {
    this.#probes(step);
    this.#ejected(step);
    for (const effect of step.effects) {
      if (effect.type === 'send') this.#sent(effect.attempt, step);
      if (effect.type === 'report' && effect.report.type === 'ejected') {
        this.#ejects(effect.report.instance, step);
      }
    }
  }

  /**
   * Checks that a circuit breaker's probe slot is occupied exactly while a probe is in flight, so that the
   * slot never leaks.
   */
  #probes({ core, inFlight }: UpstreamTransition): void {
    const probes = new Map<ObservedUpstreamEndpoint, number>();
    for (const { isProbe, epoch, endpoint } of inFlight) {
      if (!isProbe || epoch !== endpoint.breaker.epoch) continue;
      probes.set(endpoint, (probes.get(endpoint) ?? 0) + 1);
    }
    for (const endpoint of core.fleet.endpoints.values()) {
      const count = probes.get(endpoint) ?? 0;
      const { isProbing, state } = endpoint.breaker;
      const say = (what: string): void =>
        this.#violations.broken('probe', `${endpointInstanceId(endpoint)} ${what}`);
      if (count > 1) say(`has ${count} probes in flight`);
      if (isProbing && count === 0) say('waits for a probe that is not in flight');
      if (!isProbing && count > 0) say('has a probe in flight and may get another');
      if (isProbing && state !== 'half-open') say(`is probed while ${state}`);
    }
  }

  #ejected({ core: { fleet } }: UpstreamTransition): void {
    const { eligible } = fleet;
    const count = eligible.filter(({ breaker }) => breaker.state !== 'closed').length;
    if (count <= eligible.length / 2) return;
    this.#violations.broken('ejection', `${count} of ${eligible.length} are ejected`);
  }

  #ejects(id: string, { before, core, nowMs }: UpstreamTransition): void {
    // An instance that stays ejected does not reduce the remaining capacity.
    if (
      [...before].some(([endpoint, { state }]) => endpointInstanceId(endpoint) === id && state !== 'closed')
    )
      return;
    // Look for another usable instance both before and after the step, because the step's event may have made
    // one available or unavailable.
    const wasLeft = [...before].some(
      ([other, { isEligible, state, avoidUntilMs }]) =>
        endpointInstanceId(other) !== id && isEligible && state === 'closed' && nowMs >= avoidUntilMs,
    );
    const isLeft =
      wasLeft ||
      core.fleet.eligible.some(
        (other) =>
          endpointInstanceId(other) !== id &&
          other.breaker.state === 'closed' &&
          nowMs >= other.avoidUntilMs,
      );
    if (!isLeft) this.#violations.broken('ejection', `${id} is ejected, the last that could be reached`);
  }

  #sent(attempt: ObservedCallAttempt, { before, nowMs }: UpstreamTransition): void {
    const { endpoint, isProbe, by, call } = attempt;
    const id = endpointInstanceId(endpoint);
    if (!isProbe && endpoint.breaker.state !== 'closed') {
      this.#violations.broken('ejection', `${id}, ejected, gets a call that is no probe`);
    }
    if (isProbe !== (by === 'probe'))
      this.#violations.broken('probe', `a call to ${id}, by ${by}, is its probe`);
    const standing = before.get(endpoint);
    if (!isProbe || standing === undefined) return;
    if (standing.isProbing && endpoint.breaker.epoch === standing.epoch) {
      this.#violations.broken('probe', `${id} gets a second probe`);
    }
    // A probe cannot be due in the same step that opened the breaker.
    const isRepeatable = call.terms.idempotent && call.terms.isWithinRetry !== true;
    const dueMs = standing.probeAtMs + (isRepeatable ? 0 : limits.probePatienceMs);
    if (nowMs < dueMs)
      this.#violations.broken('probe', `${id} is probed ${Math.round(dueMs - nowMs)} ms too early`);
  }
}
