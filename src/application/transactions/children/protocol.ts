/**
 * The protocol between a parent saga and its child sagas. A child needs permission, recorded in its
 * `ChildSagaFamily` (the shared record of one step's children), to take an irreversible step or to abort, and
 * reports when it has ended. Permission is given while the whole tree of sagas is locked, so if one child
 * requests an irreversible step and another requests an abort, the first request wins.
 */
import { must } from '../../../foundation/std/index.ts';
import {
  abortParentSaga,
  cancelChildSaga,
  denyChildSagaAbort,
  hasIrreversibleEffect,
  markWaitingForChildSagas,
  parentSagaLinkOf,
} from '../core/child.ts';
import {
  type ChildSagaFamily,
  hasCompensatedAllChildSagas,
  hasRunAllChildSagas,
  hasYieldedSlot,
  preventsParentSagaAbort,
  recordChildSagaEnd,
  recordChildSagaFailure,
  takeChildSagasToCompensate,
  takeChildSagasToRetry,
  takeChildSagasToStart,
  waitsOnlyForRetries,
  yieldChildSagaSlot,
} from '../core/family.ts';
import {
  cancellationFailure,
  finishTransaction,
  releaseLeaseUntil,
  type TransactionRecord,
  transactionStateOf,
  wakeTransaction,
} from '../core/record.ts';
import { isSagaCancellationPending } from '../core/saga.ts';
import type { ChildSagaSlot, SagaTree } from './tree.ts';

/**
 * Handles a child saga's request for a permission, or its report that it has ended. Afterwards the child is
 * scheduled to run, unless it has to wait.
 */
export async function handleChildSagaRequest(tree: SagaTree, child: TransactionRecord): Promise<void> {
  const link = parentSagaLinkOf(child);
  const { request } = link;
  link.request = undefined;
  releaseLeaseUntil(child, tree.nowMs);
  if (isSagaCancellationPending(child)) return;

  const family = await tree.family(link.familyId);
  if (request === 'pivot') await answerPivot(tree, child, family);
  else if (request === 'report') await takeReport(tree, child, family);
  else if (!link.isAbortGranted) await answerAbort(tree, child, family);
}

/** Lets a parent wait for its children, or for their compensation if it is aborted. */
export async function suspendUntilChildSagasEnd(
  tree: SagaTree,
  parent: TransactionRecord,
  family: ChildSagaFamily,
): Promise<void> {
  tree.families.set(family.id, family);
  markWaitingForChildSagas(parent, family.id);

  if (isSagaCancellationPending(parent)) {
    family.isStopped = true;
    wakeTransaction(parent, tree.nowMs);
  } else if (parent.decision === 'abort' && family.compensatedFrom === undefined) {
    family.isStopped = true;
    family.compensatedFrom = family.startedCount;
    for (const child of await tree.childrenAt(family, family.active)) cancelChildSaga(child, tree.nowMs);
  }
}

/** Starts further children up to the concurrency limit. */
async function startChildSagas(tree: SagaTree, family: ChildSagaFamily): Promise<void> {
  const starting = tree.isCompensating ? [] : takeChildSagasToStart(family);
  for (const child of await tree.childrenAt(family, starting)) {
    // Permissions that are already certain to be granted are stored with the new child, so that it does not
    // have to request them.
    parentSagaLinkOf(child).isPivotGranted = family.isIrreversible;
    parentSagaLinkOf(child).mustSucceed = family.isIrreversible && !family.collectsFailures;
    wakeTransaction(child, tree.nowMs);
  }
}

/** Yields the first of these slots, and each further one whose saga then waits for nothing but retries. */
export async function yieldSlots(tree: SagaTree, slots: readonly ChildSagaSlot[]): Promise<void> {
  for (const { family, position } of slots) {
    yieldChildSagaSlot(family, position);
    // A new child goes before other retries here, or those that always fail would pass the slots around.
    await startChildSagas(tree, family);
    if (!waitsOnlyForRetries(family)) return;
  }
}

/** Retries, starts or compensates children in the free slots, and wakes the parent when none is left. */
export async function advanceChildSagas(tree: SagaTree, family: ChildSagaFamily): Promise<void> {
  for (const child of await tree.load(takeChildSagasToRetry(family))) {
    const slots = await tree.slotsOf(child);
    const hasAllSlots = !slots.some((slot) => hasYieldedSlot(slot.family, slot.position));
    if (hasAllSlots) parentSagaLinkOf(child).lacksSlot = undefined;
    wakeTransaction(child, tree.nowMs);
  }
  await startChildSagas(tree, family);

  for (const child of await tree.childrenAt(family, takeChildSagasToCompensate(family)))
    cancelChildSaga(child, tree.nowMs);

  const isOver = family.isStopped ? hasCompensatedAllChildSagas(family) : hasRunAllChildSagas(family);
  if (isOver) wakeTransaction(await tree.parentOf(family), tree.nowMs);
}

async function answerPivot(
  tree: SagaTree,
  child: TransactionRecord,
  family: ChildSagaFamily,
): Promise<void> {
  if (await stopIfAborted(tree, family)) return cancelChildSaga(child, tree.nowMs);

  parentSagaLinkOf(child).isPivotGranted = true;
  await setPin(tree, child, 'held');
}

/** Returns whether an ancestor is aborted or cancelled. If so, the sagas in between are aborted too. */
async function stopIfAborted(tree: SagaTree, family: ChildSagaFamily): Promise<boolean> {
  if (family.isStopped) return true;
  if (preventsParentSagaAbort(family)) return false;

  const parent = await tree.parentOf(family);
  const outer = parent.parent && (await tree.family(parent.parent.familyId));
  const isAborted =
    parent.isCancelled === true ||
    parent.decision === 'abort' ||
    (outer !== undefined && (await stopIfAborted(tree, outer)));
  if (!isAborted) return false;

  family.isStopped = true;
  abortParentSaga(parent, cancellationFailure, tree.nowMs);
  return true;
}

async function answerAbort(
  tree: SagaTree,
  child: TransactionRecord,
  family: ChildSagaFamily,
): Promise<void> {
  const link = parentSagaLinkOf(child);
  if (!hasIrreversibleEffect(child)) {
    link.isPivotGranted = false;
    await setPin(tree, child, 'released');
  } else if (family.collectsFailures) {
    await setPin(tree, child, 'permanent');
  }

  link.isAbortGranted = family.collectsFailures || (await abortUpwards(tree, child, child));
  if (!link.isAbortGranted) denyChildSagaAbort(child, tree.nowMs);
}

/**
 * Aborts the ancestors of `member`, up to the root saga or to a saga that runs with `collectFailures`.
 * Returns false, and changes nothing, if any of these sagas is past a pivot (an irreversible step).
 */
async function abortUpwards(
  tree: SagaTree,
  member: TransactionRecord,
  refuser: TransactionRecord,
): Promise<boolean> {
  if (hasIrreversibleEffect(member)) return false;
  if (member.parent === undefined) return true;

  const family = await tree.family(member.parent.familyId);
  if (family.collectsFailures || family.isStopped) return true;
  if (preventsParentSagaAbort(family)) return false;

  const parent = await tree.parentOf(family);
  if (!(await abortUpwards(tree, parent, refuser))) return false;

  family.isStopped = true;
  recordChildSagaFailure(family, member.parent.position);
  abortParentSaga(parent, must(refuser.cause, 'the cause of an abort'), tree.nowMs);
  return true;
}

async function takeReport(
  tree: SagaTree,
  child: TransactionRecord,
  family: ChildSagaFamily,
): Promise<void> {
  const link = parentSagaLinkOf(child);
  child.decision ??= 'commit';
  finishTransaction(child, tree.nowMs);

  // A new release may make a step final (last, with no compensation) after it has run. Unless the children's
  // shared record (`ChildSagaFamily`) permitted the step as irreversible, it still counts as compensable.
  const wasGranted = family.pivotHolders.includes(link.position);
  await setPin(tree, child, wasGranted && hasIrreversibleEffect(child) ? 'permanent' : 'released');

  if (transactionStateOf(child) === 'abandoned') family.hasAbandoned = true;
  recordChildSagaEnd(family, link.position, child.decision === 'commit');
  if (waitsOnlyForRetries(family)) await yieldSlots(tree, (await tree.slotsOf(child)).slice(1));
}

/**
 * Records whether a child has taken an irreversible step. If so, the step that runs it becomes a pivot in
 * every ancestor.
 */
async function setPin(
  tree: SagaTree,
  child: TransactionRecord,
  pin: 'held' | 'released' | 'permanent',
): Promise<void> {
  const { familyId, position } = parentSagaLinkOf(child);
  const family = await tree.family(familyId);
  const wasPinned = preventsParentSagaAbort(family);

  family.pivotHolders = family.pivotHolders.filter((each) => each !== position);
  if (pin === 'held') family.pivotHolders.push(position);
  if (pin === 'permanent') family.isIrreversible = true;
  if (preventsParentSagaAbort(family) === wasPinned) return;

  const parent = await tree.parentOf(family);
  for (const step of parent.steps) {
    if (step.familyId === familyId) step.isPivot = preventsParentSagaAbort(family);
  }
  if (parent.parent !== undefined)
    await setPin(tree, parent, hasIrreversibleEffect(parent) ? 'held' : 'released');
}
