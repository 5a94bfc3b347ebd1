import type { Logger } from '../../../foundation/telemetry/index.ts';
import { type TransactionRecord, transactionStateOf } from '../core/record.ts';
import { limits } from '../limits.ts';
import { describeUnstoredResultFields } from '../values.ts';

/**
 * Logs what an operator should know about a stored change. `thrown` is the original error, which supplies the
 * stack trace that the record lacks.
 */
export function logTransactionChange(
  log: Logger,
  record: TransactionRecord,
  before: TransactionRecord,
  thrown: unknown,
): void {
  const { id, name, cause, failures, finishedMs, steps } = record;
  const about = { transaction: id, name };
  for (const [index, { name: step, lost }] of steps.entries()) {
    if (lost === undefined || before.steps[index]?.lost !== undefined) continue;
    log.warn({
      status: 'result not stored',
      ...about,
      step,
      error: describeUnstoredResultFields(step, lost),
    });
  }
  const isGivenUp = cause?.code === 'unavailable' || cause?.code === 'unknown';
  if (record.kind === 'saga' && isGivenUp && before.cause === undefined) {
    const error = thrown ?? steps.find((step) => step.name === cause.step)?.error;
    log.warn({ status: 'saga given up', ...about, step: cause.step, error });
  }
  const isNowStuck = failures >= limits.stuckAfterFailures && before.failures < limits.stuckAfterFailures;
  if (isNowStuck || (failures === 1 && before.failures === 0)) {
    const step = steps.find(({ state, error }) => error && /^(running|compensating|prepared)$/.test(state));
    const fields = { ...about, step: step?.name, error: thrown ?? step?.error };
    if (isNowStuck) log.error({ status: 'transaction stuck', ...fields });
    else log.warn({ status: 'step will be retried', ...fields });
  }

  if (finishedMs === undefined || record.parent !== undefined) return;
  const duration_ms = Math.round(finishedMs - record.createdMs);
  log.info('transaction finished', { ...about, state: transactionStateOf(record), duration_ms });
}
