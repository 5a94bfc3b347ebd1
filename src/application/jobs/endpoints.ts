import { describeFieldProblems, validateJson } from '../../foundation/schema/index.ts';
import { HoldfastError } from '../../foundation/std/index.ts';
import type { Endpoint, ServiceContext } from '../service/index.ts';
import type { JobEnqueuer } from './enqueue.ts';
import { refuse } from './errors.ts';
import { limits } from './limits.ts';
import type { ResolvedQueueConfig } from './options.ts';
import type { ScheduleRunner } from './schedules.ts';
import type { JobRow } from './schema.ts';
import { findJob, listJobs, queueStatus } from './status.ts';
import type { JobStore } from './store.ts';
import { type JobsStatus, jobsPath, type QueueStatus } from './wire.ts';
import { restoreDeduplicationKeys } from './worker/outcomes.ts';

interface Parts {
  readonly plans: readonly ResolvedQueueConfig[];
  readonly store: JobStore;
  readonly enqueuer: JobEnqueuer;
  readonly schedules: ScheduleRunner | undefined;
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
    handle: async ({ body }) => ({ status: 200, body: await handle(Object(body)) }),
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
  const queues = (await queueStatus(store, plans, nowMs)).map((queue) => withClockWait(parts, queue));

  const lists = queues
    .filter(({ dead }) => dead > 0)
    .map(({ name }) => listJobs(store, name, nowMs, ['dead']));

  const deadLetters = (await Promise.all(lists)).flat().sort((a, b) => (a.id < b.id ? -1 : 1));
  return { queues, deadLetters: deadLetters.slice(0, limits.listLengthMax) };
}

function withClockWait({ schedules }: Parts, queue: QueueStatus): QueueStatus {
  const { name, schedule = null, nextMs: next = null } = queue;
  return schedules?.isWaitingForClock(name, { schedule, next })
    ? { ...queue, isWaitingForClock: true }
    : queue;
}

async function show(parts: Parts, body: Body): Promise<object> {
  const id = textIn(body, 'id');
  const job = await findJob(parts.store, id, nowMsOf(parts));
  if (job === undefined) throw new HoldfastError('not_found', `${parts.context.name} has no job ${id}.`);
  return job;
}

/** Retrying resets a dead letter's attempts, and makes a delayed job due at once. */
const retry = (parts: Parts, body: Body): Promise<object> =>
  change(parts, body, {
    statement: `UPDATE holdfast_jobs SET state = 'ready', due = :nowMs, interruptions = 0,
      attempts = CASE WHEN state = 'dead' THEN 0 ELSE attempts END`,
    condition: "AND state IN ('dead', 'delayed')",
  });

const cancel = (parts: Parts, body: Body): Promise<object> =>
  change(parts, body, { statement: 'DELETE FROM holdfast_jobs', condition: '' });

/** Changes the job with the body's id. The id `all` selects the dead letters, of the queue `name` if set. */
async function change(
  parts: Parts,
  body: Body,
  how: { statement: string; condition: string },
): Promise<object> {
  const { store } = parts;
  const id = textIn(body, 'id');
  const name = body.name === undefined ? undefined : queueIn(parts, body);
  const values = { id, name, nowMs: nowMsOf(parts) };

  const inQueue = name === undefined ? '' : 'AND name = :name';
  const dead = `SELECT ${store.rowLocation} FROM holdfast_jobs WHERE service = :service AND state = 'dead'
    ${inQueue} LIMIT ${10 * limits.batchMax} ${store.skipLocked}`;
  const chosen =
    id === 'all' ? store.atRowLocations(dead) : `id = :id AND service = :service ${how.condition}`;

  const changed = await store.transaction(async (query) => {
    const jobs = await query<JobRow>(`${how.statement} WHERE ${chosen} RETURNING id, key`, values);
    await restoreDeduplicationKeys(store, query, jobs);
    return jobs;
  });
  if (changed.length > 0 || id === 'all') return { count: changed.length };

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
  const { plans, schedules, context } = parts;
  const name = queueIn(parts, body);
  const isSchedule = plans.some((plan) => plan.name === name && plan.timing !== undefined);
  if (!isSchedule || schedules === undefined)
    throw new HoldfastError('not_found', `${context.name} has no schedule ${name}.`);

  return { nextMs: await schedules.resume(name) };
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
