import { after, type Clock, type Host } from '../../foundation/host/index.ts';
import { doublingMs } from '../../foundation/std/index.ts';
import { currentContext } from '../../network/calls/index.ts';
import { isTransientFailure } from './errors.ts';
import { limits } from './limits.ts';

export type DatabaseClockAndRandom = Pick<Host, 'clock' | 'random'>;

/** The time at which an operation that starts now stops waiting for the database. */
export function retryDeadlineMs(clock: Clock, defaultMs: number = limits.retryMs): number {
  const deadlineMs = currentContext()?.deadlineMs;
  if (deadlineMs === undefined) return clock.nowMs() + defaultMs;
  return Math.min(deadlineMs - limits.deadlineMarginMs, clock.nowMs() + limits.retryMsMax);
}

/** Repeats `attempt` after transient failures until the deadline, with exponential backoff and jitter. */
export async function withRetries<T>(
  { clock, random }: DatabaseClockAndRandom,
  attempt: () => Promise<T>,
  onRetry: () => void,
): Promise<T> {
  const outageEndMs = retryDeadlineMs(clock);
  const conflictEndMs = retryDeadlineMs(clock, limits.retryMsMax);

  for (let failures = 0; ; failures++) {
    const backoffMs = doublingMs(1, failures, limits.backoffMsMax);
    try {
      return await attempt();
    } catch (error) {
      if (!isTransientFailure(error)) throw error;
      const endMs = error.isConflict ? conflictEndMs : outageEndMs;
      if (clock.nowMs() + backoffMs >= endMs) throw error;
    }
    onRetry();
    await after(clock, backoffMs * (0.5 + random.u32() / 2 ** 33));
  }
}
