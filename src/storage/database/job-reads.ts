/** What `tx` and `database` tell an application about its jobs. `holdfast/jobs` implements it. */
import type { DecodedOutput, OutputOf, Schema } from '../../foundation/schema/index.ts';

export interface ReadableJobType {
  readonly name: string;
  readonly payload: Schema;
  readonly result?: Schema | undefined;
}

/** Whose work a read may see. If the definition has a `group`, exactly one of the two is needed. */
export interface GroupScope {
  readonly group?: string | number | undefined;
  readonly allGroups?: boolean | undefined;
}

export interface PageOptions extends GroupScope {
  /** The `cursor` of the previous page. */
  readonly cursor?: string | undefined;
  /** The most items in the page, up to 1,000. The default is 50. */
  readonly limit?: number | undefined;
  /** Lists in the opposite order, so that the newest come first. */
  readonly reverse?: boolean | undefined;
}

export interface Page<Item> {
  readonly items: Item[];
  /** Continues the list. It is undefined on the last page. */
  readonly cursor: string | undefined;
}

export interface JobProgress {
  readonly done: number;
  readonly total?: number | undefined;
}

export type JobState = 'waiting' | 'running' | 'done' | 'dead' | 'cancelled';

/** A stored job, or its kept outcome. Times are milliseconds since the Unix epoch. */
export type FoundJob<Type extends ReadableJobType = ReadableJobType> = {
  readonly id: string;
  /** Reading it throws if the stored payload does not match today's schema. */
  readonly payload: OutputOf<Type['payload']>;
  readonly group: string | undefined;
  /** The job's own key, or that of the schedule whose run it is. */
  readonly key: string | undefined;
  readonly enqueuedAtMs: number;
  /** For a run of a schedule: its due time. */
  readonly dueAtMs: number | undefined;
  /** Failed attempts. */
  readonly attempts: number;
  /** The error of the latest failed attempt. For a job that is done: why its result was not stored. */
  readonly error: string | undefined;
} & (
  | { readonly state: 'waiting' }
  | { readonly state: 'running'; readonly progress: JobProgress | undefined }
  | { readonly state: 'dead' }
  | { readonly state: 'cancelled'; readonly finishedAtMs: number }
  | {
      readonly state: 'done';
      readonly finishedAtMs: number;
      /** Reading it throws if `error` is set. */
      readonly result: DecodedOutput<NonNullable<Type['result']>>;
    }
);

/** A schedule that the application has set. */
export interface FoundSchedule<Type extends ReadableJobType = ReadableJobType> {
  readonly key: string;
  /** Reading it throws if the stored payload does not match today's schema. */
  readonly payload: OutputOf<Type['payload']>;
  readonly group: string | undefined;
  readonly cron?: string | undefined;
  readonly timeZone?: string | undefined;
  readonly everyMs?: number | undefined;
  readonly catchUp: 'latest' | 'all' | 'none';
  readonly overlap: 'wait' | 'skip' | 'allow';
  /** The next due time, in milliseconds since the Unix epoch. */
  readonly nextMs: number;
}

/** In a transaction, these methods see what it has written. */
export interface JobReads {
  /** The state is `unknown` if the job never existed, is of another group, or has no kept outcome. */
  findJob<Type extends ReadableJobType>(
    job: Type,
    id: string,
    scope?: GroupScope,
  ): Promise<FoundJob<Type> | { readonly state: 'unknown' }>;
  /** Lists jobs by group, and within a group by priority and the time at which they are or were due. */
  listJobs<Type extends ReadableJobType>(
    job: Type,
    options?: PageOptions & { readonly state?: JobState | undefined },
  ): Promise<Page<FoundJob<Type>>>;
  findSchedule<Type extends ReadableJobType>(
    job: Type,
    key: string,
    scope?: GroupScope,
  ): Promise<FoundSchedule<Type> | undefined>;
  /** Lists schedules by group and key. */
  listSchedules<Type extends ReadableJobType>(
    job: Type,
    options?: PageOptions,
  ): Promise<Page<FoundSchedule<Type>>>;
}
