import { BackgroundPoller } from '../background/index.ts';
import type { ServiceContext } from '../service/index.ts';
import { clockWaitAdviceOf } from './due-runs.ts';
import { findClockWait } from './keyed-schedules/clock-waits.ts';
import type { ScheduleTimings } from './keyed-schedules/timings.ts';
import { limits } from './limits.ts';
import { deleteExpiredOutcomes } from './removal.ts';
import type { JobStore } from './store.ts';

/**
 * Deletes expired outcomes, and warns of keyed schedules that wait for the clock. `scheduledNames` returns
 * the job types that have such schedules.
 */
export function jobUpkeepPoller(
  context: ServiceContext,
  store: JobStore,
  timings: ScheduleTimings,
  scheduledNames: () => readonly string[],
): BackgroundPoller {
  const { clock } = context.host;
  const warnedAtMs = new Map<string, number>();

  const warnOfClockWait = async (name: string): Promise<void> => {
    if (clock.nowMs() - (warnedAtMs.get(name) ?? -Infinity) < limits.clockWarningIntervalMs) return;

    const untilMs = await findClockWait(store, timings, name);
    if (untilMs === undefined) return;

    warnedAtMs.set(name, clock.nowMs());
    const error = clockWaitAdviceOf(context.name, name, untilMs, store.nowMs());
    context.log.warn({ status: 'schedule waits for the clock', job: name, error });
  };

  const every = { intervalMs: limits.upkeepMs, status: 'upkeep of jobs delayed' };
  const poller: BackgroundPoller = new BackgroundPoller(context, every, async () => {
    if (await deleteExpiredOutcomes(store)) poller.within(0);
    for (const name of scheduledNames()) await warnOfClockWait(name);
  });
  return poller;
}
