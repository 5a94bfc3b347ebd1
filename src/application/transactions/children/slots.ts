/**
 * With `collectFailures`, a child saga that waits for a retry gives up its slot within `concurrency`, so that
 * its siblings run. So does an ancestor whose children all wait. Before its next attempt, the child takes
 * these slots again, its own first.
 */
import { parentSagaLinkOf } from '../core/child.ts';
import { requestSlotForRetry } from '../core/family.ts';
import { draftNextTransactionVersion, releaseLeaseUntil, type TransactionRecord } from '../core/record.ts';
import { applySagaStepOutcome, type SagaStepOutcome, withdrawSagaStepAttempt } from '../core/saga.ts';
import { limits } from '../limits.ts';
import { yieldSlots } from './protocol.ts';
import type { SagaTree } from './tree.ts';

export function makesChildWaitForRetry(record: TransactionRecord, outcome: SagaStepOutcome): boolean {
  if (record.parent === undefined || outcome.type === 'done') return false;

  const trial = draftNextTransactionVersion(record, record.updatedMs);
  applySagaStepOutcome(trial, outcome, record.updatedMs);
  return !trial.isLeased && trial.failures > record.failures;
}

/** Frees the slot of a child whose attempt has failed, and those of the ancestors that only wait. */
export async function yieldSlotUntilRetry(tree: SagaTree, child: TransactionRecord): Promise<void> {
  // A cancellation has arrived during the attempt, so the child goes on at once.
  if (child.isLeased) return handBack(child, tree.nowMs);

  const slots = await tree.slotsOf(child);
  if (!slots.some(({ family }) => family.collectsFailures && !family.isStopped)) return;

  parentSagaLinkOf(child).lacksSlot = true;
  await yieldSlots(tree, slots);
}

/** Queues a child whose retry is due for the first slot that it lacks. `advanceChildSagas` then wakes it. */
export async function awaitSlotForRetry(tree: SagaTree, child: TransactionRecord): Promise<void> {
  const link = parentSagaLinkOf(child);
  const slots = await tree.slotsOf(child);
  const isQueued = slots.some(({ family, position }) => requestSlotForRetry(family, position, child.id));
  if (!isQueued) link.lacksSlot = undefined;

  // The due time is for a rollback to a release that knows no queue, and would never wake the child.
  handBack(child, tree.nowMs + (isQueued ? limits.stuckRetryMs : 0));
}

function handBack(child: TransactionRecord, dueMs: number): void {
  withdrawSagaStepAttempt(child, dueMs);
  releaseLeaseUntil(child, dueMs);
}
