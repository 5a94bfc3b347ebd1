import { must } from '../../../foundation/std/index.ts';
import type { Model } from './model.ts';
import type { TimedOperation } from './operation.ts';

interface Group {
  /** In the order they were called. */
  readonly operations: number[];
  taken: number;
}

/**
 * The operations without a response. Equivalent ones form a group, of which only the earliest needs to be
 * tried, because the later ones remain available for the same purpose.
 */
export class PendingOperations<Input, Output> {
  readonly #groups: readonly Group[];
  /** The groups from which some operations have been placed, in order. */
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

  /** Returns the next unplaced operation of a group, or undefined if there is none. */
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

  /** Encodes how many operations of each group have been placed. */
  taken(): string {
    return this.#begun.map((group) => `${group}:${this.#group(group).taken}`).join(' ');
  }

  #group(group: number): Group {
    return must(this.#groups[group], 'a group');
  }
}
