import { type HandedOver, type InputOf, isSchema, type Schema } from '../../foundation/schema/index.ts';
import { checkOptions, type KnownOptions } from '../../foundation/std/index.ts';
import type { AnyTables, Transaction } from '../../storage/database/index.ts';
import {
  type Abortable,
  checkHandlerOptions,
  checkWholeNumber,
  withTransactionHint,
} from '../background/index.ts';
import { refuse } from './errors.ts';
import { checkJobName, type Job, type JobType, type ScheduledRun, storedJobNameOf } from './job.ts';
import { limits } from './limits.ts';

/** Either `handle` or `effect`, and how it is retried. */
interface Work<Given, Context, Tables, Result = unknown, EffectContext = unknown> {
  /** Runs in a transaction that also removes the job, so its writes happen exactly once. */
  readonly handle?: (
    job: Given,
    context: Context & Abortable & { readonly tx: Transaction<Tables> },
  ) => Result;
  /**
   * Lets several quick calls of `handle` run in one transaction, which saves commits. Each then sees the
   * settings, role and locks of those before it. The default is false on PostgreSQL, and true on SQLite.
   */
  readonly shareTransaction?: boolean | undefined;
  /** Runs outside a transaction, at least once. It is for calls to other systems. */
  readonly effect?: (job: Given, context: Context & Abortable & EffectContext) => Result;
  /** Failed attempts after which the job becomes a dead letter. The default is 25, about 13 hours. */
  readonly attemptsMax?: number | undefined;
  /** The pause before the second attempt, 1 s by default. It doubles up to `backoffMsMax`, 1 hour. */
  readonly backoffMs?: number | undefined;
  readonly backoffMsMax?: number | undefined;
  /** An attempt that takes longer has failed. The default is 30 s for `handle` and 2 hours for `effect`. */
  readonly timeoutMs?: number | undefined;
}

interface ProgressReporter {
  /** Says how far the attempt has got, for `findJob`. The latest report is stored twice a second. */
  reportProgress(done: number, total?: number): void;
}

/** What a handler returns: anything, unless its job type has a `result`. */
type Returned<On> =
  On extends JobType<string, Schema, infer Result> ? ResultOf<NonNullable<Result>> : unknown;
type ResultOf<Result> = [Result] extends [never]
  ? unknown
  : HandedOver<InputOf<Result>> | Promise<HandedOver<InputOf<Result>>>;

export interface JobHandler<On, Context, Tables = AnyTables>
  extends Work<Job<On>, Context, Tables, Returned<On>, ProgressReporter> {
  readonly on: On;
  /** The maximum number of concurrent attempts across all instances. There is no limit by default. */
  readonly concurrency?: number | undefined;
  /** Like `concurrency`, but for each `group` of the job type. */
  readonly groupConcurrency?: number | undefined;
  /**
   * The maximum number of concurrent attempts in one instance, up to 1,000. The default is `concurrency`, or
   * 100.
   */
  readonly instanceConcurrency?: number | undefined;
  /** At most `count` attempts start in any `perMs`, in all instances together. */
  readonly rate?: { readonly count: number; readonly perMs: number } | undefined;
}

/** Either `cron` or `everyMs`. */
export interface ScheduleTiming {
  /** Five fields, or six with leading seconds. */
  readonly cron?: string | undefined;
  /** An IANA name such as `Europe/Berlin`. The default is UTC. */
  readonly timeZone?: string | undefined;
  /** The due times are the multiples of this since the Unix epoch. At least 100. */
  readonly everyMs?: number | undefined;
  /** Which of the runs that were missed during downtime are executed afterwards. The default is `latest`. */
  readonly catchUp?: 'latest' | 'all' | 'none' | undefined;
  /** What a run does while an earlier one has not finished. The default is `wait`. */
  readonly overlap?: 'wait' | 'skip' | 'allow' | undefined;
}

export interface Schedule<Context, Tables = AnyTables>
  extends ScheduleTiming,
    Work<ScheduledRun, Context, Tables> {
  /** The name that the schedule had in an earlier release. Its due time and runs stay stored under it. */
  readonly formerName?: string | undefined;
}

export interface JobOptions<Ons, Context, Tables = AnyTables> {
  /** The jobs that the service runs, and that `enqueue` accepts. */
  readonly jobs?: { readonly [Name in keyof Ons]: JobHandler<Ons[Name], Context, Tables> } | undefined;
  /** Each schedule's next due time is stored under its name. */
  readonly schedules?: Readonly<Record<string, Schedule<Context, Tables>>> | undefined;
}

/** @internal */
export type AnyJobOptions = JobOptions<Record<string, JobType>, never>;

/** A job type or a schedule with its defaults filled in. */
export interface ResolvedQueueConfig
  extends Pick<JobHandler<never, never>, 'concurrency' | 'groupConcurrency' | 'rate'> {
  /** The name stored in the database: `formerName` if the queue was renamed. */
  readonly name: string;
  readonly currentName: string;
  /** Exactly one of `type` and `timing` is set. */
  readonly type?: JobType;
  readonly timing?: ScheduleTiming;
  readonly isTransactional: boolean;
  readonly shareTransaction: boolean | undefined;
  readonly run: (job: Job | ScheduledRun, context: object) => unknown;
  readonly attemptsMax: number;
  readonly backoffMs: number | undefined;
  readonly backoffMsMax: number | undefined;
  readonly timeoutMs: number;
  readonly instanceConcurrency: number;
}

/** @internal */
export const usesJobs = ({ jobs, schedules }: AnyJobOptions): boolean =>
  jobs !== undefined || schedules !== undefined;

const workOptions: KnownOptions<Work<never, never, AnyTables>> = {
  handle: true,
  effect: true,
  shareTransaction: true,
  attemptsMax: true,
  backoffMs: true,
  backoffMsMax: true,
  timeoutMs: true,
};

const jobOptions: KnownOptions<JobHandler<JobType, never>> = {
  ...workOptions,
  on: true,
  concurrency: true,
  groupConcurrency: true,
  instanceConcurrency: true,
  rate: { count: true, perMs: true },
};

const scheduleOptions: KnownOptions<Schedule<never>> = {
  ...workOptions,
  cron: true,
  timeZone: true,
  everyMs: true,
  catchUp: true,
  overlap: true,
  formerName: true,
};

/**
 * @internal Throws `invalid_argument` for invalid options. Cron expressions are checked later, when the
 * service starts.
 */
export function planQueues({ jobs = {}, schedules = {} }: AnyJobOptions): ResolvedQueueConfig[] {
  const plans = [
    ...Object.entries(jobs).map(([label, handler]) => planJob(label, handler)),
    ...Object.entries(schedules).map(([name, schedule]) => planSchedule(name, schedule)),
  ];

  const names = plans.flatMap(({ name, currentName }) => [...new Set([name, currentName])]);
  const twice = names.find((name, index) => names.indexOf(name) !== index);
  if (twice !== undefined) refuse(`Two jobs or schedules are named ${twice}: rename one.`);
  return plans;
}

function planJob(label: string, handler: JobHandler<JobType, never>): ResolvedQueueConfig {
  const { on: type, concurrency, groupConcurrency, rate } = handler;
  if (!isSchema(type?.payload) || !('group' in type)) refuse(`The job ${label} needs "on" from defineJob.`);

  const { name } = type;
  if ('formerName' in handler)
    refuse(`formerName of ${name} belongs to its type: defineJob(name, schema, { formerName }).`);

  const work = planWork(name, handler, jobOptions);
  if (groupConcurrency !== undefined && type.group === undefined)
    refuse(`groupConcurrency of ${name} needs a group: defineJob(name, schema, { group }).`);

  for (const [what, value] of Object.entries({ concurrency, groupConcurrency }))
    if (value !== undefined) checkWholeNumber(`${what} of ${name}`, value, Number.MAX_SAFE_INTEGER);
  if (rate !== undefined) {
    checkWholeNumber(`rate.count of ${name}`, rate.count, Number.MAX_SAFE_INTEGER);
    checkWholeNumber(`rate.perMs of ${name}`, rate.perMs, limits.durationMsMax);
  }

  const defaultConcurrency = Math.min(concurrency ?? limits.instanceConcurrency, limits.batchMax);
  const { instanceConcurrency = defaultConcurrency } = handler;
  checkWholeNumber(`instanceConcurrency of ${name}`, instanceConcurrency, limits.batchMax);

  return {
    ...work,
    name: storedJobNameOf(type),
    type,
    concurrency,
    groupConcurrency,
    rate,
    instanceConcurrency,
  };
}

function planSchedule(name: string, schedule: Schedule<never>): ResolvedQueueConfig {
  const { formerName = name } = schedule;
  checkJobName(formerName);
  const work = planWork(name, schedule, scheduleOptions);
  const timing = checkedTimingOf(name, schedule);

  return {
    ...work,
    name: formerName,
    timing,
    concurrency: timing.overlap === 'allow' ? undefined : 1,
    instanceConcurrency: limits.instanceConcurrency,
  };
}

/** Returns the timing with its defaults. The cron expression is not parsed. */
export function checkedTimingOf(name: string, timing: ScheduleTiming): ScheduleTiming {
  const { cron, timeZone, everyMs, catchUp = 'latest', overlap = 'wait' } = timing;

  const hasValidTiming =
    everyMs === undefined ? typeof cron === 'string' : (cron ?? timeZone) === undefined;
  if (!hasValidTiming)
    refuse(`The schedule ${name} needs either cron, with an optional timeZone, or everyMs.`);
  if (everyMs !== undefined)
    checkWholeNumber(`everyMs of ${name}`, everyMs, 100 * limits.durationMsMax, 100);

  if (!['latest', 'all', 'none'].includes(catchUp))
    refuse(`catchUp of ${name} must be "latest", "all" or "none", not "${catchUp}".`);
  if (!['wait', 'skip', 'allow'].includes(overlap))
    refuse(`overlap of ${name} must be "wait", "skip" or "allow", not "${overlap}".`);

  return { cron, timeZone, everyMs, catchUp, overlap };
}

function planWork(name: string, work: Work<never, never, AnyTables, unknown, never>, known: object) {
  checkJobName(name);
  checkOptions(name, work, known);
  checkHandlerOptions(name, work);

  const {
    handle,
    effect,
    shareTransaction,
    attemptsMax = limits.attemptsMax,
    backoffMs,
    backoffMsMax,
    timeoutMs = handle ? limits.handleTimeoutMs : limits.effectTimeoutMs,
  } = work;

  if (attemptsMax !== Number.POSITIVE_INFINITY)
    checkWholeNumber(`attemptsMax of ${name}`, attemptsMax, 1_000_000);
  for (const [what, value] of Object.entries({ backoffMs, backoffMsMax, timeoutMs }))
    if (value !== undefined) checkWholeNumber(`${what} of ${name}`, value, limits.durationMsMax);

  return {
    currentName: name,
    attemptsMax,
    backoffMs,
    backoffMsMax,
    timeoutMs,
    shareTransaction,
    isTransactional: handle !== undefined,
    run: (handle ?? withTransactionHint(effect)) as ResolvedQueueConfig['run'],
  };
}
