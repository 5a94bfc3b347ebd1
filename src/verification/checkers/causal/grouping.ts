import { at } from './ints.ts';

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
    const after = at(groups, index) + 1;
    start[after] = at(start, after) + 1;
  }
  for (let group = 0; group < groupCount; group++)
    start[group + 1] = at(start, group) + at(start, group + 1);

  const next = start.slice();
  const order = new Int32Array(groups.length);
  for (let index = 0; index < groups.length; index++) {
    const group = at(groups, index);
    const place = at(next, group);
    order[place] = index;
    next[group] = place + 1;
  }
  return { order, start };
}
