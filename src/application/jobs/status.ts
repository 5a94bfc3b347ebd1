import { payloadJsonTextOf } from '../../foundation/schema/index.ts';
import { parseTraceparent } from '../../network/calls/index.ts';
import { scheduleTextOf } from './due-times.ts';
import { limits } from './limits.ts';
import type { ResolvedQueueConfig } from './options.ts';
import type { JobRow, KeyedScheduleRow } from './schema.ts';
import { type JobStore, jobsInStateSql, schedulesByTimeSql } from './store.ts';
import type { JobDetails, KeyedScheduleDetails, QueueStatus } from './wire.ts';

/** The sort order of each state's index, so that the query planner uses the index. */
const orders = {
  dead: 'id',
  running: 'name',
  suspect: 'due',
  ready: 'grp, rank, due, id',
  delayed: 'due',
} as const;

type State = keyof typeof orders;

type CountsRow = Omit<QueueStatus, 'schedule'> & {
  readonly schedule: string | null;
  readonly next: number;
  /** The earliest due time in each of `dueParts`. */
  readonly [oldest: `oldest${number}`]: number | null;
};

/** The states in which a job counts as due, each with any further condition. A parked run is due too. */
const dueParts: readonly [State, string?][] = [
  ['ready'],
  ['suspect'],
  ['delayed', 'AND due <= :parkedUntilMs AND (due <= :nowMs OR is_parked = 1)'],
];

type KeyedScheduleCounts = ReadonlyMap<string, QueueStatus['keyedSchedules']>;

/** Counts on request only, because an idle instance must cost the same with any number of schedules. */
export async function countKeyedSchedules(store: JobStore): Promise<KeyedScheduleCounts> {
  const ofQueue = schedulesByTimeSql('wake', 'queue.name');
  const rows = await store.query<{ name: string; count: number; next: number }>(
    `SELECT name, (SELECT count(*) FROM ${ofQueue}) AS count,
      (SELECT min(next) FROM (SELECT next FROM ${ofQueue} ORDER BY wake LIMIT ${limits.batchMax})
        AS earliest) AS next
      FROM holdfast_job_queues AS queue WHERE service = :service`,
  );
  const scheduled = rows.filter(({ count }) => count > 0);
  return new Map(scheduled.map(({ name, count, next }) => [name, { count, nextMs: next }]));
}

export async function findKeyedSchedule(
  store: JobStore,
  name: string,
  key: string,
): Promise<KeyedScheduleDetails | undefined> {
  const [row] = await store.query<KeyedScheduleRow>(
    `SELECT grp, payload, timing, next, fired FROM holdfast_job_schedules
      WHERE service = :service AND name = :name AND key = :key`,
    { name, key },
  );
  if (row === undefined) return undefined;

  return {
    name,
    key,
    group: row.grp || undefined,
    schedule: scheduleTextOf(JSON.parse(row.timing)),
    nextMs: row.next,
    lastMs: row.fired ?? undefined,
    payload: JSON.parse(payloadJsonTextOf(row.payload)),
  };
}

/** Reads one snapshot, so that no job is missed between two states. Each count stops at `limits.countMax`. */
export async function queueStatus(
  store: JobStore,
  plans: readonly ResolvedQueueConfig[],
  nowMs: number,
  keyedSchedules: KeyedScheduleCounts = new Map(),
): Promise<QueueStatus[]> {
  const count = (state: State, condition = '', what = 'count(*)'): string =>
    `(SELECT ${what} FROM (SELECT due, attempts FROM ${jobsInStateSql(state, 'queue.name')} ${condition}
      ORDER BY ${orders[state]} LIMIT ${limits.countMax}) AS some_jobs)`;
  const oldest = dueParts.map(([state, only], n) => `${count(state, only, 'min(due)')} AS oldest${n}`);
  const later = 'AND due > :nowMs AND is_parked IS NULL';

  const rows = await store.query<CountsRow>(
    `SELECT name, schedule, next, ${count('delayed', later)} AS delayed,
      ${count('delayed', later, 'count(nullif(attempts, 0))')} AS retrying,
      ${dueParts.map((part) => count(...part)).join(' + ')} AS due,
      ${oldest.join()},
      ${count('running')} AS running, ${count('dead')} AS dead
      FROM holdfast_job_queues AS queue WHERE service = :service`,
    { nowMs, parkedUntilMs: nowMs + limits.parkedMs },
  );

  const queues = rows.map((row): QueueStatus => {
    const { name, delayed, retrying, due, running, dead, schedule, next } = row;
    const plan = plans.find((each) => each.name === name);

    const oldestMs = Math.min(nowMs, ...dueParts.map((_, n) => row[`oldest${n}`] ?? nowMs));
    const ageMs = nowMs - oldestMs;
    const timing = plan?.timing && schedule !== null ? { schedule, nextMs: next } : {};

    return {
      name,
      hasHandler: plan !== undefined,
      delayed,
      retrying,
      due,
      running,
      dead,
      ageMs,
      ...timing,
      ...(keyedSchedules.has(name) && { keyedSchedules: keyedSchedules.get(name) }),
    };
  });

  const hasJobs = ({ delayed, due, running, dead, keyedSchedules }: QueueStatus): boolean =>
    delayed + due + running + dead > 0 || keyedSchedules !== undefined;
  const shown = queues.filter((queue) => queue.hasHandler || hasJobs(queue));
  return shown.sort((a, b) => (a.name < b.name ? -1 : 1));
}

const listed = 'id, name, state, key, grp, rank, attempts, error, created, due, trace, schedule_key';

/** The first jobs of a queue in each of `states`. */
export async function listJobs(
  store: JobStore,
  name: string,
  nowMs: number,
  states = Object.keys(orders) as State[],
): Promise<JobDetails[]> {
  const selects = states.map(
    (state) => `SELECT * FROM (SELECT ${listed} FROM ${jobsInStateSql(state)} ORDER BY ${orders[state]}
      LIMIT ${limits.listLengthMax}) AS part`,
  );
  const rows = await store.query<JobRow>(selects.join(' UNION ALL '), { name });
  return rows.map((row) => detailsOf(row, nowMs));
}

export async function findJob(store: JobStore, id: string, nowMs: number): Promise<JobDetails | undefined> {
  const text = `SELECT ${listed}, payload FROM holdfast_jobs WHERE id = :id AND service = :service`;
  const [row] = await store.query<JobRow>(text, { id });
  return row && { ...detailsOf(row, nowMs), payload: JSON.parse(payloadJsonTextOf(row.payload)) };
}

function detailsOf(row: JobRow, nowMs: number): JobDetails {
  const { id, name, state, attempts, due } = row;
  const isDue = state === 'ready' || state === 'suspect' || (state === 'delayed' && due <= nowMs);

  return {
    id,
    name,
    attempts,
    // Unlike `-rank`, this never gives -0.
    priority: 0 - row.rank,
    enqueuedAtMs: row.created,
    dueAtMs: due,
    state: isDue ? 'due' : state,
    key: row.key ?? row.schedule_key ?? undefined,
    group: row.grp || undefined,
    error: row.error ?? undefined,
    traceId: parseTraceparent(row.trace ?? undefined, undefined)?.traceId,
  };
}
