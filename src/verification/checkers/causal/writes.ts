import { elementAt, noOperationIndex } from './ints.ts';
import type { SessionOrderedHistory } from './layout.ts';
import { hasUnknownOutcome, isRead, operationCodes } from './operation.ts';
import { WriteVisibilityIndex } from './visible.ts';

/**
 * Returns an index of the acknowledged writes, each of which is visible from its own position in its session
 * onwards.
 */
export function acknowledgedWrites(layout: SessionOrderedHistory): WriteVisibilityIndex {
  const isSeen = (operation: number): boolean =>
    !isRead(elementAt(layout.code, operation)) && !hasUnknownOutcome(elementAt(layout.code, operation));
  return new WriteVisibilityIndex(layout, layout.filter(isSeen));
}

/** Returns the writes with an unknown outcome, which become visible only at the reads that saw them. */
export function writesWithUnknownOutcome(
  layout: SessionOrderedHistory,
  source: Int32Array,
): WriteVisibilityIndex {
  const readAt = layout.filter((operation) => {
    const write = elementAt(source, operation);
    const isSeen =
      write !== noOperationIndex &&
      write < layout.count &&
      hasUnknownOutcome(elementAt(layout.code, write));
    return isSeen && !layout.isFinal(operation);
  });
  return new WriteVisibilityIndex(layout, readAt, source);
}

export type DeleteOperationIndex = ReturnType<typeof indexDeleteOperations>;

/** Returns the acknowledged deletes and, grouped by key, the deletes with an unknown outcome. */
export function indexDeleteOperations(layout: SessionOrderedHistory) {
  const ofKind = (kind: number) => layout.filter((operation) => elementAt(layout.code, operation) === kind);
  return {
    acknowledged: new WriteVisibilityIndex(layout, ofKind(operationCodes.delete)),
    unknown: Map.groupBy(ofKind(operationCodes.unknownDelete), (operation) =>
      elementAt(layout.key, operation),
    ),
  };
}
