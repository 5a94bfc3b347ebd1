import { groupIndexes } from './grouping.ts';
import { at } from './ints.ts';
import type { HistoryLayout } from './layout.ts';

/**
 * Groups ascending reads by key and then by session, and calls `visit` for each group. Within a group clocks
 * only grow, so the cursor that finds the last write in a clock's past only moves forward (AWDIT, section 4:
 * this makes it O(n k)). Grouping by key comes first, because one key's data and clocks fit in the CPU cache.
 */
export function forEachReadGroup(
  layout: HistoryLayout,
  reads: Int32Array,
  visit: (key: number, group: Int32Array) => void,
): void {
  const keys = reads.map((read) => at(layout.key, read));
  const { order, start } = groupIndexes(keys, layout.keyCount);
  const walked = order.map((index) => at(reads, index));

  for (let key = 0; key < layout.keyCount; key++) {
    const end = at(start, key + 1);
    for (let first = at(start, key), last = first; first < end; first = last) {
      const sessionEnd = at(layout.start, at(layout.session, at(walked, first)) + 1);
      while (last < end && at(walked, last) < sessionEnd) last++;
      visit(key, walked.subarray(first, last));
    }
  }
}
