/** How an operator resolves a saga that cannot end by itself. Each resolution is recorded in the saga. */
import {
  mayCancelTransaction,
  type OperatorStepDecision,
  releaseLeaseUntil,
  type TransactionRecord,
} from './record.ts';
import {
  abandonCompensation,
  currentSagaStep,
  markSagaAborted,
  mayHaveIrreversibleEffect,
} from './saga.ts';

/** Whether the saga has a failing step or compensation that a cancellation would not end. */
export const mayOperatorSkipSagaStep = (record: TransactionRecord): boolean =>
  record.kind === 'saga' && record.failures > 0 && !mayCancelTransaction(record);

/** Whether the saga is failing at a step from which it could be compensated, if the step had no effect. */
export function mayOperatorAbortSaga(record: TransactionRecord): boolean {
  const step = currentSagaStep(record);
  if (!mayOperatorSkipSagaStep(record) || record.decision !== undefined || step === undefined) return false;
  if (step.kind === 'children' || record.parent?.mustSucceed === true) return false;

  const earlier = record.steps.slice(0, record.steps.indexOf(step));
  return (
    (step.isPivot === true || mayHaveIrreversibleEffect(step)) &&
    !earlier.some(({ isPivot }) => isPivot === true)
  );
}

/** Returns why the resolution does not apply, or undefined after applying it. */
export function applyOperatorStepDecision(
  record: TransactionRecord,
  resolution: OperatorStepDecision,
): string | undefined {
  const step = currentSagaStep(record);
  if (!mayOperatorSkipSagaStep(record) || step === undefined)
    return 'has no step that only an operator can end';
  if (step.name !== resolution.step) return `is at the step ${step.name}, not ${resolution.step}`;
  if (resolution.action === 'abort') {
    if (!mayOperatorAbortSaga(record)) return 'has passed the last step at which it could be aborted';
    if (record.isLeased) return 'is making an attempt, which may take effect: try again in a moment';
    markSagaAborted(record, {
      code: 'aborted',
      message: 'An operator has aborted the transaction.',
      step: step.name,
    });
  } else if (record.decision === 'abort') {
    abandonCompensation(record, step);
  } else step.state = 'skipped';
  step.hasEffect = false;
  record.failures = 0;
  delete record.interruptions;
  record.resolutions = [...(record.resolutions ?? []), resolution];
  // This fences the owner of an attempt in flight.
  record.epoch += 1;
  releaseLeaseUntil(record, resolution.atMs);
  return undefined;
}
