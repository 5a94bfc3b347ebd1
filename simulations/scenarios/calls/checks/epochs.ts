import type { InvariantViolations } from '../rules.ts';
import {
  endpointInstanceId,
  type ObservedCallAttempt,
  type ObservedUpstreamEndpoint,
  type UpstreamEndpointSnapshot,
  type UpstreamInvariantCheck,
  type UpstreamTransition,
} from '../watch.ts';

/** Rule `epoch`: an attempt that predates a breaker change or a replacement must not affect the instance. */
export class StaleAttemptCheck implements UpstreamInvariantCheck {
  readonly #violations: InvariantViolations;

  constructor(violations: InvariantViolations) {
    this.#violations = violations;
  }

  stepped(step: UpstreamTransition): void {
    const fresh = new Set<ObservedUpstreamEndpoint>();
    const stale = new Map<ObservedUpstreamEndpoint, UpstreamEndpointSnapshot>();
    for (const { attempt } of step.ended) {
      const standing = step.before.get(attempt.endpoint);
      if (standing === undefined) continue;
      if (isStale(attempt, standing)) stale.set(attempt.endpoint, standing);
      else fresh.add(attempt.endpoint);
    }
    for (const [endpoint, standing] of stale) {
      if (!fresh.has(endpoint)) this.#unchanged(endpoint, standing, step);
    }
  }

  #unchanged(
    endpoint: ObservedUpstreamEndpoint,
    standing: UpstreamEndpointSnapshot,
    { effects, nowMs }: UpstreamTransition,
  ): void {
    const { recent, latency, breaker, avoidUntilMs } = endpoint;
    const id = endpointInstanceId(endpoint);
    const say = (what: string): void => {
      this.#violations.broken('epoch', `late news of an earlier epoch of ${id} changes its ${what}`);
    };
    const isReported = effects.some((effect) => effect.type === 'report' && effect.report.instance === id);
    const isSent = effects.some((effect) => effect.type === 'send' && effect.attempt.endpoint === endpoint);
    if (latency.at(nowMs) !== standing.latencyMs) say('latency');
    // Counts only decay over time, and restoring the instance clears them.
    if (recent.good > standing.good || recent.bad > standing.bad) say('outcomes');
    if (standing.isGone && isReported && breaker.state !== standing.state) say('breaker');
    if (isReported || isSent) return;
    if (recent.badInARow !== standing.badInARow) say('failures in a row');
    if (avoidUntilMs !== standing.avoidUntilMs) say('pause');
    const isBreakerSame = breaker.epoch === standing.epoch && breaker.state === standing.state;
    if (!isBreakerSame || breaker.isProbing !== standing.isProbing) say('breaker');
    if (breaker.probeAtMs !== standing.probeAtMs) say('time of probing');
  }
}

function isStale({ epoch }: ObservedCallAttempt, standing: UpstreamEndpointSnapshot): boolean {
  return standing.isGone || epoch !== standing.epoch;
}
