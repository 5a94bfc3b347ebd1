import { must } from '../../../foundation/std/index.ts';
import { limits } from './limits.ts';
import type { Model } from './model.ts';
import type { TimedOperation } from './operation.ts';
import { LinearizationSearch } from './search.ts';

/**
 * A subset of operations that cannot be linearized, whatever the outcomes of the other operations in its part
 * of the history.
 */
export interface NonLinearizableSubset<Input, Output> {
  readonly kept: ReadonlySet<TimedOperation<Input, Output>>;
  /** The longest valid order of the kept operations, including the pending operations that it needs. */
  readonly best: readonly TimedOperation<Input, Output>[];
}

/**
 * Finds a few operations that show why a partition of the history is not linearizable. Removing an operation
 * could make a correct history incorrect: a read would return a value that was never written. So the
 * operation is treated as pending instead: it may have taken effect at any time after its call, or never.
 * That keeps a linearizable history linearizable, so any violation that remains is real. The result is
 * minimal, unless the step budget runs out first.
 */
export class CounterExampleShrinker<State, Input, Output> {
  readonly #model: Model<State, Input, Output>;
  readonly #part: readonly TimedOperation<Input, Output>[];
  #core: NonLinearizableSubset<Input, Output>;
  #stepsLeft: number = limits.shrinkStepsMax;

  /** @param best The longest valid linearization that the search found for this part of the history. */
  constructor(
    model: Model<State, Input, Output>,
    part: readonly TimedOperation<Input, Output>[],
    best: readonly number[],
  ) {
    this.#model = model;
    this.#part = part;
    this.#core = this.#coreOf(part, best);
  }

  run(): NonLinearizableSubset<Input, Output> {
    this.#narrow();
    // Read-only operations are removed first, because pending operations then have fewer results to explain.
    this.#minimize(({ input, answer }) => this.#model.effect(input, answer) === 'observes');
    this.#minimize(() => true);
    return this.#core;
  }

  /**
   * Tries to narrow the counter-example to the last few operations that were called before the return of the
   * one that cannot be linearized.
   */
  #narrow(): void {
    const { returnMs } = must(firstUnlinearizedOperation(this.#core).answer, 'an answer');
    const called = this.#part
      .filter(({ callMs }) => callMs <= returnMs)
      .sort((one, other) => one.callMs - other.callMs);
    for (const count of limits.windows) {
      if (count < called.length && this.#isWrong(called.slice(-count))) return;
    }
    this.#isWrong(called);
  }

  /** Treats as many of the selected operations as possible as pending, in ever smaller chunks. */
  #minimize(isSelected: (operation: TimedOperation<Input, Output>) => boolean): void {
    let selected = [...this.#core.kept].filter(isSelected);
    for (let size = selected.length; size >= 1;) {
      const before = selected.length;
      for (let start = 0; start < selected.length;) {
        if (this.#stepsLeft <= 0) return;
        const chunk = new Set(selected.slice(start, start + size));
        const fewer = [...this.#core.kept].filter((operation) => !chunk.has(operation));
        if (this.#isWrong(fewer)) selected = selected.filter((operation) => !chunk.has(operation));
        else start += size;
      }

      if (size > 1) size >>= 1;
      else if (selected.length === before) break;
    }
  }

  /**
   * Whether these operations cannot be linearized when all other operations are treated as pending. If so,
   * they become the current counter-example.
   */
  #isWrong(operations: readonly TimedOperation<Input, Output>[]): boolean {
    // Deduct the search's setup from the step budget too, because it takes time in proportion to the size of
    // the whole partition.
    this.#stepsLeft -= this.#part.length;

    const kept = new Set(operations);
    const search = new LinearizationSearch(
      this.#model,
      this.#part.map((operation) => (kept.has(operation) ? operation : asPendingOperation(operation))),
    );

    const finding = search.run(this.#stepsLeft * limits.shrinkTryShare);
    this.#stepsLeft -= search.steps;

    if (finding !== 'not-linearizable') return false;
    this.#core = this.#coreOf(operations, search.best);
    return true;
  }

  #coreOf(
    kept: readonly TimedOperation<Input, Output>[],
    best: readonly number[],
  ): NonLinearizableSubset<Input, Output> {
    return {
      kept: new Set(kept),
      best: best.map((index) => must(this.#part[index], 'an operation')),
    };
  }
}

/**
 * Returns the operation that had to follow the longest valid linearization: of the operations not in it, the
 * first to return.
 */
export function firstUnlinearizedOperation<Input, Output>({
  kept,
  best,
}: NonLinearizableSubset<Input, Output>): TimedOperation<Input, Output> {
  const returnOf = ({ answer }: TimedOperation<Input, Output>): number =>
    must(answer, 'an answer').returnMs;
  const placed = new Set(best);
  return [...kept]
    .filter((operation) => operation.answer !== undefined && !placed.has(operation))
    .reduce((first, other) => (returnOf(other) < returnOf(first) ? other : first));
}

/** Returns a copy of the operation without its response, so that its outcome is unknown. */
export function asPendingOperation<Input, Output>(
  operation: TimedOperation<Input, Output>,
): typeof operation {
  const { client, callMs, input } = operation;
  return { client, callMs, input };
}
