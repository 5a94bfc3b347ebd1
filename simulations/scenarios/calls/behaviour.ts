import type { Prng } from 'holdfast/std';
import { type CallsScenarioParameters, pickRandomItem } from './plan.ts';

const kinds = [
  ...(['good', 'good', 'slow', 'failing', 'fast-failing', 'flapping', 'resetting', 'shutting'] as const),
  ...(['silent', 'busy', 'busy-for-long', 'limiting', 'flaky'] as const),
];

/** How an instance treats requests at the moment. */
export interface SimulatedInstanceBehaviour {
  readonly kind: (typeof kinds)[number];
  /** Response latency. */
  readonly latencyMs: number;
  /** For `flaky`: the share of requests that fail. */
  readonly failureShare: number;
  /** For `flapping`: the length of the alternating healthy and unhealthy periods. */
  readonly periodMs: number;
}

export const healthyInstanceBehaviour: SimulatedInstanceBehaviour = {
  kind: 'good',
  latencyMs: 2,
  failureShare: 0,
  periodMs: 1_000,
};

export function randomInstanceBehaviour(
  prng: Prng,
  { regime, names }: CallsScenarioParameters,
  name: string,
): SimulatedInstanceBehaviour {
  const latencyMs = 2 + prng.below(20);
  if (regime === 'poison') return { ...healthyInstanceBehaviour, latencyMs };
  if (regime === 'fast-failing') {
    if (name !== names[0]) return { ...healthyInstanceBehaviour, latencyMs: latencyMs + 5 };
    return {
      ...healthyInstanceBehaviour,
      kind: 'flaky',
      latencyMs: 0,
      failureShare: 0.3 + 0.1 * prng.fraction(),
    };
  }
  const kind = pickRandomItem(prng, kinds);
  return { kind, latencyMs, failureShare: prng.fraction(), periodMs: 200 + prng.below(3_000) };
}
