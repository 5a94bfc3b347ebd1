import { type CandidateCall, mayAffectPoints, sharedFieldsOf } from '../observation/candidate.ts';
import { isDeadlineExpiryCall } from '../observation/timers.ts';
import { nameEndsWith } from '../primitives/names.ts';
import type { SimulatedCall } from '../run/call.ts';

/** Returns those fields shared by two calls that identify a row or a user. */
export const sharedIdFieldsOf = (one: SimulatedCall, other: SimulatedCall): string[] =>
  sharedFieldsOf(one, other).filter((field) => nameEndsWith(field, 'rowKey'));

/** Whether two calls are requests that one process may serve at once. They then share its memory. */
export const mayShareProcess = (
  { operation: one }: SimulatedCall,
  { operation: other }: SimulatedCall,
): boolean => !one.isTimer && !other.isTimer && one.service === other.service;

/** Whether one of the calls writes a table that the other uses. */
export function mayCallsConflictOnTables(first: CandidateCall, second: CandidateCall): boolean {
  const { isTimer, method } = second.call.operation;
  if ((first.call.operation.isTimer && isTimer) || isDeadlineExpiryCall(second.call)) return false;
  if (!second.isWriter && (method === 'GET' || sharedFieldsOf(first.call, second.call).length === 0))
    return false;

  return mayAffectPoints(first, second.alone.points) || mayAffectPoints(second, first.alone.points);
}
