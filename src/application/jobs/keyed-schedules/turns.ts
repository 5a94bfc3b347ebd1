/**
 * The runs of one keyed schedule take turns, unless its `overlap` is `allow`. A claim parks a run whose turn
 * has not come, as a delayed job, and the end of a run wakes the next one. Both hold the queue's lock, so
 * whichever commits second sees the first. A parked run that nobody wakes, as after a crash, becomes due again.
 */
import { limits } from '../limits.ts';
import type { JobRow } from '../schema.ts';
import type { JobStore, RunSql } from '../store.ts';

/** The runs of the schedule with this key, as `run`. The condition is that of their index. */
export const runsOfKeySql = (key: string): string =>
  `holdfast_jobs AS run WHERE run.service = :service AND run.name = :name
    AND run.schedule_key = ${key} AND run.state <> 'dead'`;

/** A run that waits for a retry does not count. */
export const unfinishedRunSql = "(run.state <> 'delayed' OR run.is_parked = 1)";

type Run = Pick<JobRow, 'id' | 'schedule_key' | 'scheduled' | 'is_serial'>;

/** Parks those of the jobs just claimed whose turn has not come, and returns the others. */
export async function parkRunsOutOfTurn<Claimed extends Run>(
  store: JobStore,
  query: RunSql,
  name: string,
  claimed: readonly Claimed[],
): Promise<readonly Claimed[]> {
  const serial = claimed.filter(({ is_serial }) => is_serial === 1);
  if (serial.length === 0) return claimed;

  await store.forbidTableScans(query);
  await store.lockQueue(query, name);
  const unfinished = await unfinishedRunsByKey(store, query, name, serial);

  const claimedIds = new Set(serial.map(({ id }) => id));
  const isOutOfTurn = (run: Run): boolean =>
    (unfinished.get(run.schedule_key) ?? []).some(
      (other) => isEarlier(other, run) || (other.state === 'running' && !claimedIds.has(other.id)),
    );
  const ids = serial.filter(isOutOfTurn).map(({ id }) => id);
  if (ids.length === 0) return claimed;

  await query(
    `UPDATE holdfast_jobs SET state = 'delayed', owner = NULL, is_parked = 1, due = :dueMs
      WHERE id ${store.inList('ids')}`,
    { ids, dueMs: store.nowMs() + limits.parkedMs },
  );
  const parked = new Set(ids);
  return claimed.filter(({ id }) => !parked.has(id));
}

/** Wakes the earliest parked run of each schedule of which one of these runs has ended. */
export async function wakeNextRuns(
  store: JobStore,
  query: RunSql,
  name: string,
  ended: readonly Run[],
): Promise<void> {
  if (ended.length === 0) return;

  await store.forbidTableScans(query);
  await store.lockQueue(query, name);
  const unfinished = await unfinishedRunsByKey(store, query, name, ended);

  const ids = [...unfinished.values()].flatMap((runs) => {
    const parked = runs.filter(({ state }) => state === 'delayed');
    return parked.find((run) => !parked.some((other) => isEarlier(other, run)))?.id ?? [];
  });
  if (ids.length === 0) return;

  // Waiting for a row could deadlock with a claim that has locked it, and waits for the queue's lock.
  const free = `SELECT ${store.rowLocation} FROM holdfast_jobs
    WHERE id ${store.inList('ids')} AND state = 'delayed' ${store.skipLocked}`;
  await query(
    `UPDATE holdfast_jobs SET state = 'ready', due = created WHERE ${store.atRowLocations(free)}`,
    { ids },
  );
}

const isEarlier = (a: Run, b: Run): boolean => Number(a.scheduled) < Number(b.scheduled);

async function unfinishedRunsByKey(
  store: JobStore,
  query: RunSql,
  name: string,
  runs: readonly Run[],
): Promise<Map<string | null, (Run & Pick<JobRow, 'state'>)[]>> {
  const rows = await query<Run & Pick<JobRow, 'state'>>(
    `SELECT id, schedule_key, scheduled, is_serial, state FROM holdfast_jobs AS run
      WHERE service = :service AND name = :name AND schedule_key ${store.inList('keys')}
        AND state <> 'dead' AND ${unfinishedRunSql}`,
    { name, keys: [...new Set(runs.map(({ schedule_key }) => schedule_key))] },
  );
  return Map.groupBy(rows, ({ schedule_key }) => schedule_key);
}
