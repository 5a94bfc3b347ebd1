// What users import as `holdfast/jobs`.
export {
  defineJob,
  type EnqueueOptions,
  enableEnqueuing,
  type Job,
  type JobHandler,
  type JobOptions,
  type JobsStatus,
  type JobType,
  type Schedule,
  type ScheduledRun,
  withJobs,
} from './index.ts';
