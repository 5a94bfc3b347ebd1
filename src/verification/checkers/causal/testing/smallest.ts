import { must } from '../../../../foundation/std/index.ts';
import type { CausalOperation } from '../history.ts';
import type { Mark } from '../recorder.ts';
import { SessionGuaranteeChecker } from './guarantees.ts';
import { buildCausalHistory, type RecordedOperation } from './recorded.ts';
import { isCausallyConsistent } from './reference.ts';

/**
 * The ways in which operations can be inconsistent: they depend on each other, a read returns nothing or an
 * overwritten value, or no order of the writes explains all reads.
 */
export type ViolationCategory = 'circular' | 'lost' | 'overwritten' | 'conflict';

/**
 * Returns the size of the smallest subset of operations that has this category of violation, by trying all
 * subsets. No counter-example can be smaller. The history must be short and have no final states, and its
 * gets must report which delete they saw.
 */
export function smallestViolationSize(
  operations: readonly RecordedOperation[],
  way: ViolationCategory,
): number {
  let sets: readonly (readonly number[])[] = [[]];
  for (let size = 1; size <= operations.length; size++) {
    sets = sets.flatMap((set) => {
      const first = (set.at(-1) ?? -1) + 1;
      return Array.from({ length: operations.length - first }, (_, index) => [...set, first + index]);
    });
    const chosen = (set: readonly number[]): readonly RecordedOperation[] =>
      set.map((index) => must(operations[index], 'an operation'));
    if (sets.some((set) => hasViolationOfCategory(chosen(set), way))) return size;
  }
  return Number.POSITIVE_INFINITY;
}

/** Whether these operations are inconsistent on their own. They must include the writes that they read. */
export function hasViolationOfCategory(
  operations: readonly RecordedOperation[],
  way: ViolationCategory,
): boolean {
  const written = new Set(operations.map(({ operation }) => writtenBy(operation)));
  const isWhole = operations.every(({ operation }) => {
    const mark = seenBy(operation);
    return mark === undefined || written.has(mark);
  });
  return isWhole && isWrongIn(operations, way);
}

function isWrongIn(operations: readonly RecordedOperation[], way: ViolationCategory): boolean {
  if (way === 'conflict') return !isCausallyConsistent(buildCausalHistory(operations));
  const guarantees = new SessionGuaranteeChecker(operations);
  if (way === 'circular') return !guarantees.isAcyclic();
  return [...guarantees.brokenReads()].some(([read]) => {
    const hasSeen = seenBy(must(operations[read], 'a read').operation) !== undefined;
    return hasSeen === (way === 'overwritten');
  });
}

function writtenBy(operation: CausalOperation): Mark | undefined {
  if (operation.type === 'put') return operation.value;
  return operation.type === 'delete' ? operation.id : undefined;
}

function seenBy(operation: CausalOperation): Mark | undefined {
  if (operation.type === 'get') return operation.value;
  return operation.type === 'absent' ? operation.by : undefined;
}
