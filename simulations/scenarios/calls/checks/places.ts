import type { InvariantViolations } from '../rules.ts';
import {
  endpointInstanceId,
  type ObservedUpstreamEndpoint,
  type UpstreamInvariantCheck,
  type UpstreamTransition,
} from '../watch.ts';

/** Rule `places`: an instance's in-flight count matches the attempts that were sent and have not ended. */
export class InFlightCountCheck implements UpstreamInvariantCheck {
  readonly #violations: InvariantViolations;
  readonly #inFlightMax: number;
  /** Includes removed endpoints until their last attempt has ended. */
  readonly #seen = new Set<ObservedUpstreamEndpoint>();
  /** The total of attempts and streams that the transport should have open. */
  total = 0;

  constructor(violations: InvariantViolations, inFlightMax: number) {
    this.#violations = violations;
    this.#inFlightMax = inFlightMax;
  }

  stepped({ core, inFlight }: UpstreamTransition): void {
    const calls = new Map<ObservedUpstreamEndpoint, number>();
    const streams = new Map<ObservedUpstreamEndpoint, number>();
    for (const { endpoint, call, isResponding } of inFlight) {
      const { isStream, isCounted, becomesStream } = call.terms;
      const isUncounted = (isStream && !isCounted) || (becomesStream && isResponding);
      const counts = isUncounted ? streams : calls;
      counts.set(endpoint, (counts.get(endpoint) ?? 0) + 1);
      this.#seen.add(endpoint);
    }
    this.total = inFlight.size;
    for (const endpoint of this.#seen) this.#look(endpoint, calls.get(endpoint), streams.get(endpoint));
    for (const endpoint of core.fleet.endpoints.values()) {
      if (!this.#seen.has(endpoint)) this.#look(endpoint, 0, 0);
    }
  }

  #look(endpoint: ObservedUpstreamEndpoint, calls = 0, streams = 0): void {
    const say = (what: string): void =>
      this.#violations.broken('places', `${endpointInstanceId(endpoint)} ${what}`);
    if (endpoint.inFlight !== calls) say(`counts ${endpoint.inFlight} calls in flight, there are ${calls}`);
    if (endpoint.streams !== streams) say(`counts ${endpoint.streams} streams, there are ${streams}`);
    if (calls > this.#inFlightMax) say(`has ${calls} calls in flight, more than ${this.#inFlightMax}`);
    if (calls + streams === 0) this.#seen.delete(endpoint);
  }
}
