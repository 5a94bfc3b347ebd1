import { groupIndexes } from './grouping.ts';
import { elementAt } from './ints.ts';
import type { SessionOrderedHistory } from './layout.ts';

/**
 * Groups ascending reads by key and then by session, and calls `visit` for each group. Within a group clocks
 * only grow, so the cursor that finds the last write in a clock's past only moves forward (AWDIT, section 4:
 * this makes it O(n k)). Grouping by key comes first, because one key's data and clocks fit in the CPU cache.
 */
export function forEachReadGroupByKeyAndSession(
  layout: SessionOrderedHistory,
  reads: Int32Array,
  visit: (key: number, group: Int32Array) => void,
): void {
  const keys = reads.map((read) => elementAt(layout.key, read));
  const { order, start } = groupIndexes(keys, layout.keyCount);
  const walked = order.map((index) => elementAt(reads, index));

  for (let key = 0; key < layout.keyCount; key++) {
    const end = elementAt(start, key + 1);
    for (let first = elementAt(start, key), last = first; first < end; first = last) {
      const sessionEnd = elementAt(layout.start, elementAt(layout.session, elementAt(walked, first)) + 1);
      while (last < end && elementAt(walked, last) < sessionEnd) last++;
      visit(key, walked.subarray(first, last));
    }
  }
}
