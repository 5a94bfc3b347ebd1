/**
 * The state changes of child sagas and their parent when another saga of the same tree is aborted, cancelled
 * or finished.
 */
import { must } from '../../../foundation/std/index.ts';
import {
  backOffTransaction,
  cancellationFailure,
  type Failure,
  type ParentSagaLink,
  releaseLeaseUntil,
  type TransactionRecord,
  type TransactionStepRecord,
  wakeTransaction,
} from './record.ts';
import { currentSagaStep, markSagaAborted } from './saga.ts';

export const parentSagaLinkOf = (child: TransactionRecord): ParentSagaLink =>
  must(child.parent, 'the parent of a child');

function isIrreversible({ isPivot, isFinal, hasEffect, state }: TransactionStepRecord): boolean {
  // A skipped pivot counts as having taken effect: only an operator can skip a pivot, and doing so declares
  // that it has.
  if (isPivot === true && state === 'skipped') return true;
  return (isPivot === true || isFinal === true) && hasEffect === true;
}

/** Whether a pivot or a final step, of the saga or of one of its children, may have taken effect. */
export const hasIrreversibleEffect = ({ steps }: TransactionRecord): boolean => steps.some(isIrreversible);

/**
 * Refuses a child's request to abort. Its failed step is retried, as it would be after a pivot of its own.
 */
export function denyChildSagaAbort(child: TransactionRecord, nowMs: number): void {
  delete child.decision;
  delete child.cause;

  const step = must(currentSagaStep(child), 'the step that refused');
  step.state = 'running';
  child.failures = Math.max(1, step.attempts);
  backOffTransaction(child, nowMs);
}

/**
 * Makes a child saga compensate its steps and then report its end to its parent, whether it is still running
 * or has already ended.
 */
export function cancelChildSaga(child: TransactionRecord, nowMs: number): void {
  parentSagaLinkOf(child).isAbortGranted = true;
  child.isCancelled = true;
  delete child.finishedMs;

  if (child.decision === 'commit') markSagaAborted(child, cancellationFailure);
  wakeTransaction(child, nowMs);
}

/** Aborts a parent that is waiting for its children. */
export function abortParentSaga(parent: TransactionRecord, cause: Failure, nowMs: number): void {
  if (parent.parent !== undefined) parent.parent.isAbortGranted = true;
  if (parent.decision !== undefined || parent.isCancelled === true) return;

  markSagaAborted(parent, { ...cause, step: currentSagaStep(parent)?.name });
  // The new fencing token stops a coordinator that is evaluating the children at this moment.
  parent.epoch += 1;
  releaseLeaseUntil(parent, nowMs);
}

/**
 * Releases a parent saga's lease until its child sagas have ended. The attempt count is reset, so the
 * iterations of a loop do not use up `attemptsMax`.
 */
export function markWaitingForChildSagas(parent: TransactionRecord, familyId: string): void {
  const step = must(currentSagaStep(parent), 'a step with children');
  step.familyId = familyId;
  step.hasEffect = true;

  if (parent.decision === 'abort') {
    step.compensationAttempts = 1;
  } else {
    step.state = 'waiting';
    step.attempts = 1;
  }
  parent.failures = 0;
  releaseLeaseUntil(parent, null);
}
