/** Claims due jobs of one queue. A queue with limits is locked first, so that no instance exceeds them. */
import { parkRunsOutOfTurn } from '../keyed-schedules/turns.ts';
import { limits } from '../limits.ts';
import type { ResolvedQueueConfig } from '../options.ts';
import type { JobRow } from '../schema.ts';
import { type JobStore, jobsInStateSql, type RunSql } from '../store.ts';
import { JobRateLimitWindow } from './rate.ts';

const claimed = `id, grp, rank, due, key, payload, trace, created, attempts, interruptions,
  schedule_key, scheduled, is_serial`;

export type ClaimedJob = Omit<
  JobRow,
  'name' | 'state' | 'slot' | 'owner' | 'cancelled' | 'error' | 'is_parked' | 'progress'
>;

export interface JobClaimRequest {
  readonly plan: ResolvedQueueConfig;
  readonly owner: string;
  readonly count: number;
  /** Whether the claim may take a job that is suspected of crashing its process. */
  readonly takesSuspect: boolean;
  /** Groups are served round-robin. This is the last group that the previous claim served. */
  readonly afterGroup: string | undefined;
  wallMs(): number;
}

export interface JobClaimResult {
  readonly jobs: readonly ClaimedJob[];
  /** Whether claiming again right away may find more jobs. */
  readonly hasMore: boolean;
  readonly lastGroup?: string | undefined;
  /** If the rate limit is reached: when it allows the next start. */
  readonly retryAtMs?: number | undefined;
}

/** Makes a batch of delayed jobs ready, and returns when the next one is due. */
export async function promoteDueJobs(
  store: JobStore,
  query: RunSql,
  name: string,
  nowMs: number,
): Promise<number> {
  const due = `SELECT ${store.rowLocation} FROM ${jobsInStateSql('delayed')} AND due <= :nowMs ORDER BY due
    LIMIT ${limits.batchMax} ${store.skipLocked}`;
  const text = `UPDATE holdfast_jobs SET state = 'ready' WHERE ${store.atRowLocations(due)} RETURNING 1`;

  const promoted = await query(text, { name, nowMs });
  const mayHaveMore = promoted.length === limits.batchMax;
  if (mayHaveMore) return nowMs;

  // A due job that another transaction has locked is left to the next poll.
  const selectNext = `SELECT due FROM ${jobsInStateSql('delayed')} AND due > :nowMs ORDER BY due LIMIT 1`;
  const [next] = await query<{ due: number }>(selectNext, { name, nowMs });
  return next?.due ?? Number.POSITIVE_INFINITY;
}

export async function claimJobs(
  store: JobStore,
  query: RunSql,
  request: JobClaimRequest,
): Promise<JobClaimResult> {
  const { name, concurrency, groupConcurrency, rate } = request.plan;
  const limitsConcurrency = concurrency !== undefined || groupConcurrency !== undefined;
  const hasSharedLimit = limitsConcurrency || rate !== undefined;
  const lockedQueue = hasSharedLimit ? await store.lockQueue(query, name) : undefined;

  const running = new Map<string, number>();
  if (limitsConcurrency) {
    const rows = await query<{ grp: string }>(`SELECT grp FROM ${jobsInStateSql('running')}`, { name });
    for (const { grp } of rows) running.set(grp, (running.get(grp) ?? 0) + 1);
  }

  const window = rate && lockedQueue && new JobRateLimitWindow(rate, lockedQueue.starts, request.wallMs());
  const total = [...running.values()].reduce((sum, count) => sum + count, 0);
  const freeByConcurrency = (concurrency ?? Infinity) - total;
  const freeByRate = window?.free ?? Infinity;
  const count = Math.min(request.count, freeByConcurrency, freeByRate);

  const found =
    count > 0 ? await take(store, query, { ...request, count }, running) : { jobs: [], hasMore: false };
  const taken = { ...found, jobs: await parkRunsOutOfTurn(store, query, name, found.jobs) };

  if (window !== undefined && taken.jobs.length > 0) {
    const text =
      'UPDATE holdfast_job_queues SET starts = :starts WHERE service = :service AND name = :name';
    await query(text, { name, starts: window.add(taken.jobs.length) });
  }

  const isLimited = count < request.count && taken.jobs.length >= count;
  const retryAtMs = window !== undefined && window.free <= 0 ? window.freedAtMs : undefined;
  return { ...taken, hasMore: taken.hasMore && !isLimited, retryAtMs };
}

async function take(
  store: JobStore,
  query: RunSql,
  request: JobClaimRequest,
  running: ReadonlyMap<string, number>,
): Promise<JobClaimResult> {
  const { plan, owner, count } = request;
  const { name, groupConcurrency = Number.POSITIVE_INFINITY } = plan;

  const start = async (select: string, values: object): Promise<ClaimedJob[]> => {
    const jobs = await query<ClaimedJob>(
      `UPDATE holdfast_jobs SET state = 'running', owner = :owner, slot = id
        WHERE ${store.atRowLocations(select)} RETURNING ${claimed}`,
      { name, owner, nowMs: request.wallMs(), ...values },
    );
    return jobs.sort((a, b) => a.rank - b.rank || a.due - b.due || (a.id < b.id ? -1 : 1));
  };

  const full = [...running].filter(([, busy]) => busy >= groupConcurrency).map(([group]) => group);

  if (request.takesSuspect) {
    const select = `SELECT ${store.rowLocation} FROM ${jobsInStateSql('suspect')}
      AND NOT (grp ${store.inList('full')})
      ORDER BY due LIMIT 1 ${store.skipLocked}`;
    const jobs = await start(select, { full });
    if (jobs.length > 0) return { jobs, hasMore: true };
  }

  // An instance whose clock is ahead may have made a delayed job ready too early, so its time is checked
  // again. A job that was never delayed has `due = created`.
  const isDue = '(due <= :nowMs OR due = created)';
  const first = (condition: string, limit: string): string =>
    `SELECT ${store.rowLocation} AS place FROM ${jobsInStateSql('ready')} AND ${isDue} ${condition}
      ORDER BY grp, rank, due, id LIMIT ${limit} ${store.skipLocked}`;

  if (plan.type?.group === undefined) {
    const jobs = await start(first('', ':count'), { count });
    return { jobs, hasMore: jobs.length === count };
  }

  const groups = await nextGroups(query, request, new Set(full));
  if (groups.length === 0) return { jobs: [], hasMore: false };

  const countPerGroup = Math.floor(count / groups.length);
  const shares = groups.map((group) => {
    const freeInGroup = groupConcurrency - (running.get(group) ?? 0);
    return [group, Math.min(countPerGroup, freeInGroup)];
  });

  // SQLite has no LATERAL, and its LIMIT cannot refer to a column.
  const given = store.givenRows({ own_group: 'TEXT', share: 'INTEGER' });
  const firstInGroup = (limit: string): string => first('AND grp = own_group', limit);
  const select = store.isSqlite
    ? `SELECT part.value FROM ${given},
        json_each((SELECT json_group_array(place) FROM (${firstInGroup(':countPerGroup')}))) AS part
        WHERE part.key < share`
    : `SELECT place FROM ${given}, LATERAL (${firstInGroup('share')}) AS part`;

  const jobs = await start(select, { rows: JSON.stringify(shares), countPerGroup });
  return { jobs, hasMore: jobs.length > 0, lastGroup: groups.at(-1) };
}

/** The next groups in round-robin order. Finding each takes one index lookup, however many jobs it has. */
async function nextGroups(
  query: RunSql,
  request: JobClaimRequest,
  full: ReadonlySet<string>,
): Promise<string[]> {
  const { plan, afterGroup, count: wanted } = request;
  const groups = new Set<string>();

  // With `min(grp)` and outdated statistics, PostgreSQL would read all ready jobs for each group.
  const firstGroup = (condition: string): string =>
    `(SELECT grp FROM ${jobsInStateSql('ready')} ${condition} ORDER BY grp LIMIT 1)`;

  // The search begins after the group that was served last, and then wraps around to the start.
  const starts = afterGroup === undefined ? [''] : ['AND grp > :afterGroup', ''];
  for (const from of starts) {
    const rows = await query<{ grp: string }>(
      `WITH RECURSIVE turns (turn) AS (SELECT ${firstGroup(from)}
        UNION ALL SELECT ${firstGroup('AND grp > turn')} FROM turns WHERE turn IS NOT NULL)
      SELECT turn AS grp FROM turns WHERE turn IS NOT NULL LIMIT :count`,
      { name: plan.name, afterGroup, count: wanted + full.size },
    );

    for (const { grp } of rows) {
      if (!full.has(grp) && groups.size < wanted) groups.add(grp);
    }
    if (groups.size === wanted) break;
  }
  return [...groups];
}
