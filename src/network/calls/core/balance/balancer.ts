import type { UpstreamEndpoint } from '../endpoint.ts';

/**
 * Chooses an instance. An endpoint's `appetite` is its effective weight, after slow start and failures.
 * Ring-hash uses the configured weight alone, because it must not move keys.
 */
export interface Balancer {
  /** Receives all instances that may be chosen from now on, before any `pick` among them. */
  know(endpoints: readonly UpstreamEndpoint[]): void;
  /** Chooses one of at least one candidate, and may record the choice. `key` is the call's hash key. */
  pick(candidates: readonly UpstreamEndpoint[], nowMs: number, key: string | undefined): UpstreamEndpoint;
}
