import { elementAt, none } from './ints.ts';
import type { SessionOrderedHistory } from './layout.ts';
import { hasUnknownOutcome, isRead, operationCodes } from './operation.ts';
import { VisibleWrites } from './visible.ts';

/** The acknowledged writes, which are visible from their place in their session. */
export function acknowledgedWrites(layout: SessionOrderedHistory): VisibleWrites {
  const isSeen = (operation: number): boolean =>
    !isRead(elementAt(layout.code, operation)) && !hasUnknownOutcome(elementAt(layout.code, operation));
  return new VisibleWrites(layout, layout.filter(isSeen));
}

/** Returns the writes with an unknown outcome, which become visible only at the reads that saw them. */
export function unknownWrites(layout: SessionOrderedHistory, source: Int32Array): VisibleWrites {
  const readAt = layout.filter((operation) => {
    const write = elementAt(source, operation);
    const isSeen =
      write !== none && write < layout.count && hasUnknownOutcome(elementAt(layout.code, write));
    return isSeen && !layout.isFinal(operation);
  });
  return new VisibleWrites(layout, readAt, source);
}

export type DeleteIndex = ReturnType<typeof indexDeletes>;

/** Returns the acknowledged deletes and, grouped by key, the deletes with an unknown outcome. */
export function indexDeletes(layout: SessionOrderedHistory) {
  const ofKind = (kind: number) => layout.filter((operation) => elementAt(layout.code, operation) === kind);
  return {
    acknowledged: new VisibleWrites(layout, ofKind(operationCodes.delete)),
    unknown: Map.groupBy(ofKind(operationCodes.unknownDelete), (operation) =>
      elementAt(layout.key, operation),
    ),
  };
}
