import { must } from '../../../foundation/std/index.ts';
import type { Model } from './model.ts';
import type { TimedOperation } from './operation.ts';
import type { PendingOperations } from './pending.ts';

/**
 * Determines which pending operations (operations without a response) could explain the results of the
 * operations that may be linearized next. If all pending operations overwrite the state, their resulting
 * states are fixed, so the responses that each could explain are computed once.
 */
export class PendingOperationDependencies<State, Input, Output> {
  readonly #model: Model<State, Input, Output>;
  readonly #operations: readonly TimedOperation<Input, Output>[];
  readonly #all: readonly number[];
  /**
   * The state that each group of pending operations leads to. It is undefined unless every group overwrites
   * the state.
   */
  readonly #written: readonly State[] | undefined;
  /**
   * For each operation queried so far, the groups of equivalent pending operations that could explain its
   * result.
   */
  readonly #explaining = new Map<number, readonly number[]>();
  #steps = 0;

  constructor(
    model: Model<State, Input, Output>,
    operations: readonly TimedOperation<Input, Output>[],
    pending: PendingOperations<Input, Output>,
  ) {
    this.#model = model;
    this.#operations = operations;

    this.#all = Array.from({ length: pending.groupCount }, (_, group) => group);
    const inputs = this.#all.map((group) => this.#at(must(pending.nextOf(group), 'one of a group')).input);
    if (inputs.every((input) => model.effect(input, undefined) === 'overwrites')) {
      this.#written = inputs.map((input) => model.step(model.initial(), input, undefined) as State);
    }
  }

  /** The number of times that the model's `step` has been called so far. */
  get steps(): number {
    return this.#steps;
  }

  /**
   * Returns, in order, the groups of pending operations whose next operation may be linearized right before
   * one of the waiting operations.
   */
  groupsFor(waiting: readonly number[]): readonly number[] {
    if (waiting.length === 0) return [];
    if (this.#written === undefined) return this.#all;
    const groups = new Set(waiting.flatMap((operation) => this.#explainingOf(operation)));
    return [...groups].sort((one, other) => one - other);
  }

  #explainingOf(operation: number): readonly number[] {
    const known = this.#explaining.get(operation);
    if (known !== undefined) return known;

    const { input, answer } = this.#at(operation);
    const written = must(this.#written, 'what is written');
    this.#steps += this.#all.length;
    const groups = this.#all.filter(
      (group) => this.#model.step(written[group] as State, input, answer) !== undefined,
    );
    this.#explaining.set(operation, groups);
    return groups;
  }

  #at(operation: number): TimedOperation<Input, Output> {
    return must(this.#operations[operation], 'an operation');
  }
}
