import { must, type Prng } from '../../../../foundation/std/index.ts';
import type { UpstreamEndpoint } from '../endpoint.ts';
import type { Balancer } from './balancer.ts';

/** The number of draws after which an instance is accepted despite a low effective weight. */
const drawsMax = 16;

/**
 * Power of two choices (Mitzenmacher 2001): draws two instances at random and picks the lower score, which is
 * peak EWMA latency x (in flight + 1). It comes close to the best choice at constant cost, without the
 * herding that always picking the best causes. Rejection sampling applies the effective weights to the draws.
 */
export class PowerOfTwoChoices implements Balancer {
  readonly #prng: Prng;

  constructor(prng: Prng) {
    this.#prng = prng;
  }

  know(): void {}

  pick(candidates: readonly UpstreamEndpoint[], nowMs: number): UpstreamEndpoint {
    const count = candidates.length;
    if (count === 1) return must(candidates[0], 'candidate');
    const first = this.#draw(candidates, nowMs, -1);
    const second = this.#draw(candidates, nowMs, first);
    const one = must(candidates[first], 'candidate');
    const two = must(candidates[second], 'candidate');
    // The first candidate was drawn by weight, but with few candidates the second effectively was not. So a
    // second candidate with a lower effective weight must have a proportionally better score to win.
    const handicap = Math.min(1, two.appetite(nowMs) / one.appetite(nowMs));
    return two.score(nowMs) < one.score(nowMs) * handicap ? two : one;
  }

  /** The index of a candidate other than `besides`. */
  #draw(candidates: readonly UpstreamEndpoint[], nowMs: number, besides: number): number {
    const count = candidates.length;
    for (let draw = 1; ; draw++) {
      const index =
        besides < 0 ? this.#prng.below(count) : (besides + 1 + this.#prng.below(count - 1)) % count;
      const appetite = must(candidates[index], 'candidate').appetite(nowMs);
      if (appetite === 1 || draw === drawsMax || this.#prng.fraction() < appetite) return index;
    }
  }
}
