import type { HandedOver, Schema } from '../../foundation/schema/index.ts';
import { HoldfastError, type PointInTime, type TimeSpan } from '../../foundation/std/index.ts';
import type { GroupScope, JobReads } from './job-reads.ts';

interface Enqueueable<Payload = unknown> {
  readonly name: string;
  readonly payload: Schema<Payload, unknown>;
}

export interface EnqueueOptions {
  /** The job does not start before this much time has passed. */
  readonly delayMs?: TimeSpan | undefined;
  /** In place of `delayMs`: the job does not start before this time. */
  readonly dueAtMs?: PointInTime | undefined;
  /** Of the jobs that are due, those with a higher priority start first. The default is 0. */
  readonly priority?: number | undefined;
  /** If a job of this type is waiting with the same key, no second one is added. */
  readonly key?: string | undefined;
  /** The new job takes the place of the one that is waiting with its key. */
  readonly replace?: boolean | undefined;
}

/** When a job repeats. It needs either `cron` or `everyMs`. */
export interface ScheduleOptions {
  /** Names the schedule among all of its job type. */
  readonly key: string;
  /** Five fields, or six with leading seconds. */
  readonly cron?: string | undefined;
  /** An IANA name such as `Europe/Berlin`. The default is UTC. */
  readonly timeZone?: string | undefined;
  /** The due times are the multiples of this since the Unix epoch. */
  readonly everyMs?: TimeSpan | undefined;
  /** Which of the runs that were missed during downtime are executed afterwards. The default is `latest`. */
  readonly catchUp?: 'latest' | 'all' | 'none' | undefined;
  /** What a run does while an earlier one of this key has not finished. The default is `wait`. */
  readonly overlap?: 'wait' | 'skip' | 'allow' | undefined;
  /** Accepts a schedule that is due more often than once a minute. */
  readonly allowSubMinute?: boolean | undefined;
}

/** In a transaction, each of these methods takes effect if and when the transaction commits. */
export interface TransactionalJobs extends JobReads {
  /** Stores a job of `holdfast/jobs`. Returns its id, or that of the job that is waiting with its key. */
  enqueue<Payload>(
    job: Enqueueable<Payload>,
    payload: NoInfer<HandedOver<Payload>>,
    options?: EnqueueOptions,
  ): Promise<string>;
  /** Stores a job for each payload, in few statements. */
  enqueueAll<Payload>(
    job: Enqueueable<Payload>,
    payloads: readonly NoInfer<HandedOver<Payload>>[],
    options?: Omit<EnqueueOptions, 'key' | 'replace'>,
  ): Promise<string[]>;
  /**
   * Removes the waiting job with this key, or returns false. A job with this key that is already running is
   * not retried.
   */
  cancelJob(job: Enqueueable, key: string): Promise<boolean>;
  /**
   * Repeats a job with this payload, or changes the schedule that has the key. Rejects with
   * `invalid_argument` for a wrong expression or time zone, and with `already_exists` if the key is that of
   * another group's schedule. A transaction can then go on.
   */
  schedule<Payload>(
    job: Enqueueable<Payload>,
    payload: NoInfer<HandedOver<Payload>>,
    options: ScheduleOptions,
  ): Promise<void>;
  /** Removes a schedule, and cancels its runs as `cancelJob` does. Returns false if there is none. */
  unschedule(job: Enqueueable, key: string): Promise<boolean>;
  /** Deletes the done, cancelled and dead jobs of a group, and returns their number. */
  deleteJobOutcomes(job: Enqueueable, scope?: GroupScope): Promise<number>;
}

/** @internal The application's transaction in which a call is made. */
export interface JobCallTransaction {
  readonly tx: { withoutPlugins(): unknown };
  /** Callbacks that run once the transaction has committed. */
  readonly onCommit: (() => void)[];
}

type Method = keyof TransactionalJobs;

/** @internal Stores and reads jobs. `holdfast/jobs` implements it. */
export type JobTable = {
  readonly [Name in Method]: (
    within: JobCallTransaction | undefined,
    ...args: Parameters<TransactionalJobs[Name]>
    // `schedule` resolves to its refusal of the timing, so that this does not count as a failed write.
  ) => Name extends 'schedule' ? Promise<HoldfastError | undefined> : ReturnType<TransactionalJobs[Name]>;
};

type Run = <T>(call: (table: JobTable) => Promise<T>) => Promise<T>;

/** Makes the job methods of a database or a transaction, which decides how each call is run. */
export function jobMethodsOf(
  within: JobCallTransaction | undefined,
  read: Run,
  write: Run,
): TransactionalJobs {
  const methods: Record<Method, (...args: never) => Promise<unknown>> = {
    enqueue: (...args: Arguments<'enqueue'>) => write((table) => table.enqueue(within, ...args)),
    enqueueAll: (...args: Arguments<'enqueueAll'>) => write((table) => table.enqueueAll(within, ...args)),
    cancelJob: (...args: Arguments<'cancelJob'>) => write((table) => table.cancelJob(within, ...args)),
    async schedule(...args: Arguments<'schedule'>) {
      const refusal = await write((table) => table.schedule(within, ...args));
      if (refusal !== undefined) throw refusal;
    },
    unschedule: (...args: Arguments<'unschedule'>) => write((table) => table.unschedule(within, ...args)),
    deleteJobOutcomes: (...args: Arguments<'deleteJobOutcomes'>) =>
      write((table) => table.deleteJobOutcomes(within, ...args)),
    findJob: (...args: Arguments<'findJob'>) => read((table) => table.findJob(within, ...args)),
    listJobs: (...args: Arguments<'listJobs'>) => read((table) => table.listJobs(within, ...args)),
    findSchedule: (...args: Arguments<'findSchedule'>) =>
      read((table) => table.findSchedule(within, ...args)),
    listSchedules: (...args: Arguments<'listSchedules'>) =>
      read((table) => table.listSchedules(within, ...args)),
  };
  return methods as TransactionalJobs;
}

type Arguments<Name extends Method> = Parameters<TransactionalJobs[Name]>;

async function refuse(_within: unknown, { name }: { readonly name: string }): Promise<never> {
  throw new HoldfastError(
    'internal',
    `The service has no job ${name}: list it in its "jobs". Jobs cannot be used until "start" has returned.`,
  );
}

export const unconfiguredJobTable: JobTable = {
  enqueue: refuse,
  enqueueAll: refuse,
  cancelJob: refuse,
  schedule: refuse,
  unschedule: refuse,
  deleteJobOutcomes: refuse,
  findJob: refuse,
  listJobs: refuse,
  findSchedule: refuse,
  listSchedules: refuse,
};
