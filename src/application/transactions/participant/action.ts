import type { StandardSchemaV1 } from '@standard-schema/spec';
import type { Json } from '../../../foundation/schema/index.ts';
import type { AnyTables, Transaction } from '../../../storage/database/index.ts';
import type { ParticipantPhase } from '../core/participation.ts';

/** The input is stored as JSON. The first branch lets `Input` be inferred from a handler's annotation. */
type Stored<Input> = [Input] extends [Json<Input>] ? Input : Json<Input>;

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
  keys?(input: Stored<Input>): readonly string[];
  run?(context: ActionContext<Stored<Input>, Tables>): unknown;
  /** Called only if `run` has taken effect. */
  compensate?(context: ActionContext<Stored<Input>, Tables>): unknown;
  /** Checks that `commit` will succeed. Without it the participant always votes yes. */
  prepare?(context: ActionContext<Stored<Input>, Tables>): unknown;
  /** Applies the change. It is retried until it succeeds. */
  commit?(context: ActionContext<Stored<Input>, Tables>): unknown;
  /** Undoes what `prepare` wrote, if anything. */
  abort?(context: ActionContext<Stored<Input>, Tables>): unknown;
  /**
   * For effects outside the database, such as invalidating a cache. It runs at least once after `run`,
   * `compensate` or `commit` is durable, and before the locks are released.
   */
  after?(
    context: Omit<ActionContext<Stored<Input>, Tables>, 'tx'> & { readonly phase: ParticipantPhase },
  ): unknown;
}
