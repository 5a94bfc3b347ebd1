// Pseudo-calls that let time pass, so that timers and deadlines are explored like any call.

import type { VirtualTimeout } from '../../virtual-node/index.ts';
import { isApplicationTimerName } from '../application-timers.ts';
import type { CallableOperation, SimulatedCall } from '../calls/call.ts';
import { limits as runLimits } from '../limits.ts';
import { nameHas, nameIs } from '../names.ts';
import { bareTableName } from '../points.ts';
import type { SimulationRun } from '../run.ts';
import { clockAdvanceTimerName } from '../tables/platform-work.ts';
import type { RowsByTable } from '../tables/store.ts';
import { limits } from './limits.ts';
import { parseTimestamp } from './timestamps.ts';

const deadlinePrefix = 'the deadline in ';

function pseudoCall(
  name: string,
  movesClock: boolean,
  act: (run: SimulationRun) => Promise<void>,
): SimulatedCall {
  const send: CallableOperation['send'] = async (_, { run }) => {
    await act(run);
    return { status: 200 };
  };
  return {
    operation: { name, service: '', method: '', isTimer: true, movesClock, send },
    input: undefined,
  };
}

/**
 * Returns a pseudo-call that makes the delayed work of this name due, or moves the clocks past the deadlines
 * of this name.
 */
export function pseudoCallToFireTimer(name: string): SimulatedCall {
  if (isApplicationTimerName(name)) return applicationTimerCall(name);
  const isDeadline = name.startsWith(deadlinePrefix);

  return pseudoCall(name, isDeadline || name === clockAdvanceTimerName, async (run) => {
    run.world.tell({ type: 'note', from: run.client.name, text: `${name} becomes due` });
    if (isDeadline) skipTo(run, deadlinesByColumn(run, await run.snapshot()).get(name) ?? 0);
    await run.fire(name);
    await run.client.sleep(limits.stallMs);
  });
}

/** Returns the pending timeouts of an application's timer in the instance of this number, from 0. */
export function pendingTimeoutsOf(run: SimulationRun, name: string, instance: number): VirtualTimeout[] {
  return run.applicationTimers.pending(name, (service) => {
    const process = run.instanceOf(service, instance);
    const exists = instance === 0 || process !== run.instanceOf(service, 0);
    return exists ? process : undefined;
  });
}

/** Moves the clocks, and lets a timer of the application expire in the first instance. */
function applicationTimerCall(name: string): SimulatedCall {
  return pseudoCall(name, true, async (run) => {
    const delaysMs = pendingTimeoutsOf(run, name, 0).map(({ delayMs }) => delayMs);
    run.simulated.skip(Math.max(runLimits.scheduleSkipMs, ...delaysMs));
    await expireTimer(run, name, 0);
  });
}

/** Returns a pseudo-call that fires the same timer in the second instance, without advancing the clocks. */
export function pseudoCallToFireTimerOnPeer({ operation: { name } }: SimulatedCall): SimulatedCall {
  return pseudoCall(`${name} in a second instance`, true, (run) => expireTimer(run, name, 1));
}

async function expireTimer(run: SimulationRun, name: string, instance: number): Promise<void> {
  run.world.tell({
    type: 'note',
    from: run.client.name,
    text: `${name} expires in instance ${instance + 1}`,
  });
  for (const timeout of pendingTimeoutsOf(run, name, instance)) timeout.expire();
  await run.client.sleep(limits.stallMs);
}

export const isApplicationTimerCall = ({ operation }: SimulatedCall): boolean =>
  operation.isTimer === true && isApplicationTimerName(operation.name);

export const isDeadlineExpiryCall = ({ operation }: SimulatedCall): boolean =>
  operation.name.startsWith(deadlinePrefix);

/** The table whose deadline a pseudo-call passes. */
export function deadlineTableOf(call: SimulatedCall): string | undefined {
  const { name } = call.operation;
  return isDeadlineExpiryCall(call) ? name.slice(deadlinePrefix.length, name.lastIndexOf('.')) : undefined;
}

/**
 * Returns the latest time in each column of deadlines, such as `expires_at`, if it is still ahead. The keys
 * are names for `pseudoCallToFireTimer`. Runs in a simulated process.
 */
export function deadlinesByColumn(run: SimulationRun, tables: RowsByTable): Map<string, number> {
  const deadlines = new Map<string, number>();
  const soonMs = Date.now() + limits.stallMs;

  for (const [table, rows] of Object.entries(tables)) {
    // An expired session only signs its user out, which leads to no new state.
    if (nameIs(bareTableName(table), 'session')) continue;
    const columns = Object.keys(rows[0] ?? {});

    for (const column of columns.filter((name) => nameHas(name, 'deadline'))) {
      const latestMs = rows.reduce((max, row) => Math.max(max, parseTimestamp(row[column]) ?? 0), 0);
      const isWithinReach = latestMs > soonMs && latestMs < soonMs + limits.deadlineMsMax;
      if (!isWithinReach) continue;
      const name = `${deadlinePrefix}${table}.${column}`;
      deadlines.set(name, latestMs);

      // Also explore a time shortly before the deadline, because a timer that sends reminders acts only then.
      const earlierMs = latestMs - limits.deadlineLeadMs;
      const hasTimers = run.applicationTimers.names.length > 0;
      if (hasTimers && earlierMs > soonMs) deadlines.set(`${name}, less an hour,`, earlierMs);
    }
  }
  return deadlines;
}

function skipTo(run: SimulationRun, timeMs: number): void {
  run.simulated.skip(Math.max(0, timeMs - Date.now()));
}

/** Moves the clocks to `leadMs` before the schedule of this index is due. */
export function pseudoCallToAdvanceToSchedule(index: number, leadMs: number): SimulatedCall {
  return pseudoCall(`the moment before schedule ${index + 1}`, true, async (run) => {
    const dueMs = (await run.scheduleTimes())[index] ?? 0;
    skipTo(run, dueMs - leadMs - limits.stallMs);
    // Workers notice the new time at their next poll.
    await run.client.sleep(limits.stallMs);
  });
}

/**
 * Returns a pseudo-call that runs the scheduled job, after `pseudoCallToAdvanceToSchedule` has advanced the
 * clocks to just before its due time.
 */
export function pseudoCallToRunSchedule(index: number): SimulatedCall {
  return pseudoCall('a schedule', true, async (run) => {
    const dueMs = (await run.scheduleTimes())[index] ?? 0;
    const isStillAhead = dueMs - Date.now() <= limits.serialLeadMs;
    if (isStillAhead) skipTo(run, dueMs);
    await run.client.sleep(limits.stallMs);
  });
}
