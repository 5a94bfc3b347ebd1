import { expect, it } from 'vitest';
import { limits } from './limits.ts';
import { VisitedSearchStates } from './memo.ts';

it('the memo records configurations only up to its size limit', () => {
  const memo = new VisitedSearchStates(2 * (limits.memoEntryBytes + 1));
  expect(['a', 'b', 'c', 'a', 'b', 'c'].map((each) => memo.isNew(each))).toEqual([
    ...[true, true, true],
    ...[false, false, true],
  ]);
});
