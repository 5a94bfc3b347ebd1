/**
 * With `collectFailures`, a child saga that waits for a retry gives up its slot within `concurrency`, so that
 * its siblings run. It takes a slot again before its next attempt.
 */
import { parentSagaLinkOf } from '../core/child.ts';
import { requestSlotForRetry, yieldChildSagaSlot } from '../core/family.ts';
import { draftNextTransactionVersion, releaseLeaseUntil, type TransactionRecord } from '../core/record.ts';
import { applySagaStepOutcome, type SagaStepOutcome, withdrawSagaStepAttempt } from '../core/saga.ts';
import { limits } from '../limits.ts';
import { startChildSagas } from './protocol.ts';
import type { SagaTree } from './tree.ts';

export function makesChildWaitForRetry(record: TransactionRecord, outcome: SagaStepOutcome): boolean {
  if (record.parent === undefined || outcome.type === 'done') return false;

  const trial = draftNextTransactionVersion(record, record.updatedMs);
  applySagaStepOutcome(trial, outcome, record.updatedMs);
  return !trial.isLeased && trial.failures > record.failures;
}

/** Frees the slot of a child whose attempt has failed, or that of an ancestor that waits only for it. */
export async function yieldSlotUntilRetry(tree: SagaTree, child: TransactionRecord): Promise<void> {
  // A cancellation has arrived during the attempt, so the child goes on at once.
  if (child.isLeased) return handBack(child, tree.nowMs);

  let link = child.parent;
  while (link !== undefined) {
    const { familyId, position } = link;
    const family = await tree.family(familyId);
    if (family.collectsFailures && !family.isStopped) {
      yieldChildSagaSlot(family, position);
      parentSagaLinkOf(child).yieldedSlot = { familyId, position };
      // A new child goes before other retries here, or those that always fail would pass the slots around.
      return startChildSagas(tree, family);
    }

    link = family.active.length === 1 ? (await tree.parentOf(family)).parent : undefined;
  }
}

/** Queues a child whose retry is due. `advanceChildSagas` wakes it when it has a slot. */
export async function awaitSlotForRetry(tree: SagaTree, child: TransactionRecord): Promise<void> {
  const link = parentSagaLinkOf(child);
  const slot = link.yieldedSlot;
  const isQueued =
    slot !== undefined && requestSlotForRetry(await tree.family(slot.familyId), slot.position, child.id);
  if (!isQueued) link.yieldedSlot = undefined;

  // The due time is for a rollback to a release that knows no queue, and would never wake the child.
  handBack(child, tree.nowMs + (isQueued ? limits.stuckRetryMs : 0));
}

function handBack(child: TransactionRecord, dueMs: number): void {
  withdrawSagaStepAttempt(child, dueMs);
  releaseLeaseUntil(child, dueMs);
}
