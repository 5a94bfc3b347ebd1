import { HashRing, must } from '../../../../foundation/std/index.ts';
import { limits } from '../../limits.ts';
import type { UpstreamEndpoint } from '../endpoint.ts';
import type { Balancer } from './balancer.ts';

/**
 * Consistent hashing with bounded loads (Mirrokni, Thorup, Zadimoghaddam 2018): a key's calls go to the first
 * instance clockwise that has less than 1.25 times its fair share of the calls in flight. Ineligible
 * instances are skipped but stay on the ring, so they get their keys back. A call without a key uses the
 * fallback balancer `others`.
 */
export class RingHash implements Balancer {
  readonly #ring = new HashRing();
  readonly #endpoints = new Map<string, UpstreamEndpoint>();
  readonly #others: Balancer;

  constructor(others: Balancer) {
    this.#others = others;
  }

  /** Uses absolute weights, not shares, so that other instances joining or leaving do not move a key. */
  know(endpoints: readonly UpstreamEndpoint[]): void {
    this.#others.know(endpoints);
    this.#endpoints.clear();
    for (const endpoint of endpoints) this.#endpoints.set(endpoint.instance.id, endpoint);
    this.#ring.set(new Map(endpoints.map(({ instance: { id, weight } }) => [id, weight])));
  }

  pick(candidates: readonly UpstreamEndpoint[], nowMs: number, key: string | undefined): UpstreamEndpoint {
    if (key === undefined) return this.#others.pick(candidates, nowMs, key);
    let load = 1;
    let shares = 0;
    for (const { inFlight, streams, share } of candidates) {
      load += inFlight + streams;
      shares += share;
    }
    let first: UpstreamEndpoint | undefined;
    for (const id of this.#ring.from(key)) {
      const endpoint = must(this.#endpoints.get(id), 'instance on the ring');
      if (!candidates.includes(endpoint)) continue;
      first ??= endpoint;
      const fair = (load * endpoint.share) / shares;
      const { inFlight, streams } = endpoint;
      if (inFlight + streams + 1 <= Math.ceil(limits.ringLoadFactor * fair)) return endpoint;
    }
    return must(first, 'candidate on the ring');
  }
}
