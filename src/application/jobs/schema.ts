import type { Migrations } from '../../storage/database/index.ts';

/** Services may share a database, so every row names its service. A job that has succeeded is deleted. */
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
  ];
}
