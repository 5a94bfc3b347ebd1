export { jobsPath } from '../../foundation/std/index.ts';

export interface JobsStatus {
  readonly queues: readonly QueueStatus[];
  /** The oldest 100 dead letters across all queues. */
  readonly deadLetters: readonly JobDetails[];
}

/** The jobs of one type, or the runs of one schedule. Times are milliseconds since the Unix epoch. */
export interface QueueStatus {
  readonly name: string;
  /** False if this release has no handler for the queue, whose jobs an earlier release has left behind. */
  readonly hasHandler: boolean;
  /** The number of jobs that are waiting for their due time. It includes `retrying`. */
  readonly delayed: number;
  readonly retrying: number;
  /**
   * The number of due jobs that are waiting for a worker, or are held back by a concurrency or rate limit.
   */
  readonly due: number;
  readonly running: number;
  readonly dead: number;
  /** How long the oldest due job has been waiting. */
  readonly ageMs: number;
  /** For a schedule: its expression or interval, and its next due time. */
  readonly schedule?: string | undefined;
  readonly nextMs?: number | undefined;
  /** For a job type: the schedules that the application has set, if any, and the first of their due times. */
  readonly keyedSchedules?: { readonly count: number; readonly nextMs: number } | undefined;
  /** Set for a schedule that skips due times until `nextMs`, because a clock is behind or was ahead. */
  readonly isWaitingForClock?: true | undefined;
}

export interface JobDetails {
  readonly id: string;
  readonly name: string;
  readonly state: 'delayed' | 'due' | 'running' | 'dead';
  readonly key?: string | undefined;
  readonly group?: string | undefined;
  readonly priority: number;
  /** Failed attempts. */
  readonly attempts: number;
  readonly error?: string | undefined;
  readonly enqueuedAtMs: number;
  readonly dueAtMs: number;
  readonly traceId?: string | undefined;
  /** Set when one job is shown, and left out of lists. */
  readonly payload?: unknown;
}

/** A schedule that the application has set. */
export interface KeyedScheduleDetails {
  /** The job type. */
  readonly name: string;
  readonly key: string;
  readonly group?: string | undefined;
  /** Its expression and time zone, or its interval. */
  readonly schedule: string;
  readonly nextMs: number;
  /** The latest due time that has become a run. */
  readonly lastMs?: number | undefined;
  readonly payload: unknown;
}
