import { grouping } from './grouping.ts';
import { at } from './ints.ts';
import type { Layout } from './layout.ts';

/**
 * Groups ascending reads by key and then by session, and calls `visit` for each group. Within a group clocks
 * only grow, so the cursor that finds the last write in a clock's past only moves forward (AWDIT, section 4:
 * this makes it O(n k)). Keys come first since one key's data, clocks included, fits a processor's cache.
 */
export function walk(
  layout: Layout,
  reads: Int32Array,
  visit: (key: number, group: Int32Array) => void,
): void {
  const keys = reads.map((read) => at(layout.key, read));
  const { order, start } = grouping(keys, layout.keyCount);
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
