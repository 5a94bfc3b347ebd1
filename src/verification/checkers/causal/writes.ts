import { at, none } from './ints.ts';
import type { HistoryLayout } from './layout.ts';
import { code, hasUnknownOutcome, isRead } from './operation.ts';
import { VisibleWrites } from './visible.ts';

/** The acknowledged writes, which are visible from their place in their session. */
export function acknowledgedWrites(layout: HistoryLayout): VisibleWrites {
  const isSeen = (operation: number): boolean =>
    !isRead(at(layout.code, operation)) && !hasUnknownOutcome(at(layout.code, operation));
  return new VisibleWrites(layout, layout.filter(isSeen));
}

/** Returns the writes with an unknown outcome, which become visible only at the reads that saw them. */
export function unknownWrites(layout: HistoryLayout, source: Int32Array): VisibleWrites {
  const readAt = layout.filter((operation) => {
    const write = at(source, operation);
    const isSeen = write !== none && write < layout.count && hasUnknownOutcome(at(layout.code, write));
    return isSeen && !layout.isFinal(operation);
  });
  return new VisibleWrites(layout, readAt, source);
}

export type DeleteIndex = ReturnType<typeof deletesOf>;

/** Returns the acknowledged deletes and, grouped by key, the deletes with an unknown outcome. */
export function deletesOf(layout: HistoryLayout) {
  const ofKind = (kind: number) => layout.filter((operation) => at(layout.code, operation) === kind);
  return {
    acknowledged: new VisibleWrites(layout, ofKind(code.delete)),
    unknown: Map.groupBy(ofKind(code.unknownDelete), (operation) => at(layout.key, operation)),
  };
}
