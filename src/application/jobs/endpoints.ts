import { describeFieldProblems, validateJson } from '../../foundation/schema/index.ts';
import { HoldfastError } from '../../foundation/std/index.ts';
import { isStorableKey } from '../background/index.ts';
import type { Endpoint, ServiceContext } from '../service/index.ts';
import type { JobEnqueuer } from './enqueue.ts';
import { refuse } from './errors.ts';
import { findClockWait, resumeKeyedSchedules } from './keyed-schedules/clock-waits.ts';
import type { ScheduleTimings } from './keyed-schedules/timings.ts';
import { limits } from './limits.ts';
import type { ResolvedQueueConfig } from './options.ts';
import { removeJobs } from './removal.ts';
import type { ScheduleRunner } from './schedules.ts';
import type { JobRow } from './schema.ts';
import { countKeyedSchedules, findJob, findKeyedSchedule, listJobs, queueStatus } from './status.ts';
import type { JobStore, RunSql } from './store.ts';
import { type JobsStatus, jobsPath, type QueueStatus } from './wire.ts';
import { restoreDeduplicationKeys } from './worker/outcomes.ts';

interface Parts {
  readonly plans: readonly ResolvedQueueConfig[];
  readonly store: JobStore;
  readonly enqueuer: JobEnqueuer;
  readonly schedules: ScheduleRunner;
  readonly timings: ScheduleTimings;
  readonly context: ServiceContext;
  poll(): void;
}

type Body = Readonly<Record<string, unknown>>;

/** The endpoints that `holdfast jobs`, the console and the test helper use. */
export function jobEndpoints(parts: Parts): Endpoint[] {
  const { store, context } = parts;

  const internal = (method: string, path: string, handle: (body: Body) => Promise<unknown>): Endpoint => ({
    method,
    path: jobsPath + path,
    isInternal: true,
    handle: async ({ body, query }) => ({
      status: 200,
      body: await handle(Object(method === 'GET' ? query : body)),
    }),
  });

  const action = (name: string, act: (parts: Parts, body: Body) => Promise<object>): Endpoint =>
    internal('POST', `/${name}`, async (body) => {
      const result = await act(parts, body);
      context.log.info(`${name} jobs`, { id: body.id, job: body.name, ...result });
      parts.poll();
      return result;
    });

  return [
    internal('GET', '', () => status(parts)),
    internal('POST', '/list', (body) => listJobs(store, queueIn(parts, body), nowMsOf(parts))),
    internal('POST', '/show', (body) => show(parts, body)),
    internal('GET', '/schedule', (query) => showSchedule(parts, query)),
    internal('POST', '/poll', async () => {
      parts.poll();
      return {};
    }),
    action('retry', retry),
    action('cancel', cancel),
    action('run', run),
    action('resume', resume),
  ];
}

const nowMsOf = ({ context }: Parts): number => Math.floor(context.host.clock.wallMs());

async function status(parts: Parts): Promise<JobsStatus> {
  const { store, plans } = parts;
  const nowMs = nowMsOf(parts);
  // Schedules are read first, so that a due time which fires in between is seen in one of the two.
  const counted = await queueStatus(store, plans, nowMs, await countKeyedSchedules(store));
  const queues = await Promise.all(counted.map((queue) => withClockWait(parts, queue)));

  const lists = queues
    .filter(({ dead }) => dead > 0)
    .map(({ name }) => listJobs(store, name, nowMs, ['dead']));

  const deadLetters = (await Promise.all(lists)).flat().sort((a, b) => (a.id < b.id ? -1 : 1));
  return { queues, deadLetters: deadLetters.slice(0, limits.listLengthMax) };
}

async function withClockWait(
  { store, schedules, timings }: Parts,
  queue: QueueStatus,
): Promise<QueueStatus> {
  const { name, schedule = null, nextMs: next = null, keyedSchedules } = queue;
  const isWaiting = keyedSchedules
    ? (await findClockWait(store, timings, name)) !== undefined
    : schedules.isWaitingForClock(name, { schedule, next });
  return isWaiting ? { ...queue, isWaitingForClock: true } : queue;
}

async function showSchedule(parts: Parts, body: Body): Promise<object> {
  const { key } = body;
  if (!isStorableKey(key)) return refuse('The query needs the key of a schedule, as in ?name=...&key=....');

  const name = queueIn(parts, body);
  const schedule = await findKeyedSchedule(parts.store, name, key);
  if (schedule !== undefined) return schedule;
  throw new HoldfastError(
    'not_found',
    `${parts.context.name} has no schedule of ${name} with the key ${key}.`,
  );
}

async function show(parts: Parts, body: Body): Promise<object> {
  const id = textIn(body, 'id');
  const job = await findJob(parts.store, id, nowMsOf(parts));
  if (job === undefined) throw new HoldfastError('not_found', `${parts.context.name} has no job ${id}.`);
  return job;
}

/** Retrying resets a dead letter's attempts, and makes a delayed job due at once. */
const retry = (parts: Parts, body: Body): Promise<object> =>
  change(parts, body, "AND state IN ('dead', 'delayed')", async (query, chosen, values) => {
    const jobs = await query<JobRow>(
      `UPDATE holdfast_jobs SET state = 'ready', due = :nowMs, interruptions = 0,
        attempts = CASE WHEN state = 'dead' THEN 0 ELSE attempts END WHERE ${chosen} RETURNING id, key`,
      values,
    );
    await restoreDeduplicationKeys(parts.store, query, jobs);
    return jobs.length;
  });

const cancel = (parts: Parts, body: Body): Promise<object> =>
  change(parts, body, '', async (query, chosen, values) => {
    const jobs = await query<JobRow>(`SELECT id, name FROM holdfast_jobs WHERE ${chosen}`, values);
    return removeJobs(parts.store, query, jobs, { state: 'cancelled' });
  });

/** Changes the job with the body's id. The id `all` selects the dead letters, of the queue `name` if set. */
async function change(
  parts: Parts,
  body: Body,
  condition: string,
  apply: (query: RunSql, chosen: string, values: Body) => Promise<number>,
): Promise<object> {
  const { store } = parts;
  const id = textIn(body, 'id');
  const name = body.name === undefined ? undefined : queueIn(parts, body);
  const values = { id, name, nowMs: nowMsOf(parts) };

  const inQueue = name === undefined ? '' : 'AND name = :name';
  const dead = `SELECT ${store.rowLocation} FROM holdfast_jobs WHERE service = :service AND state = 'dead'
    ${inQueue} LIMIT ${10 * limits.batchMax} ${store.skipLocked}`;
  const chosen = id === 'all' ? store.atRowLocations(dead) : `id = :id AND service = :service ${condition}`;

  const count = await store.transaction((query) => apply(query, chosen, values));
  if (count > 0 || id === 'all') return { count };

  // This throws `not_found` if the job does not exist.
  await show(parts, body);
  throw new HoldfastError('aborted', `The job ${id} is already due or running.`);
}

async function run(parts: Parts, body: Body): Promise<object> {
  const { plans, store, enqueuer, context } = parts;
  const name = textIn(body, 'name');
  const plan = plans.find((each) => each.name === name || each.currentName === name);
  if (plan === undefined)
    throw new HoldfastError('not_found', `${context.name} has no job or schedule ${name}.`);

  if (plan.type === undefined) {
    const [id] = await enqueuer.addRuns(store.query, plan.name, [nowMsOf(parts)]);
    return { id };
  }

  const { problems } = await validateJson(plan.type.payload, body.payload);
  if (problems !== undefined)
    refuse(`The payload does not match the schema: ${describeFieldProblems(problems)}`);

  const [id] = await enqueuer.add(plan.type, [body.payload]);
  return { id };
}

async function resume(parts: Parts, body: Body): Promise<object> {
  const { plans, store, schedules, timings, context } = parts;
  const name = queueIn(parts, body);
  const plan = plans.find((each) => each.name === name);
  if (plan?.timing !== undefined) return { nextMs: await schedules.resume(name) };

  const hasKeyedSchedules = plan !== undefined && (await countKeyedSchedules(store)).has(name);
  if (!hasKeyedSchedules) throw new HoldfastError('not_found', `${context.name} has no schedule ${name}.`);

  if ((await findClockWait(store, timings, name)) === undefined)
    throw new HoldfastError('failed_precondition', `No schedule of ${name} is waiting for the clock.`);
  return { nextMs: await resumeKeyedSchedules(store, timings, name) };
}

function textIn(body: Body, field: string): string {
  const value = body[field];
  if (typeof value === 'string' && /^[\w.-]{1,100}$/.test(value)) return value;
  return refuse(`The body needs the ${field} of a job, as in {"${field}":"..."}.`);
}

/** An operator may call a renamed queue by either of its names. */
function queueIn({ plans }: Parts, body: Body): string {
  const name = textIn(body, 'name');
  return plans.find(({ currentName }) => currentName === name)?.name ?? name;
}
