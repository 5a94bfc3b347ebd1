import type { Model } from '../model.ts';
import type { TimedOperation } from '../operation.ts';

/**
 * A brute-force check of linearizability, for small histories with a single partition. It tries every order
 * that respects real time, with and without the operations that have no response. It shares only the model's
 * `step` function with the checker.
 */
export function isLinearizable<State, Input, Output>(
  model: Model<State, Input, Output>,
  operations: readonly TimedOperation<Input, Output>[],
  state: State = model.initial(),
): boolean {
  if (operations.every(({ answer }) => answer === undefined)) return true;
  return operations.some((first, index) => {
    const others = operations.toSpliced(index, 1);
    if (others.some(({ answer }) => answer !== undefined && answer.returnMs < first.callMs)) return false;
    const next = model.step(state, first.input, first.answer);
    return next !== undefined && isLinearizable(model, others, next);
  });
}

/** The number of completed operations in the longest valid prefix of an order. */
export function longestLinearizablePrefixLength<State, Input, Output>(
  model: Model<State, Input, Output>,
  operations: readonly TimedOperation<Input, Output>[],
  state: State = model.initial(),
): number {
  const lengths = operations.map((first, index) => {
    const others = operations.toSpliced(index, 1);
    const isLate = others.some(({ answer }) => answer !== undefined && answer.returnMs < first.callMs);
    const next = isLate ? undefined : model.step(state, first.input, first.answer);
    if (next === undefined) return 0;
    return Number(first.answer !== undefined) + longestLinearizablePrefixLength(model, others, next);
  });
  return Math.max(0, ...lengths);
}
