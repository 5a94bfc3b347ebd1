import { parseTraceparent } from '../../network/calls/index.ts';
import { limits } from './limits.ts';
import type { QueuePlan } from './options.ts';
import type { JobRow } from './schema.ts';
import { inState, type Store } from './store.ts';
import type { JobDetails, QueueStatus } from './wire.ts';

/** The sort order of each state's index, so that the query planner uses the index. */
const orders = {
  dead: 'id',
  running: 'name',
  suspect: 'due',
  ready: 'grp, rank, due, id',
  delayed: 'due',
} as const;

type State = keyof typeof orders;

/** Reads one snapshot, so that no job is missed between two states. Each count stops at `limits.countMax`. */
export async function queueStatus(
  store: Store,
  plans: readonly QueuePlan[],
  nowMs: number,
): Promise<QueueStatus[]> {
  const count = (state: State, condition = '', what = 'count(*)'): string =>
    `(SELECT ${what} FROM (SELECT due, attempts FROM ${inState(state, 'queue.name')} ${condition}
      ORDER BY ${orders[state]} LIMIT ${limits.countMax}) AS some_jobs)`;
  const dueParts = [['ready'], ['suspect'], ['delayed', 'AND due <= :nowMs']] as [State, string?][];
  const oldest = dueParts.map(([state, only], n) => `${count(state, only, 'min(due)')} AS oldest${n}`);
  const later = 'AND due > :nowMs';
  const rows = await store.query<
    Omit<QueueStatus, 'schedule'> & { schedule: string | null; next: number } & Record<
        `oldest${number}`,
        number | null
      >
  >(
    `SELECT name, schedule, next, ${count('delayed', later)} AS delayed,
      ${count('delayed', later, 'count(nullif(attempts, 0))')} AS retrying,
      ${dueParts.map((part) => count(...part)).join(' + ')} AS due,
      ${oldest.join()},
      ${count('running')} AS running, ${count('dead')} AS dead
      FROM holdfast_job_queues AS queue WHERE service = :service`,
    { nowMs },
  );
  const queues = rows.map((row): QueueStatus => {
    const { name, delayed, retrying, due, running, dead, schedule, next } = row;
    const plan = plans.find((each) => each.name === name);
    const ageMs = nowMs - Math.min(nowMs, ...dueParts.map((_, n) => row[`oldest${n}`] ?? nowMs));
    const timing = plan?.timing && schedule !== null && { schedule, nextMs: next };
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
    };
  });
  return queues
    .filter(
      ({ hasHandler, delayed, due, running, dead }) => hasHandler || delayed + due + running + dead > 0,
    )
    .sort((a, b) => (a.name < b.name ? -1 : 1));
}

const listed = 'id, name, state, key, grp, rank, attempts, error, created, due, trace';

/** The first jobs of a queue in each of `states`. */
export async function listJobs(
  store: Store,
  name: string,
  nowMs: number,
  states = Object.keys(orders) as State[],
): Promise<JobDetails[]> {
  const selects = states.map(
    (state) => `SELECT * FROM (SELECT ${listed} FROM ${inState(state)} ORDER BY ${orders[state]}
      LIMIT ${limits.listLengthMax}) AS part`,
  );
  return (await store.query<JobRow>(selects.join(' UNION ALL '), { name })).map((row) =>
    detailsOf(row, nowMs),
  );
}

export async function findJob(store: Store, id: string, nowMs: number): Promise<JobDetails | undefined> {
  const text = `SELECT ${listed}, payload FROM holdfast_jobs WHERE id = :id AND service = :service`;
  const [row] = await store.query<JobRow>(text, { id });
  return row && { ...detailsOf(row, nowMs), payload: JSON.parse(row.payload) };
}

function detailsOf(row: JobRow, nowMs: number): JobDetails {
  const { id, name, state, attempts, due } = row;
  const isDue = state === 'ready' || state === 'suspect' || (state === 'delayed' && due <= nowMs);
  return {
    ...{ id, name, attempts, priority: 0 - row.rank, enqueuedAtMs: row.created, dueAtMs: due },
    state: isDue ? 'due' : state,
    key: row.key ?? undefined,
    group: row.grp || undefined,
    error: row.error ?? undefined,
    traceId: parseTraceparent(row.trace ?? undefined, undefined)?.traceId,
  };
}
