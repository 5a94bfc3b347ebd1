/**
 * Like a declared schedule, a keyed one never moves its due time back by itself. Only a schedule whose
 * due time was computed in what is now the future can wait for the clock, and an index finds those.
 */
import { liesTooFarAhead } from '../due-runs.ts';
import { limits } from '../limits.ts';
import type { KeyedScheduleRow } from '../schema.ts';
import { type JobStore, schedulesByTimeSql } from '../store.ts';
import type { ScheduleTimings } from './timings.ts';

type Row = Pick<KeyedScheduleRow, 'key' | 'timing' | 'next'>;

const selectFromFuture = (count: number): string =>
  `SELECT key, timing, next FROM ${schedulesByTimeSql('computed')}
    AND computed > :aheadMs ORDER BY computed DESC LIMIT ${count}`;

/** Returns the next due time of a schedule of this job type that waits for the clock, if it finds one. */
export async function findClockWait(
  store: JobStore,
  timings: ScheduleTimings,
  name: string,
): Promise<number | undefined> {
  const nowMs = store.nowMs();
  const aheadMs = nowMs + limits.clockSkewMsMax;
  const rows = await store.query<Row>(selectFromFuture(limits.listLengthMax), { name, aheadMs });

  const waits = ({ timing, next }: Row): boolean =>
    liesTooFarAhead(timings.parse(name, timing, nowMs).times, next, nowMs);
  return rows.find(waits)?.next;
}

/** Lets the schedules of a job type that wait for the clock continue from now. Returns the first due time. */
export async function resumeKeyedSchedules(
  store: JobStore,
  timings: ScheduleTimings,
  name: string,
): Promise<number> {
  const nowMs = store.nowMs();
  const aheadMs = nowMs + limits.clockSkewMsMax;
  let firstMs = Number.POSITIVE_INFINITY;

  for (let hasMore = true; hasMore;) {
    hasMore = await store.transaction(async (query) => {
      const select = `${selectFromFuture(limits.batchMax)} ${store.isSqlite ? '' : 'FOR UPDATE'}`;
      const rows = await query<Row>(select, { name, aheadMs });
      const nextOf = ({ timing, next }: Row): number =>
        Math.min(next, timings.parse(name, timing, nowMs).times.after(nowMs));

      for (const [next, same] of Map.groupBy(rows, nextOf)) {
        await query(
          `UPDATE holdfast_job_schedules SET next = :next, wake = :next, fired = :nowMs, computed = :nowMs
            WHERE service = :service AND name = :name AND key ${store.inList('keys')}`,
          { name, next, nowMs, keys: same.map(({ key }) => key) },
        );
        firstMs = Math.min(firstMs, next);
      }
      return rows.length === limits.batchMax;
    });
  }
  return firstMs;
}
