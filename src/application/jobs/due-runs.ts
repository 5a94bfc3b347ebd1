/** The rules that turn a schedule's due times into runs. Declared and keyed schedules share them. */
import { lastDueTime, type ScheduleDueTimes } from './due-times.ts';
import { limits } from './limits.ts';
import type { ScheduleTiming } from './options.ts';

export interface TimedSchedule extends ScheduleTiming {
  readonly times: ScheduleDueTimes;
}

interface DueSchedule {
  /** The first due time that has not fired. */
  readonly firstMs: number;
  readonly nowMs: number;
  /** The due times up to here were missed, because nothing was firing the schedule. */
  readonly missedUntilMs: number;
  /** The schedule's runs that are due or running. A run that waits for a retry does not block others. */
  readonly unfinishedCount: number;
}

export interface DueRuns {
  /** The due times that become runs. */
  readonly runs: readonly number[];
  /** The first due time that is left. It is not in the future if the backlog is full. */
  readonly nextMs: number;
  /** Says which due times were dropped. */
  readonly warning: string | undefined;
}

export function dueRunsOf(schedule: TimedSchedule, due: DueSchedule): DueRuns {
  const { times, catchUp, overlap } = schedule;
  const { firstMs, nowMs } = due;

  let dueMs = skipMissed(schedule, due);
  let warning: string | undefined;
  if (dueMs > firstMs) warning = `Due times since ${new Date(firstMs).toJSON()} were missed.`;

  const runsAllowed = (overlap === 'skip' ? 1 : limits.backlogMax) - due.unfinishedCount;
  const runs: number[] = [];
  while (dueMs <= nowMs && runs.length < runsAllowed) {
    runs.push(dueMs);
    dueMs = times.after(dueMs);
  }

  const dropsExcessRuns = catchUp !== 'all' || overlap === 'skip';
  if (dueMs <= nowMs && dropsExcessRuns) {
    warning = `Earlier runs had not finished at ${new Date(dueMs).toJSON()}.`;
    dueMs = times.after(nowMs);
  }
  return { runs, nextMs: dueMs, warning };
}

/** Applies `catchUp`: returns the first due time from `firstMs` on that is to become a run. */
function skipMissed(
  { times, catchUp }: TimedSchedule,
  { firstMs, nowMs, missedUntilMs }: DueSchedule,
): number {
  if (catchUp === 'all' || firstMs > missedUntilMs) return firstMs;

  const lastMs = lastDueTime(times, firstMs, nowMs);
  const skipsLast = catchUp === 'none' && lastMs <= missedUntilMs;
  return skipsLast ? times.after(lastMs) : lastMs;
}

/** A due time was missed if it is long past, or if it came before the instance that fires it started. */
export const missedUntilMsOf = (startedMs: number, nowMs: number): number =>
  Math.max(startedMs, nowMs - limits.missedAfterMs);

/** The first due time of a changed schedule. It applies from `fromMs` at the latest, and repeats no time. */
export function firstDueTimeAfterChange(
  times: ScheduleDueTimes,
  before: { readonly next: number | null; readonly fired: number | null },
  fromMs: number,
): number {
  const changeMs = Math.min(fromMs, before.next ?? Infinity);
  return times.after(Math.max(before.fired ?? 0, changeMs - 1));
}

/** Whether a schedule is due later than it could be by this clock, which is behind or was ahead. */
export const liesTooFarAhead = (times: ScheduleDueTimes, dueMs: number, nowMs: number): boolean =>
  dueMs > times.after(nowMs + limits.clockSkewMsMax);

export const clockWaitAdviceOf = (service: string, name: string, untilMs: number, nowMs: number): string =>
  `It waits until ${new Date(untilMs).toJSON()}, because this clock is behind or a clock was ahead. ` +
  `If it is ${new Date(nowMs).toJSON()} now, let it continue from now: ` +
  `npx holdfast jobs resume ${service} ${name}`;
