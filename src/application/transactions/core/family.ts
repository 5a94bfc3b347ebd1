import { limits } from '../limits.ts';

/**
 * The shared record of the children that one step of a saga runs, each at a position. It is a row of its own,
 * so that their progress neither rewrites nor grows the parent's record. Invariants: at most `concurrency`
 * children have a slot. The parent is never aborted after a child has taken an irreversible step.
 */
export interface ChildSagaFamily {
  readonly id: string;
  readonly parentId: string;
  readonly concurrency: number;
  readonly collectsFailures: boolean;
  total: number;
  /** Children start in the order of their positions. */
  startedCount: number;
  committedCount: number;
  failedCount: number;
  /** The children that are running or being compensated, and have not reported their end. */
  active: number[];
  /**
   * The active children that wait for a retry, or whose own children all do. With `collectsFailures`, their
   * slots go to other children.
   */
  yielded?: number[];
  /** The yielded positions whose retry is due, in order, each with the saga to wake. */
  dueRetries?: { readonly position: number; readonly sagaId: string }[];
  /** The positions of the active child sagas that have permission to take an irreversible step. */
  pivotHolders: number[];
  /** Set once a finished child, or the parent itself, has taken a step that cannot be undone. */
  isIrreversible: boolean;
  /** The parent is aborted, so no further child starts. */
  isStopped?: boolean;
  /** Set once compensation has begun. The children before this position have not been compensated yet. */
  compensatedFrom?: number;
  /** An effect of a child could not be compensated. */
  hasAbandoned?: boolean;
  firstFailedPosition?: number;
}

/** Whether the children keep their parent from being aborted or cancelled. */
export const preventsParentSagaAbort = (family: ChildSagaFamily): boolean =>
  family.isIrreversible || family.pivotHolders.length > 0;

export const hasRunAllChildSagas = (family: ChildSagaFamily): boolean =>
  family.startedCount === family.total && family.active.length === 0;

export const hasCompensatedAllChildSagas = (family: ChildSagaFamily): boolean =>
  family.compensatedFrom === 0 && family.active.length === 0;

const hasRoom = (family: ChildSagaFamily): boolean => family.active.length < family.concurrency;

/** A release that knows no yielding may have ended a child without removing it from that list. */
function yieldedOf({ yielded = [], active }: ChildSagaFamily): number[] {
  if (yielded.length === 0) return yielded;

  const positions = new Set(active);
  return yielded.filter((position) => positions.has(position));
}

const freeSlotCountOf = (family: ChildSagaFamily): number =>
  Math.max(0, family.concurrency - family.active.length + yieldedOf(family).length);

export function yieldChildSagaSlot(family: ChildSagaFamily, position: number): void {
  family.yielded = [...new Set([...yieldedOf(family), position])];
}

export const hasYieldedSlot = (family: ChildSagaFamily, position: number): boolean =>
  yieldedOf(family).includes(position);

/** Queues a retry for the next free slot. Returns false if the position has a slot already. */
export function requestSlotForRetry(family: ChildSagaFamily, position: number, sagaId: string): boolean {
  if (!hasYieldedSlot(family, position)) return false;

  family.dueRetries ??= [];
  if (!family.dueRetries.some((each) => each.sagaId === sagaId))
    family.dueRetries.push({ position, sagaId });
  return true;
}

/** Gives the free slots to retries that are due, and returns the ids of their sagas. */
export function takeChildSagasToRetry(family: ChildSagaFamily): string[] {
  const { dueRetries } = family;
  if (dueRetries === undefined) return [];

  // The descendants of one child share its slot.
  const yielded = new Set(yieldedOf(family));
  let freeCount = freeSlotCountOf(family);
  for (const { position } of dueRetries) {
    if (freeCount > 0 && yielded.delete(position)) freeCount -= 1;
  }

  family.yielded = [...yielded];
  family.dueRetries = dueRetries.filter(({ position }) => yielded.has(position));
  return dueRetries.filter(({ position }) => !yielded.has(position)).map(({ sagaId }) => sagaId);
}

function startableCountOf(family: ChildSagaFamily): number {
  const yieldedCount = family.collectsFailures ? yieldedOf(family).length : 0;
  if (family.isStopped || yieldedCount >= limits.retryingChildrenMax) return 0;

  const freeCount = Math.max(0, family.concurrency - family.active.length + yieldedCount);
  return Math.min(family.total - family.startedCount, freeCount);
}

/** Whether nothing can happen among these children before one of them is retried. */
export const waitsOnlyForRetries = (family: ChildSagaFamily): boolean =>
  family.active.length > 0 &&
  yieldedOf(family).length === family.active.length &&
  startableCountOf(family) === 0;

/** Activates as many new child sagas as the concurrency limit allows, and returns their positions. */
export function takeChildSagasToStart(family: ChildSagaFamily): number[] {
  const activeCount = family.active.length;

  const end = family.startedCount + startableCountOf(family);
  while (family.startedCount < end) {
    family.active.push(family.startedCount);
    family.startedCount += 1;
  }
  return family.active.slice(activeCount);
}

/** Reactivates finished child sagas for compensation, in reverse order, and returns their positions. */
export function takeChildSagasToCompensate(family: ChildSagaFamily): number[] {
  const activeCount = family.active.length;

  while (family.compensatedFrom !== undefined && family.compensatedFrom > 0 && hasRoom(family)) {
    family.compensatedFrom -= 1;
    // A child that is still active is not added again: it was cancelled when the compensation began.
    if (!family.active.includes(family.compensatedFrom)) family.active.push(family.compensatedFrom);
  }
  return family.active.slice(activeCount);
}

export function recordChildSagaEnd(family: ChildSagaFamily, position: number, hasCommitted: boolean): void {
  family.active = family.active.filter((each) => each !== position);
  if (family.compensatedFrom !== undefined) return;

  if (hasCommitted) {
    family.committedCount += 1;
  } else if (family.collectsFailures && !family.isStopped) {
    recordChildSagaFailure(family, position);
  }
}

export function recordChildSagaFailure(family: ChildSagaFamily, position: number): void {
  family.failedCount += 1;
  family.firstFailedPosition ??= position;
}
