import type { ViolationEvidence } from './evidence.ts';
import { at } from './ints.ts';
import type { HistoryLayout } from './layout.ts';
import { code } from './operation.ts';

/** Finds two final states that differ in their value for a key. */
export function findDivergence(layout: HistoryLayout): ViolationEvidence | undefined {
  const first = new Map<number, number>();
  for (let read = at(layout.start, layout.sessionCount); read < layout.count; read++) {
    const key = at(layout.key, read);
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
function isSame(layout: HistoryLayout, one: number, other: number): boolean {
  if (at(layout.code, one) !== at(layout.code, other)) return false;
  return at(layout.code, one) === code.absent || at(layout.mark, one) === at(layout.mark, other);
}
