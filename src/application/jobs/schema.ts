import type { Migrations } from '../../storage/database/index.ts';

/** Services may share a database, so every row names its service. A job that has ended is deleted. */
export interface JobRow {
  /** The creation time followed by random digits, so that ids are not reused after a database restore. */
  readonly id: string;
  readonly name: string;
  /** Each state has its own partial index, so that many delayed jobs do not slow the search for due ones. */
  readonly state: 'delayed' | 'ready' | 'suspect' | 'running' | 'dead';
  /** The job's group, or an empty string if it has none. */
  readonly grp: string;
  /** The priority, negated. */
  readonly rank: number;
  readonly due: number;
  readonly key: string | null;
  /**
   * The last column of the unique index on `key`. It is empty while the job waits, which reserves the key.
   * From the first claim on it is the job's id, which frees the key for another job.
   */
  readonly slot: string;
  readonly payload: string;
  readonly trace: string | null;
  readonly created: number;
  /** `attempts` counts failed attempts, and `interruptions` the leases lost since the last of them. */
  readonly attempts: number;
  readonly interruptions: number;
  /** While the job is running: the lease holder, as named in `holdfast_job_members`. */
  readonly owner: string | null;
  /** 1 if the job was cancelled or replaced while running. It is then not retried. */
  readonly cancelled: number;
  readonly error: string | null;
  /** For a run of a keyed schedule: the schedule's key, and the due time. */
  readonly schedule_key: string | null;
  readonly scheduled: number | null;
  /** 1 for a run that must not overlap with another run of its key. */
  readonly is_serial: number | null;
  /** 1 while such a run is delayed because it waits for another. */
  readonly is_parked: number | null;
  /** The latest `JobProgress` of the running attempt, as JSON. */
  readonly progress: string | null;
}

/** A job that is done or cancelled, if its type has `keepMs`. */
export interface JobOutcomeRow extends Pick<JobRow, (typeof keptJobColumns)[number]> {
  readonly state: 'done' | 'cancelled';
  /** JSON, or null if the result is undefined or could not be stored. `error` then says why. */
  readonly result: string | null;
  readonly error: string | null;
  readonly finished: number;
  readonly expires: number;
}

export const keptJobColumns = [
  ...(['id', 'name', 'grp', 'rank', 'due', 'key', 'payload', 'created', 'attempts'] as const),
  ...(['schedule_key', 'scheduled'] as const),
];

/** A schedule that the application has set under a key. 0.12.0 and earlier releases do not read these. */
export interface KeyedScheduleRow {
  readonly name: string;
  readonly key: string;
  readonly grp: string;
  readonly payload: string;
  /** A `ScheduleTiming`, as JSON. */
  readonly timing: string;
  /** The first due time that has not fired, and the latest that has. */
  readonly next: number;
  readonly fired: number | null;
  /** When a worker next reads the row. It is `next`, unless the schedule could not fire then. */
  readonly wake: number;
  /** What the clock said when `next` was computed. */
  readonly computed: number;
}

export function jobTableMigrations(isSqlite: boolean): Migrations {
  const text = isSqlite ? 'TEXT' : 'TEXT COLLATE "C"';
  const queue = `service ${text} NOT NULL, name ${text} NOT NULL`;
  const index = (state: JobRow['state'], columns: string): string =>
    `CREATE INDEX holdfast_jobs_${state} ON holdfast_jobs (service, ${columns}) WHERE state = '${state}'`;

  // By default PostgreSQL vacuums a table when a fifth of its rows have changed, which is too rarely for a
  // table with many delayed jobs.
  const vacuumOften = `ALTER TABLE holdfast_jobs
              SET (autovacuum_vacuum_scale_factor = 0.01, autovacuum_vacuum_threshold = 2000)`;

  return [
    [
      `CREATE TABLE holdfast_jobs (id ${text} NOT NULL PRIMARY KEY, ${queue}, state TEXT NOT NULL,
        grp ${text} NOT NULL, rank INTEGER NOT NULL, due BIGINT NOT NULL, key ${text},
        slot ${text} NOT NULL DEFAULT '', payload TEXT NOT NULL, trace TEXT, created BIGINT NOT NULL,
        attempts INTEGER NOT NULL DEFAULT 0, interruptions INTEGER NOT NULL DEFAULT 0, owner TEXT,
        cancelled INTEGER NOT NULL DEFAULT 0, error TEXT)`,
      index('delayed', 'name, due'),
      index('ready', 'name, grp, rank, due, id'),
      index('suspect', 'name, due'),
      index('running', 'name'),
      index('dead', 'name, id'),
      `CREATE UNIQUE INDEX holdfast_jobs_key ON holdfast_jobs (service, name, key, slot)
        WHERE key IS NOT NULL`,
      // A worker locks a queue's row while it claims jobs, to enforce the queue's limits. `starts` is the
      // rate limit's window, and the remaining columns are for schedules.
      `CREATE TABLE holdfast_job_queues (${queue}, starts TEXT NOT NULL DEFAULT '[]', schedule TEXT,
        next BIGINT, PRIMARY KEY (service, name))`,
      `CREATE TABLE holdfast_job_members (service TEXT NOT NULL, member TEXT NOT NULL, beat BIGINT NOT NULL,
        PRIMARY KEY (service, member))`,
      ...(isSqlite ? [] : [vacuumOften]),
    ],
    ['fired', 'contested'].map((column) => `ALTER TABLE holdfast_job_queues ADD COLUMN ${column} BIGINT`),
    // Earlier releases go on using these tables, so each new column is optional.
    [
      ...[
        `schedule_key ${text}`,
        'scheduled BIGINT',
        'is_serial INTEGER',
        'is_parked INTEGER',
        'progress TEXT',
      ].map((column) => `ALTER TABLE holdfast_jobs ADD COLUMN ${column}`),
      ...['missed_until', 'behind_at'].map(
        (column) => `ALTER TABLE holdfast_job_queues ADD COLUMN ${column} BIGINT`,
      ),
      `CREATE INDEX holdfast_jobs_runs ON holdfast_jobs (service, name, schedule_key)
        WHERE schedule_key IS NOT NULL AND state <> 'dead'`,
      // Lists have the order of the index of ready jobs, so those need no second index.
      ...['delayed', 'dead'].map(
        (
          state,
        ) => `CREATE INDEX holdfast_jobs_${state}_list ON holdfast_jobs (service, name, grp, rank, due, id)
          WHERE state = '${state}'`,
      ),
      ...keyedScheduleTableSql(text, queue),
      ...outcomeTableSql(text, queue),
    ],
  ];
}

const keyedScheduleTableSql = (text: string, queue: string): string[] => [
  `CREATE TABLE holdfast_job_schedules (${queue}, key ${text} NOT NULL, grp ${text} NOT NULL,
    payload TEXT NOT NULL, timing TEXT NOT NULL, next BIGINT NOT NULL, fired BIGINT, wake BIGINT NOT NULL,
    computed BIGINT NOT NULL, PRIMARY KEY (service, name, key))`,
  'CREATE INDEX holdfast_job_schedules_list ON holdfast_job_schedules (service, name, grp, key)',
  // These conditions always hold. They keep the indexes from other queries, for which PostgreSQL would choose
  // them while it has no statistics.
  ...['wake', 'computed'].map(
    (
      time,
    ) => `CREATE INDEX holdfast_job_schedules_${time} ON holdfast_job_schedules (service, name, ${time})
      WHERE ${time} <> 0`,
  ),
];

const outcomeTableSql = (text: string, queue: string): string[] => [
  `CREATE TABLE holdfast_job_outcomes (id ${text} NOT NULL PRIMARY KEY, ${queue}, state TEXT NOT NULL,
    grp ${text} NOT NULL, rank INTEGER NOT NULL, due BIGINT NOT NULL, key ${text}, payload TEXT NOT NULL,
    created BIGINT NOT NULL, attempts INTEGER NOT NULL, schedule_key ${text}, scheduled BIGINT, result TEXT,
    error TEXT, finished BIGINT NOT NULL, expires BIGINT NOT NULL)`,
  `CREATE INDEX holdfast_job_outcomes_list ON holdfast_job_outcomes
    (service, name, state, grp, rank, due, id)`,
  'CREATE INDEX holdfast_job_outcomes_expires ON holdfast_job_outcomes (service, expires)',
];
