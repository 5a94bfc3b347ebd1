import {
  type CandidateCall,
  describeCallInputOverlap,
  tablesAtFaultPoints,
  writesAnyTable,
} from './candidate.ts';
import { isApplicationTimerCall, isDeadlineExpiryCall } from './timers.ts';

/** Returns those fields shared by two calls that identify a row or a user. */
export const overlappingIdFieldsOf = (overlap: string): string[] =>
  overlap.split(/,| /).filter((field) => /(id|code|slug|key|sku|caller)$/i.test(field));

/** Whether one of the calls writes a table that the other uses. */
export function mayCallsConflictOnTables(first: CandidateCall, second: CandidateCall): boolean {
  const { isTimer, method } = second.call.operation;
  if ((first.call.operation.isTimer && isTimer) || isDeadlineExpiryCall(second.call)) return false;
  // Firing an application timer skips time, and no call lasts long enough to overlap that skip.
  if (isApplicationTimerCall(second.call)) return false;
  if (!second.isWriter && (method === 'GET' || describeCallInputOverlap(first.call, second.call) === ''))
    return false;

  return (
    writesAnyTable(first, tablesAtFaultPoints(second.alone.points)) ||
    writesAnyTable(second, tablesAtFaultPoints(first.alone.points))
  );
}
