import { must } from '../../../../foundation/std/index.ts';
import type { UpstreamEndpoint } from '../endpoint.ts';
import type { Balancer } from './balancer.ts';

/**
 * Weighted round robin by stride scheduling (Waldspurger and Weihl 1995): a chosen instance waits for
 * 1/weight in virtual time, and the one with the earliest turn is next. Equal weights give plain round robin;
 * otherwise the turns of each instance are spread evenly.
 */
export class RoundRobin implements Balancer {
  #known = new Set<UpstreamEndpoint>();
  #turn = 0;
  readonly #start: number;

  /** `start` is a random offset in [0, 1), so that callers do not all begin with the same instance. */
  constructor(start: number) {
    this.#start = start;
  }

  /** New instances start at the current virtual time, so that they have no turns to catch up on. */
  know(endpoints: readonly UpstreamEndpoint[]): void {
    const offset = Math.floor(this.#start * endpoints.length);
    for (const [index, endpoint] of endpoints.entries()) {
      if (this.#known.has(endpoint)) continue;
      // Offsets of a fraction of a turn keep the order of the instances stable.
      const place = (index - offset + endpoints.length) % endpoints.length;
      endpoint.turn = this.#turn + place / endpoints.length;
    }
    this.#known = new Set(endpoints);
  }

  pick(candidates: readonly UpstreamEndpoint[], nowMs: number): UpstreamEndpoint {
    let next = must(candidates[0], 'candidate');
    for (const candidate of candidates) if (candidate.turn < next.turn) next = candidate;
    // An instance that was skipped for a long time does not get all its missed turns at once.
    this.#turn = Math.max(this.#turn, next.turn);
    next.turn = Math.max(next.turn, this.#turn - 1) + 1 / next.appetite(nowMs);
    return next;
  }
}
