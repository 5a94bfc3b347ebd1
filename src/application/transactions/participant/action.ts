import type { StandardSchemaV1 } from '@standard-schema/spec';
import type { AnyTables, Transaction } from '../../../storage/database/index.ts';
import type { Phase } from '../core/participation.ts';

export interface ActionContext<Input = unknown, Tables = AnyTables> {
  /** A serializable transaction. It may be repeated, so a handler must have no effects outside it. */
  readonly tx: Transaction<Tables>;
  readonly input: Input;
  /** What `run`, `prepare` or `commit` last returned for this step. */
  readonly result: unknown;
  readonly transactionId: string;
}

/**
 * What a participant does for one step: `run` and `compensate` in a saga, or `prepare`, `commit` and `abort`
 * in a two-phase commit. Each takes effect at most once. `run` and `prepare` refuse by throwing a
 * `HoldfastError`.
 */
export interface Action<Input = unknown, Tables = AnyTables> {
  /** Validates the input. */
  readonly input?: StandardSchemaV1<unknown, Input> | undefined;
  /** `prepare` locks these keys until the outcome. `run` and `compensate` wait until they are not locked. */
  keys?(input: Input): readonly string[];
  run?(context: ActionContext<Input, Tables>): unknown;
  /** Called only if `run` has taken effect. */
  compensate?(context: ActionContext<Input, Tables>): unknown;
  /** Checks that `commit` will succeed. Without it the participant always votes yes. */
  prepare?(context: ActionContext<Input, Tables>): unknown;
  /** Applies the change. It is retried until it succeeds. */
  commit?(context: ActionContext<Input, Tables>): unknown;
  /** Undoes what `prepare` wrote, if anything. */
  abort?(context: ActionContext<Input, Tables>): unknown;
  /**
   * For effects outside the database, such as invalidating a cache. It runs at least once after `run`,
   * `compensate` or `commit` is durable, and before the locks are released.
   */
  after?(context: Omit<ActionContext<Input, Tables>, 'tx'> & { readonly phase: Phase }): unknown;
}
