/**
 * The runs of one keyed schedule take turns, unless its `overlap` is `allow`. A claim parks a run whose turn
 * has not come, as a delayed job, and the end of a run wakes the next one. Both hold the queue's lock, so
 * whichever commits second sees the first. A parked run that nobody wakes, as after a crash, becomes
 * due again.
 */
import { limits } from '../limits.ts';
import type { JobRow } from '../schema.ts';
import type { JobStore, RunSql } from '../store.ts';

/**
 * The runs of the schedule with this key, as `run`. The condition is that of their index. Use it in a
 * subquery for each key: given a list of keys, PostgreSQL may filter all runs of the job type.
 */
export const runsOfKeySql = (key: string): string =>
  `holdfast_jobs AS run WHERE run.service = :service AND run.name = :name
    AND run.schedule_key = ${key} AND run.state <> 'dead'`;

/** A run that waits for a retry does not count. */
export const unfinishedRunSql = "(run.state <> 'delayed' OR run.is_parked = 1)";

/** The ready runs that take their turn after this due time. `|| ''` keeps the index of all ready jobs out. */
const laterRunsSql = (key: string, dueMs: string): string =>
  `${runsOfKeySql(key)} AND run.scheduled > ${dueMs} AND run.is_serial = 1 AND run.state || '' = 'ready'`;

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

  // A run's turn has not come if an earlier one is unfinished, or if one outside this claim is running.
  const rows = Map.groupBy(serial, ({ schedule_key }) => schedule_key)
    .values()
    .flatMap((runs) => runs.map((run) => [run.id, run.schedule_key, run.scheduled, runs.length]));
  const given = store.givenRows({ job_id: 'TEXT', own_key: 'TEXT', due_ms: 'BIGINT', claimed: 'BIGINT' });
  const outOfTurn = await query<{ job_id: string; own_key: string; due_ms: number; later: number }>(
    `SELECT job_id, own_key, due_ms, (SELECT count(*) FROM ${laterRunsSql('own_key', 'due_ms')}) AS later
      FROM ${given} WHERE (
      SELECT count(*) FILTER (WHERE scheduled < due_ms) > 0
        OR count(*) FILTER (WHERE state = 'running') > claimed
        FROM ${runsOfKeySql('own_key')} AND ${unfinishedRunSql})`,
    { name, rows: JSON.stringify([...rows]) },
  );
  const ids = outOfTurn.map(({ job_id }) => job_id);
  if (ids.length === 0) return claimed;

  const park = "UPDATE holdfast_jobs SET state = 'delayed', owner = NULL, is_parked = 1, due = :dueMs";
  const dueMs = store.nowMs() + limits.parkedMs;
  await query(`${park} WHERE id ${store.inList('ids')}`, { ids, dueMs });

  // The rest of a key's backlog is parked with them, or it would use up the following claims.
  const backlogs = new Map(
    outOfTurn.filter(({ later }) => later > 0).map((run) => [run.own_key, run.due_ms]),
  );
  const rest = `SELECT ${store.rowLocation} FROM ${laterRunsSql(':key', ':afterMs')} ${store.skipLocked}`;
  for (const [key, afterMs] of backlogs)
    await query(`${park} WHERE ${store.atRowLocations(rest)}`, { name, key, afterMs, dueMs });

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

  // With `state = 'delayed'`, the planner might search all delayed jobs for each key.
  const parked = "is_parked = 1 AND state NOT IN ('ready', 'suspect', 'running')";
  const next = await query<{ id: string | null }>(
    `SELECT (SELECT id FROM ${runsOfKeySql('own_key')} AND ${parked} ORDER BY scheduled LIMIT 1) AS id
      FROM ${store.givenRows({ own_key: 'TEXT' })}`,
    { name, rows: JSON.stringify(ended.map(({ schedule_key }) => [schedule_key])) },
  );
  const ids = next.flatMap(({ id }) => id ?? []);
  if (ids.length === 0) return;

  // Waiting for a row could deadlock with a claim that has locked it, and waits for the queue's lock.
  const free = `SELECT ${store.rowLocation} FROM holdfast_jobs
    WHERE id ${store.inList('ids')} AND state = 'delayed' ${store.skipLocked}`;
  await query(
    `UPDATE holdfast_jobs SET state = 'ready', due = created WHERE ${store.atRowLocations(free)}`,
    { ids },
  );
}
