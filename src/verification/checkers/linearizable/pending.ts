import { must } from '../../../foundation/std/index.ts';
import type { Model } from './model.ts';
import type { TimedOperation } from './operation.ts';

interface Group {
  /** In the order they were called. */
  readonly operations: number[];
  taken: number;
}

/**
 * The operations without a response. Equivalent operations form a group. Only the earliest operation of a
 * group needs to be tried, because any later member could be used in its place and remains available.
 */
export class PendingOperations<Input, Output> {
  readonly #groups: readonly Group[];
  /** The groups of which at least one operation has been linearized, in order. */
  readonly #begun: number[] = [];

  /** @param callOf Returns the position of an operation's call among all calls and returns. */
  constructor(
    model: Pick<Model<never, Input, Output>, 'effect' | 'inputKey'>,
    operations: readonly TimedOperation<Input, Output>[],
    callOf: (operation: number) => number,
  ) {
    const pending = [...operations.entries()]
      .filter(
        ([, { input, answer }]) => answer === undefined && model.effect(input, undefined) !== 'observes',
      )
      .map(([operation]) => operation)
      .sort((one, other) => callOf(one) - callOf(other));
    const groups = Map.groupBy(pending, (operation) =>
      model.inputKey(must(operations[operation], 'an operation').input),
    );
    this.#groups = [...groups.values()].map((group) => ({ operations: group, taken: 0 }));
  }

  get groupCount(): number {
    return this.#groups.length;
  }

  /** Returns a group's next operation that has not been linearized, or undefined if there is none. */
  nextOf(group: number): number | undefined {
    const { operations, taken } = this.#group(group);
    return operations[taken];
  }

  take(group: number): void {
    this.#group(group).taken++;
    if (this.#group(group).taken > 1) return;

    const after = this.#begun.findIndex((other) => other > group);
    this.#begun.splice(after < 0 ? this.#begun.length : after, 0, group);
  }

  giveBack(group: number): void {
    this.#group(group).taken--;
    if (this.#group(group).taken === 0) this.#begun.splice(this.#begun.indexOf(group), 1);
  }

  /** Encodes how many operations of each group have been linearized. */
  taken(): string {
    return this.#begun.map((group) => `${group}:${this.#group(group).taken}`).join(' ');
  }

  #group(group: number): Group {
    return must(this.#groups[group], 'a group');
  }
}
