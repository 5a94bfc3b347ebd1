import type { TimedOperation } from './operation.ts';

/** The output of an operation; undefined if it is unknown. */
export type KnownOutput<Output> = { readonly output: Output } | undefined;

/**
 * An operation's effect in any state, which lets the search prune:
 *
 * - `observes`: leaves every state as it is. A read, a refusal.
 * - `overwrites`: is possible in every state, and leads to the same one from all. A write.
 * - `changes`: anything else; always a safe choice.
 */
export type Effect = 'observes' | 'overwrites' | 'changes';

/**
 * An object's sequential specification: its behaviour with one client at a time (Herlihy and Wing, 1990). All
 * functions are pure; a state is never changed in place, and never undefined.
 */
export interface Model<State, Input, Output> {
  initial(): State;
  /** Returns the next state, or undefined if the object could not have given this output in this state. */
  step(state: State, input: Input, known: KnownOutput<Output>): State | undefined;
  effect(input: Input, known: KnownOutput<Output>): Effect;
  /** A string that identifies the state: two states have the same key only if they are equal. */
  stateKey(state: State): string;
  /** Two inputs may have the same key only if, with unknown outputs, they act alike in every state. */
  inputKey(input: Input): string;
  /**
   * Splits the history into independent parts, such as one for each key. The history is linearizable if and
   * only if each part is, starting from the initial state (Herlihy and Wing, theorem 1; Horn and Kroening,
   * 2015).
   */
  partition(
    history: readonly TimedOperation<Input, Output>[],
  ): Iterable<readonly TimedOperation<Input, Output>[]>;
  /** Describes an operation in explanations: `write 1`, `read -> 2`. */
  describe(input: Input, known: KnownOutput<Output>): string;
  /** Describes a state in explanations: `the value is 2`. */
  describeState(state: State): string;
}
