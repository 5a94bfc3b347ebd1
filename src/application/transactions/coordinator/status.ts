import { parseTraceparent } from '../../../network/calls/index.ts';
import {
  mayCancelTransaction,
  type OperatorStepDecision,
  type StepState,
  type TransactionRecord,
  type TransactionState,
  transactionStateOf,
} from '../core/record.ts';
import { mayOperatorAbortSaga, skippableSteps } from '../core/resolution.ts';

/**
 * The status that anyone who knows the transaction's id may see. It contains no input, results or error
 * messages.
 */
export interface TransactionStatus {
  readonly id: string;
  readonly name: string;
  readonly kind: '2pc' | 'saga';
  readonly state: TransactionState;
  readonly steps: readonly {
    readonly name: string;
    readonly state: StepState;
    readonly attempts: number;
  }[];
}

/** The details shown to operators. Times are milliseconds since the Unix epoch. */
export interface TransactionDetails extends TransactionStatus {
  readonly steps: readonly (TransactionStatus['steps'][number] & {
    readonly compensationAttempts?: number | undefined;
    readonly error?: string | undefined;
    readonly children?: ChildrenProgress | undefined;
  })[];
  /** For a child saga: its parent, and its position among the parent's items or loop iterations. */
  readonly parent?: { readonly id: string; readonly position: number } | undefined;
  readonly decision?: 'commit' | 'abort' | undefined;
  /** Why the transaction was aborted or abandoned. */
  readonly cause?: string | undefined;
  readonly startedBy?: string | undefined;
  readonly traceId?: string | undefined;
  readonly createdMs: number;
  readonly updatedMs: number;
  /** When a timer ends or the next attempt is made. */
  readonly nextMs?: number | undefined;
  readonly mayCancel: boolean;
  readonly mayRetry: boolean;
  /** The failing step that an operator may skip, and whether the saga may be aborted from it instead. */
  readonly skippable?: string | undefined;
  readonly mayAbort?: boolean | undefined;
  readonly resolutions?: readonly OperatorStepDecision[] | undefined;
}

/** The counts of a step's child sagas, and the details of a few failed, active and recent children. */
export interface ChildrenProgress {
  readonly total: number;
  readonly started: number;
  readonly active: number;
  readonly committed: number;
  readonly failed: number;
  readonly compensated: number;
  readonly shown: readonly TransactionDetails[];
}

export function transactionDetailsOf(record: TransactionRecord): TransactionDetails {
  const { id, name, kind, decision, startedBy, createdMs, updatedMs } = record;
  return {
    ...{ id, name, kind, state: transactionStateOf(record), decision, startedBy, createdMs, updatedMs },
    steps: record.steps.map(({ name, state, attempts, compensationAttempts, error }) => {
      return { name, state, attempts, compensationAttempts, error };
    }),
    parent: record.parent && { id: record.parent.id, position: record.parent.position },
    cause: record.cause?.message,
    traceId: parseTraceparent(record.traceparent, undefined)?.traceId,
    nextMs: record.isLeased ? undefined : (record.dueMs ?? undefined),
    skippable: skippableSteps(record)[0],
    mayAbort: mayOperatorAbortSaga(record),
    resolutions: record.resolutions,
    mayRetry: record.failures > 0,
    mayCancel: record.isCancelled !== true && mayCancelTransaction(record),
  };
}

export function transactionStatusOf({
  id,
  name,
  kind,
  state,
  steps,
}: TransactionStatus): TransactionStatus {
  return {
    id,
    name,
    kind,
    state,
    steps: steps.map(({ name, state, attempts }) => ({ name, state, attempts })),
  };
}
