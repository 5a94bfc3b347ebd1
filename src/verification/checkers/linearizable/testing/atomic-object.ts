import { must, Prng } from '../../../../foundation/std/index.ts';
import type { TimedOperation } from '../operation.ts';

/** A sequential, mutable object: an independent implementation of what a model describes. */
export interface AtomicObject<Input, Output> {
  /** Generates a random input. */
  input(prng: Prng): Input;
  apply(input: Input): Output;
}

export interface HistoryGeneratorOptions {
  readonly seed: number;
  readonly clients: number;
  readonly operations: number;
  /** The fraction of operations whose response is lost. */
  readonly lostShare: number;
  /** The maximum duration of an operation, and of a client's pause between operations. */
  readonly takesMsMax: number;
}

interface Planned<Input> {
  readonly client: string;
  readonly input: Input;
  readonly callMs: number;
  /** When the operation takes effect, which may be never. */
  readonly effectMs: number;
  /** Undefined if the response is lost. */
  readonly returnMs: number | undefined;
}

/**
 * Generates a history of an atomic object over a slow network: linearizable by construction. Each operation
 * takes effect at some moment between its call and its return; one whose response is lost at some later
 * moment, or never. Times are integers, so that some coincide. The same seed gives the same history.
 */
export function simulateAtomicHistory<Input, Output>(
  object: AtomicObject<Input, Output>,
  options: HistoryGeneratorOptions,
): readonly TimedOperation<Input, Output>[] {
  const planned = plan(object, options);
  const outputs = new Map<Planned<Input>, Output>();
  const done = planned.filter(({ effectMs }) => effectMs < Number.POSITIVE_INFINITY);
  for (const each of done.sort((one, other) => one.effectMs - other.effectMs)) {
    outputs.set(each, object.apply(each.input));
  }
  return planned.map((each) => {
    const { client, callMs, input, returnMs } = each;
    if (returnMs === undefined) return { client, callMs, input };
    return { client, callMs, input, answer: { returnMs, output: outputs.get(each) as Output } };
  });
}

function plan<Input, Output>(
  object: AtomicObject<Input, Output>,
  { seed, clients, operations, lostShare, takesMsMax }: HistoryGeneratorOptions,
): readonly Planned<Input>[] {
  const prng = new Prng(seed);
  const freeMs = new Array<number>(clients).fill(0);
  return Array.from({ length: operations }, () => {
    const client = prng.below(clients);
    const callMs = must(freeMs[client], 'a client') + prng.below(takesMsMax + 1);
    const takesMs = prng.below(takesMsMax + 1);
    const isLost = prng.chance(lostShare);
    const returnMs = callMs + takesMs;
    freeMs[client] = returnMs + 1;
    const lateMs = prng.chance(0.3) ? Number.POSITIVE_INFINITY : prng.below(4 * takesMsMax + 1);
    return {
      client: `c${client}`,
      input: object.input(prng),
      callMs,
      effectMs: callMs + (isLost ? lateMs : takesMs * prng.fraction()),
      returnMs: isLost ? undefined : returnMs,
    };
  });
}
