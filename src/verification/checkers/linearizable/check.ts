import { checkOptions, type KnownOptions } from '../../../foundation/std/index.ts';
import { buildCounterExample, type CounterExample } from './counter-example.ts';
import { limits } from './limits.ts';
import type { Model } from './model.ts';
import { type TimedOperation, validateOperations } from './operation.ts';
import { LinearizationSearch } from './search.ts';

export type LinearizabilityVerdict<Input, Output> =
  | { readonly type: 'linearizable' }
  | { readonly type: 'not-linearizable'; readonly counterExample: CounterExample<Input, Output> }
  /** The step limit was reached, so the history may or may not be linearizable. */
  | { readonly type: 'undecided'; readonly steps: number };

export interface LinearizabilityOptions {
  /** The maximum number of calls of the model's `step`, for all partitions of the history together. */
  readonly stepsMax?: number;
}

const linearizabilityOptions: KnownOptions<LinearizabilityOptions> = { stepsMax: true };

/**
 * Checks whether the clients' history of an object can be explained by each operation taking effect at one
 * moment between its call and its return (Herlihy and Wing, 1990). The history may be in any order. The parts
 * from the model's `partition` are checked one by one, the shortest first, each with an equal share of the
 * remaining steps. The problem is NP-complete (Gibbons and Korach, 1997), but a real history takes about one
 * step for each pair of overlapping operations.
 *
 * Throws HoldfastError `invalid_argument` for an operation that returns before its call, and
 * `resource_exhausted` beyond the bounds in limits.ts.
 */
export function checkLinearizable<State, Input, Output>(
  model: Model<State, Input, Output>,
  history: readonly TimedOperation<Input, Output>[],
  options: LinearizabilityOptions = {},
): LinearizabilityVerdict<Input, Output> {
  checkOptions('checkLinearizable', options, linearizabilityOptions);
  const { stepsMax = limits.stepsMax } = options;
  validateOperations(history);
  const parts = [...model.partition(history)].sort((one, other) => one.length - other.length);

  let steps = 0;
  let isUndecided = false;
  for (const [index, part] of parts.entries()) {
    const search = new LinearizationSearch(model, part);
    const finding = search.run((stepsMax - steps) / (parts.length - index));
    steps += search.steps;

    if (finding === 'not-linearizable') {
      return { type: 'not-linearizable', counterExample: buildCounterExample(model, part, search.best) };
    }
    if (finding === 'undecided') isUndecided = true;
  }

  return isUndecided ? { type: 'undecided', steps } : { type: 'linearizable' };
}
