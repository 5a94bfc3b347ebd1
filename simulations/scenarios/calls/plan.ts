import type { UpstreamPolicy } from 'holdfast/calls';
import type { Prng } from 'holdfast/std';
import type { Balance } from '../../../src/network/calls/index.ts';

/**
 * `ordinary` allows any fault. To isolate one fault's effect, `poison` injects only requests that fail on
 * every instance, and `fast-failing` only an instance that fails at once.
 */
export type CallsScenarioFaultMode = 'ordinary' | 'poison' | 'fast-failing';

/** The parameters of a run, drawn at its start. */
export interface CallsScenarioParameters {
  readonly regime: CallsScenarioFaultMode;
  readonly names: readonly string[];
  readonly policy: UpstreamPolicy;
  readonly inFlightMax: number;
  readonly queueLengthMax: number;
  /** The caller's zone. */
  readonly zone: string | undefined;
  /** The maximum size of a burst of calls, and the maximum gap between bursts. */
  readonly burstMax: number;
  readonly gapMsMax: number;
  readonly idempotentShare: number;
  /** The share of requests that fail on every instance. */
  readonly poisonShare: number;
  readonly poisonResets: boolean;
}

const balances: readonly Balance[] = ['p2c', 'p2c', 'round-robin', 'least-in-flight', 'ring-hash'];

export function randomCallsScenarioParameters(prng: Prng, isQuiet: boolean): CallsScenarioParameters {
  if (!isQuiet) return ordinary(prng);
  return prng.chance(0.5) ? poison(prng) : fastFailing(prng);
}

function ordinary(prng: Prng): CallsScenarioParameters {
  const isNarrow = prng.chance(0.5);
  const inFlightMax = isNarrow ? 1 + prng.below(4) : 256;
  const queueLengthMax = isNarrow ? prng.below(9) : 256;
  const burstMax = pickRandomItem(prng, [1, 3, 20]);
  return {
    ...{ regime: 'ordinary', names: names(2 + prng.below(4)), inFlightMax, queueLengthMax, burstMax },
    policy: { balance: pickRandomItem(prng, balances), inFlightMax, queueLengthMax },
    zone: prng.chance(0.3) ? 'z1' : undefined,
    gapMsMax: burstMax * pickRandomItem(prng, [30, 60, 150]),
    idempotentShare: pickRandomItem(prng, [0.3, 0.7, 1]),
    poisonShare: pickRandomItem(prng, [0, 0.05, 0.3]),
    poisonResets: prng.chance(0.3),
  };
}

function poison(prng: Prng): CallsScenarioParameters {
  return {
    ...ordinary(prng),
    ...{ regime: 'poison', zone: undefined, burstMax: 2, gapMsMax: pickRandomItem(prng, [40, 100]) },
    ...wide(pickRandomItem(prng, balances)),
    poisonShare: pickRandomItem(prng, [0.05, 0.2, 0.5]),
  };
}

function fastFailing(prng: Prng): CallsScenarioParameters {
  return {
    ...ordinary(prng),
    ...{ regime: 'fast-failing', names: names(3 + prng.below(3)), zone: undefined },
    ...{ burstMax: 2, gapMsMax: 60, poisonShare: 0 },
    ...wide('p2c'),
  };
}

function wide(
  balance: Balance,
): Pick<CallsScenarioParameters, 'policy' | 'inFlightMax' | 'queueLengthMax'> {
  return { policy: { balance }, inFlightMax: 256, queueLengthMax: 256 };
}

const names = (count: number): readonly string[] => ['a1', 'a2', 'a3', 'a4', 'a5'].slice(0, count);

export function pickRandomItem<T>(prng: Prng, among: readonly T[]): T {
  return among[prng.below(among.length)] as T;
}
