import { bookkeeping, type Queryable } from '../../../storage/database/index.ts';
import type { TransactionLog } from '../coordinator/log.ts';
import {
  type ChildrenProgress,
  type TransactionDetails,
  transactionDetailsOf,
} from '../coordinator/status.ts';
import type { ChildSagaFamily } from '../core/family.ts';
import type { TransactionRecord } from '../core/record.ts';
import { limits } from '../limits.ts';
import { readChildSagaFamily, readChildSagas } from './rows.ts';

/**
 * Returns the details of a saga and of some of its descendants. Each deeper level includes fewer child sagas.
 */
export async function sagaDetailsWithChildren(
  log: TransactionLog,
  database: Queryable,
  record: TransactionRecord,
  shownMax: number = limits.shownChildrenMax,
): Promise<TransactionDetails> {
  const details = transactionDetailsOf(record);
  const steps: TransactionDetails['steps'][number][] = [];

  for (const [index, step] of details.steps.entries()) {
    const familyId = record.steps[index]?.familyId;
    if (familyId === undefined || !log.hasChildren) {
      steps.push(step);
      continue;
    }

    const family = await readChildSagaFamily(log, bookkeeping(database), familyId);
    const shown: TransactionDetails[] = [];
    for (const child of await readChildSagas(log, familyId, shownPositions(family, shownMax))) {
      shown.push(await sagaDetailsWithChildren(log, database, child, Math.floor(shownMax / 3)));
    }
    steps.push({ ...step, children: { ...countsOf(family), shown } });
  }
  return { ...details, steps };
}

/**
 * Selects the child sagas to show: the first that failed, then the longest-running, and then the most recent.
 */
function shownPositions(
  { firstFailedPosition, active, startedCount }: ChildSagaFamily,
  count: number,
): number[] {
  const latest = Array.from(
    { length: Math.min(count, startedCount) },
    (_, index) => startedCount - 1 - index,
  );
  const positions = new Set([firstFailedPosition ?? [], active, latest].flat());
  return [...positions].slice(0, count).sort((a, b) => a - b);
}

function countsOf(family: ChildSagaFamily): Omit<ChildrenProgress, 'shown'> {
  const {
    total,
    startedCount,
    committedCount,
    failedCount,
    active,
    compensatedFrom = startedCount,
  } = family;
  const compensatingCount = active.filter((position) => position >= compensatedFrom).length;
  return {
    total,
    started: startedCount,
    active: active.length,
    committed: committedCount,
    failed: failedCount,
    compensated: startedCount - compensatedFrom - compensatingCount,
  };
}
