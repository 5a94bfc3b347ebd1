import { elementAt } from './ints.ts';

export interface IndexGroups {
  /** All indexes, sorted by group, and in ascending order within a group. */
  readonly order: Int32Array;
  /** The offset in `order` at which each group begins, followed by the end of the last group. */
  readonly start: Int32Array;
}

/** Groups indexes with a counting sort. `groups` gives the group of each index. */
export function groupIndexes(groups: Int32Array, groupCount: number): IndexGroups {
  const start = new Int32Array(groupCount + 1);
  for (let index = 0; index < groups.length; index++) {
    const after = elementAt(groups, index) + 1;
    start[after] = elementAt(start, after) + 1;
  }
  for (let group = 0; group < groupCount; group++)
    start[group + 1] = elementAt(start, group) + elementAt(start, group + 1);

  const next = start.slice();
  const order = new Int32Array(groups.length);
  for (let index = 0; index < groups.length; index++) {
    const group = elementAt(groups, index);
    const place = elementAt(next, group);
    order[place] = index;
    next[group] = place + 1;
  }
  return { order, start };
}
