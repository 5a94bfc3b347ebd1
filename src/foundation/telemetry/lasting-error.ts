import { limits } from './limits.ts';

/**
 * @internal A condition that makes everything fail until an operator acts, and that the log has explained.
 * Lines about its consequences would bury that explanation, so a process writes only one in a while.
 */
export class LastingError extends Error {}

let loggedAtMs = Number.NEGATIVE_INFINITY;

/** Whether a line with this error is left out. If it is not, the pause begins again. */
export function isRepeatedConsequence(error: unknown, wallMs: () => number): boolean {
  if (!hasLastingCause(error)) return false;

  const nowMs = wallMs();
  if (Math.abs(nowMs - loggedAtMs) < limits.lastingErrorPauseMs) return true;
  loggedAtMs = nowMs;
  return false;
}

function hasLastingCause(error: unknown, depth = 0): boolean {
  if (!(error instanceof Error) || depth > limits.logDepthMax) return false;
  return error instanceof LastingError || hasLastingCause(error.cause, depth + 1);
}
