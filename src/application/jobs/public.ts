// What users import as `holdfast/jobs`.
export {
  defineJob,
  type EnqueueOptions,
  enableEnqueuing,
  type FoundJob,
  type FoundSchedule,
  type Job,
  type JobHandler,
  type JobOptions,
  type JobState,
  type JobsStatus,
  type JobType,
  type Schedule,
  type ScheduledRun,
  type ScheduleOptions,
  withJobs,
} from './index.ts';
