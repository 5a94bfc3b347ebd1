import type { ViolationEvidence } from './evidence.ts';
import { elementAt } from './ints.ts';
import type { SessionOrderedHistory } from './layout.ts';
import { operationCodes } from './operation.ts';

/** Finds two final states that differ in their value for a key. */
export function findFinalStateDivergence(layout: SessionOrderedHistory): ViolationEvidence | undefined {
  const first = new Map<number, number>();
  for (let read = elementAt(layout.start, layout.sessionCount); read < layout.count; read++) {
    const key = elementAt(layout.key, read);
    const other = first.get(key);
    if (other === undefined) first.set(key, read);
    else if (!isSame(layout, other, read)) return { type: 'diverged', one: other, other: read };
  }
  return undefined;
}

/**
 * Two absent values count as equal, because one replica may have garbage-collected the tombstone that the
 * other still reports.
 */
function isSame(layout: SessionOrderedHistory, one: number, other: number): boolean {
  if (elementAt(layout.code, one) !== elementAt(layout.code, other)) return false;
  return (
    elementAt(layout.code, one) === operationCodes.absent ||
    elementAt(layout.mark, one) === elementAt(layout.mark, other)
  );
}
