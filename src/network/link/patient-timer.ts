import type { Clock, Timer } from '../../foundation/host/index.ts';
import type { LinkLimits } from './limits.ts';

/**
 * A timeout for waiting on a peer. If it fires much too late, the cause is a pause of this process, not the
 * peer, so pending input is read before the timeout is reported.
 */
export function pauseTolerantTimer(
  clock: Clock,
  limits: LinkLimits,
  delayMs: number,
  fire: () => void,
): Timer {
  const dueMs = clock.nowMs() + delayMs;
  let timer = clock.setTimer(delayMs, () => {
    if (clock.nowMs() - dueMs < limits.heartbeatMs) fire();
    else timer = clock.setTimer(limits.graceMs, fire);
  });
  return { cancel: () => timer.cancel() };
}
