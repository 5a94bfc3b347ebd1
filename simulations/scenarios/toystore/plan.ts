import type { Prng } from 'holdfast/std';
import type { LogBuffers } from '../../../src/storage/replicated-log/index.ts';
import type { Product } from '../../../systems/toystore/product.ts';
import type { OperatorPlan } from '../log/operator-plan.ts';

const toyPrice = 15.99;

/** Orders of an even quantity get no price, as in 0.5.0, so that logs and snapshots mix both formats. */
export function recordedPriceOf(quantity: number): number | undefined {
  return quantity % 2 === 0 ? undefined : toyPrice;
}

/** The parameters of one run. */
export interface ToystoreScenarioParameters {
  readonly operator: OperatorPlan;
  readonly replicas: number;
  readonly frontEnds: number;
  readonly customers: number;
  /** Mean time between two requests of a customer. */
  readonly thinkMs: number;
  /** The share of requests that are purchases. The others are lookups. */
  readonly buyChance: number;
  /**
   * The probability that a customer has a shorter timeout than the front end, and the minimum of that
   * timeout.
   */
  readonly hurryChance: number;
  readonly patienceMsMin: number;
  readonly toys: readonly Product[];
  readonly restockMs: number;
  /** Interval between a front end's leadership checks. */
  readonly checkMs: number;
  /** Small buffers fill up occasionally, so that lagging replicas are sent snapshots. */
  readonly buffers: Partial<LogBuffers>;
}

export function randomToystoreParameters(prng: Prng, operator: OperatorPlan): ToystoreScenarioParameters {
  const toys = [40, 15, 5].slice(0, 1 + prng.below(3));
  const usualReplicas = prng.chance(0.2) ? 4 : 3;
  return {
    operator,
    replicas: operator.size ?? usualReplicas,
    frontEnds: 1 + prng.below(2),
    customers: 2 + prng.below(4),
    thinkMs: [100, 200, 800][prng.below(3)] ?? 200,
    buyChance: [0.4, 0.8][prng.below(2)] ?? 0.4,
    hurryChance: prng.chance(0.5) ? prng.fraction() : 0,
    patienceMsMin: [20, 200, 2_000][prng.below(3)] ?? 200,
    toys: toys.map((quantity, at) => ({ name: `toy ${at + 1}`, price: toyPrice, quantity })),
    restockMs: [300, 2_000, 10_000][prng.below(3)] ?? 2_000,
    checkMs: [250, 1_000][prng.below(2)] ?? 250,
    buffers: prng.chance(0.5) ? drawBuffers(prng) : {},
  };
}

function drawBuffers(prng: Prng): Partial<LogBuffers> {
  return {
    batchBytesMax: 1 + prng.below(400),
    messagesInFlightMax: 1 + prng.below(5),
    trailingEntriesMax: prng.below(20),
    journalBytesMin: 500 * (1 + prng.below(20)),
  };
}
