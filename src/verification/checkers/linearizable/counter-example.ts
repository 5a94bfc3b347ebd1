import { drawOperationTimeline, truncateText } from './diagram.ts';
import { limits } from './limits.ts';
import type { Model } from './model.ts';
import type { TimedOperation } from './operation.ts';
import {
  asPendingOperation,
  CounterExampleShrinker,
  firstUnlinearizedOperation,
  type NonLinearizableSubset,
} from './shrink.ts';

export interface CounterExample<Input, Output> {
  /** A few operations that are not linearizable, in the order of their calls. */
  readonly operations: readonly TimedOperation<Input, Output>[];
  /** The longest valid linearization of some of these operations, first to last. */
  readonly prefix: readonly TimedOperation<Input, Output>[];
  /** The operation that would have to be linearized next, but cannot be. */
  readonly stuck: TimedOperation<Input, Output>;
  /**
   * A readable explanation: the operations with one line per client, the longest valid order, and the
   * operation that cannot follow it.
   */
  readonly lines: readonly string[];
}

/**
 * @param best The longest valid linearization that was found for a partition of the history that is not
 * linearizable.
 */
export function buildCounterExample<State, Input, Output>(
  model: Model<State, Input, Output>,
  part: readonly TimedOperation<Input, Output>[],
  best: readonly number[],
): CounterExample<Input, Output> {
  const core = new CounterExampleShrinker(model, part, best).run();
  const explained = new Set([...core.kept, ...core.best]);
  const shown = explained.size <= limits.drawnMax ? explained : core.kept;
  const operations = [...shown].sort((one, other) => one.callMs - other.callMs);
  const stuck = firstUnlinearizedOperation(core);

  const nameOf = ({ client, input, answer }: TimedOperation<Input, Output>): string =>
    `${truncateText(client)} ${truncateText(model.describe(input, answer))}`;
  const drawn = operations.slice(-limits.drawnMax);
  const { order, state } = replay(model, core);

  const lines = [headline(operations.length, part.length - operations.length)];
  if (drawn.length < operations.length) lines.push(`  The last ${drawn.length}:`);

  const diagram = drawOperationTimeline(drawn, ({ input, answer }) => model.describe(input, answer));
  for (const line of diagram) lines.push(`  ${line}`);

  const lastNames = order.slice(-limits.namedMax - 1).map(nameOf);
  lines.push(fits(lastNames, truncateText(model.describeState(state))));
  lines.push(`${nameOf(stuck)} cannot be placed.`);

  return { operations, prefix: core.best, stuck, lines };
}

function headline(count: number, others: number): string {
  const which = count === 1 ? 'this operation' : `these ${count} operations`;
  const otherCount = others === 1 ? 'one' : others;
  const rest = others === 0 ? '' : `, whatever became of the other ${otherCount}`;
  return `No order explains ${which}${rest}.`;
}

function fits(names: readonly string[], state: string): string {
  if (names.length === 0) return `At first ${state}.`;
  const dots = names.length > limits.namedMax ? '..., ' : '';
  return `The longest order that fits: ${dots}${names.slice(-limits.namedMax).join(', ')}. Then ${state}.`;
}

/**
 * Replays the longest linearization. An operation whose response was dropped during shrinking may be
 * linearized at a point where its real response would be wrong.
 */
function replay<State, Input, Output>(
  model: Model<State, Input, Output>,
  { best, kept }: NonLinearizableSubset<Input, Output>,
): { readonly order: readonly TimedOperation<Input, Output>[]; readonly state: State } {
  const order: TimedOperation<Input, Output>[] = [];
  let state = model.initial();
  for (const operation of best) {
    const { input, answer } = operation;
    order.push(model.step(state, input, answer) === undefined ? asPendingOperation(operation) : operation);
    state = model.step(state, input, kept.has(operation) ? answer : undefined) as State;
  }
  return { order, state };
}
