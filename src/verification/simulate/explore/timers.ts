// Pseudo-calls that let time pass, so that timers and deadlines are explored like any call.
import type { CallableOperation, SimulatedCall } from '../calls/call.ts';
import { splitIntoSingularWords } from '../calls/values.ts';
import type { SimulationRun } from '../run.ts';
import { clockTimerName } from '../tables/platform-work.ts';
import type { RowsByTable } from '../tables/store.ts';
import { parseTimestamp } from './comparison.ts';
import { limits } from './limits.ts';

const deadlineWord = /^(expir\w*|until|deadline|due|end|renew\w*|next)$/;
/**
 * Matches session tables. Their deadlines are not explored, because an expired session only signs its user
 * out.
 */
const sessionTable = /\.sessions?$/i;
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

/** Makes the work of this name due, or passes the deadlines of this name. */
export function timerCall(name: string): SimulatedCall {
  const isDeadline = name.startsWith(deadlinePrefix);

  return pseudoCall(name, isDeadline || name === clockTimerName, async (run) => {
    run.world.tell({ type: 'note', from: run.client.name, text: `${name} becomes due` });
    if (isDeadline) skipTo(run, deadlinesByColumn(await run.snapshot()).get(name) ?? 0);
    await run.fire(name);
    await run.client.sleep(limits.stallMs);
  });
}

export const passesDeadline = ({ operation }: SimulatedCall): boolean =>
  operation.name.startsWith(deadlinePrefix);

/**
 * Returns the latest time in each column of deadlines, such as `expires_at`, if it is still ahead. The keys
 * are names for `timerCall`. Runs in a simulated process.
 */
export function deadlinesByColumn(tables: RowsByTable): Map<string, number> {
  const deadlines = new Map<string, number>();
  const soonMs = Date.now() + limits.stallMs;

  for (const [table, rows] of Object.entries(tables)) {
    if (sessionTable.test(table)) continue;
    const columns = Object.keys(rows[0] ?? {});

    for (const column of columns.filter((name) =>
      splitIntoSingularWords(name).some((word) => deadlineWord.test(word)),
    )) {
      const latestMs = rows.reduce((max, row) => Math.max(max, parseTimestamp(row[column]) ?? 0), 0);
      const isWithinReach = latestMs > soonMs && latestMs < soonMs + limits.deadlineMsMax;
      if (isWithinReach) deadlines.set(`${deadlinePrefix}${table}.${column}`, latestMs);
    }
  }
  return deadlines;
}

function skipTo(run: SimulationRun, timeMs: number): void {
  run.simulated.skip(Math.max(0, timeMs - Date.now()));
}

/** Moves the clocks to `leadMs` before the schedule of this index is due. */
export function approachScheduleCall(index: number, leadMs: number): SimulatedCall {
  return pseudoCall(`the moment before schedule ${index + 1}`, true, async (run) => {
    const dueMs = (await run.scheduleTimes())[index] ?? 0;
    skipTo(run, dueMs - leadMs - limits.stallMs);
    // Workers notice the new time at their next poll.
    await run.client.sleep(limits.stallMs);
  });
}

/** Returns the call that runs the schedule after `approachScheduleCall` has moved the clocks close to it. */
export function runScheduleCall(index: number): SimulatedCall {
  return pseudoCall('a schedule', true, async (run) => {
    const dueMs = (await run.scheduleTimes())[index] ?? 0;
    const isStillAhead = dueMs - Date.now() <= limits.serialLeadMs;
    if (isStillAhead) skipTo(run, dueMs);
    await run.client.sleep(limits.stallMs);
  });
}
