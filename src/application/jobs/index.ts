/**
 * Background jobs and schedules, stored in the service's own database.
 *
 * ```ts
 * const Remind = defineJob('remind', z.object({ id: z.int() }));
 * implement(Booking, {
 *   jobs: { remind: { on: Remind, effect: ({ payload, id }) => send(payload, id), concurrency: 10 } },
 *   schedules: { nightly: { cron: '0 3 * * *', timeZone: 'Europe/Berlin', effect: () => report() } },
 *   handlers: { book: (input, { tx }) => tx.enqueue(Remind, { id: input.id }, { delayMs: 60_000 }) },
 * });
 * ```
 */
export type {
  EnqueueOptions,
  FoundJob,
  FoundSchedule,
  JobState,
  ScheduleOptions,
} from '../../storage/database/index.ts';
export { defineJob, type Job, type JobType, type ScheduledRun } from './job.ts';
export {
  type AnyJobOptions,
  type JobHandler,
  type JobOptions,
  planQueues,
  type Schedule,
  usesJobs,
} from './options.ts';
export { jobTableMigrations } from './schema.ts';
export { enableEnqueuing, openJobs, withJobs } from './service.ts';
export { type JobDetails, type JobsStatus, jobsPath, type KeyedScheduleDetails } from './wire.ts';
