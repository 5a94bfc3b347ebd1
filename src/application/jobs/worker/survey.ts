import { type JobStore, jobsInStateSql, schedulesByTimeSql } from '../store.ts';

export interface QueuePollSnapshot {
  /**
   * One entry for each non-empty state of each queue, and with the state `scheduled` for its keyed schedules.
   * `atMs` is the first due time of the delayed jobs, or of the schedules.
   */
  readonly waiting: readonly { readonly state: string; readonly name: string; readonly atMs: number }[];
  /** The heartbeat count of each lease holder. It is undefined for an owner of jobs without a lease row. */
  readonly beats: ReadonlyMap<string, number | undefined>;
  /** The ids of the jobs that `member` owns. */
  readonly owned: ReadonlySet<string>;
  /**
   * The schedules whose stored definition another instance has marked as different from its own, each as its
   * name and its text.
   */
  readonly contested: ReadonlySet<string>;
}

/**
 * Reads all the state that an instance polls, in one statement. It is the only statement that an idle worker
 * sends.
 */
export async function readQueuePollSnapshot(
  store: JobStore,
  names: readonly string[],
  member = '',
): Promise<QueuePollSnapshot> {
  const queues = store.isSqlite ? 'json_each(:names)' : 'unnest(CAST(:names AS TEXT[])) AS value';
  const first = (state: string, order: string): string =>
    `SELECT '${state}' AS kind, value AS name,
      (SELECT due FROM ${jobsInStateSql(state, 'value')} ORDER BY ${order} LIMIT 1) AS number FROM ${queues}`;
  const running = "holdfast_jobs WHERE service = :service AND state = 'running'";

  const rows = await store.query<{ kind: string; name: string; number: number | null }>(
    `${first('ready', 'grp, rank, due, id')} UNION ALL ${first('suspect', 'due')}
      UNION ALL ${first('delayed', 'due')}
      UNION ALL SELECT 'scheduled', value,
        (SELECT wake FROM ${schedulesByTimeSql('wake', 'value')} ORDER BY wake LIMIT 1) FROM ${queues}
      UNION ALL SELECT DISTINCT 'owner', owner, 0 FROM ${running}
      UNION ALL SELECT 'owned', id, 0 FROM ${running} AND owner = :member
      UNION ALL SELECT 'contested', name || ' ' || schedule, 0 FROM holdfast_job_queues
        WHERE service = :service AND contested IS NOT NULL
      UNION ALL SELECT 'member', member, beat FROM holdfast_job_members WHERE service = :service`,
    { names, member },
  );

  const of = (...kinds: string[]) =>
    rows.filter(({ kind, number }) => number !== null && kinds.includes(kind));

  return {
    waiting: of('ready', 'suspect', 'delayed', 'scheduled').map(({ kind, name, number }) => ({
      state: kind,
      name,
      atMs: Number(number),
    })),
    beats: new Map([
      ...of('owner').map(({ name }) => [name, undefined] as const),
      ...of('member').map(({ name, number }) => [name, Number(number)] as const),
    ]),
    owned: new Set(of('owned').map(({ name }) => name)),
    contested: new Set(of('contested').map(({ name }) => name)),
  };
}
