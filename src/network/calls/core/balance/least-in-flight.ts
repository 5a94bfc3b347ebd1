import { must, type Prng } from '../../../../foundation/std/index.ts';
import type { UpstreamEndpoint } from '../endpoint.ts';
import type { Balancer } from './balancer.ts';

/**
 * Picks the instance with the fewest calls in flight relative to its weight, and breaks ties at random, so
 * that low-weight instances get their share when all are idle. It scans all instances, and all callers pick
 * the same idle instance, so it suits few callers or long calls.
 */
export class LeastInFlight implements Balancer {
  readonly #prng: Prng;

  constructor(prng: Prng) {
    this.#prng = prng;
  }

  know(): void {}

  pick(candidates: readonly UpstreamEndpoint[], nowMs: number): UpstreamEndpoint {
    let least = must(candidates[0], 'candidate');
    let leastLoad = Number.POSITIVE_INFINITY;
    let equals = 0;
    for (const candidate of candidates) {
      const appetite = candidate.appetiteAfterFailures(nowMs);
      const load = (candidate.inFlight + candidate.streams) / appetite;
      if (load > leastLoad) continue;
      // Weighted reservoir sampling (Chao 1982) breaks ties by effective weight without building a list.
      equals = load < leastLoad ? appetite : equals + appetite;
      if (load < leastLoad || this.#prng.fraction() * equals < appetite) least = candidate;
      leastLoad = load;
    }
    return least;
  }
}
