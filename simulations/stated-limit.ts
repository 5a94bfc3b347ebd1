import type { RunResult } from 'holdfast/simulator';

/**
 * Ends a run that has done more damage than the system's guide says it survives. Such a run is counted, and
 * does not fail. No violation is excused by it, because every invariant has held until then.
 */
export class StatedLimitReached extends Error {
  override readonly name = 'StatedLimitReached';
}

export function hasReachedStatedLimit(result: RunResult): boolean {
  return !result.ok && result.error instanceof StatedLimitReached;
}
