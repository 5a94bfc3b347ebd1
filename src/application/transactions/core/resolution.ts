/** How an operator resolves a transaction that cannot end by itself. Each resolution is recorded in it. */
import { must } from '../../../foundation/std/index.ts';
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
import { abandonCommitAt, participantsAwaitingDecision } from './two-phase.ts';

/** Whether the saga has a failing step or compensation that a cancellation would not end. */
const mayOperatorSkipSagaStep = (record: TransactionRecord): boolean =>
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

/** The failing steps that only an operator can end: a saga's current one, or participants of a commit. */
export function skippableSteps(record: TransactionRecord): readonly string[] {
  if (record.kind === '2pc') {
    const isCommitFailing = record.decision === 'commit' && record.failures > 0;
    return isCommitFailing ? participantsAwaitingDecision(record) : [];
  }

  const step = mayOperatorSkipSagaStep(record) ? currentSagaStep(record) : undefined;
  return step === undefined ? [] : [step.name];
}

/** Returns why the resolution does not apply, or undefined after applying it. */
export function applyOperatorStepDecision(
  record: TransactionRecord,
  resolution: OperatorStepDecision,
): string | undefined {
  const skippable = skippableSteps(record);
  if (skippable.length === 0) return 'has no step that only an operator can end';
  if (!skippable.includes(resolution.step))
    return `is at the step ${skippable.join(' and ')}, not ${resolution.step}`;

  const problem =
    record.kind === 'saga' ? resolveSagaStep(record, resolution) : resolveCommit(record, resolution);
  if (problem !== undefined) return problem;

  record.resolutions = [...(record.resolutions ?? []), resolution];
  // This fences the owner of an attempt in flight.
  record.epoch += 1;
  releaseLeaseUntil(record, resolution.atMs);
  return undefined;
}

function resolveCommit(
  record: TransactionRecord,
  { action, step }: OperatorStepDecision,
): string | undefined {
  if (action !== 'skip') return 'was decided as a commit, so a participant can only be skipped';

  abandonCommitAt(record, step);
  if (participantsAwaitingDecision(record).length === 0) record.failures = 0;
  return undefined;
}

function resolveSagaStep(record: TransactionRecord, { action }: OperatorStepDecision): string | undefined {
  const step = must(currentSagaStep(record), 'the failing step');
  if (action === 'abort') {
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
  return undefined;
}
