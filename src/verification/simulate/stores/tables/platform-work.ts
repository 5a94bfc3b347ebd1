import { payloadJsonTextOf } from '../../../../foundation/schema/index.ts';
import type { AnyTables, Database } from '../../../../storage/database/index.ts';
import { limits } from '../../primitives/limits.ts';
import { queryRows } from './sql-store.ts';
import type { BackgroundWorkInspector, RowsByTable, TableRow, UnfinishedWork } from './store.ts';

/** A row of the platform's tables that represents background work. */
interface Entry {
  readonly service: string;
  readonly kind: 'job' | 'schedule' | 'saga' | 'lock' | 'parked' | 'outbox' | 'head' | 'cursor';
  readonly name: string;
  readonly state: string;
  /** A due time, or a position in a log of events. */
  readonly at: number | null;
  readonly detail: string | null;
}

/** The columns of an `Entry` after `service`, by the table that has them. */
const selections: readonly (readonly [table: RegExp, columns: string, condition?: string])[] = [
  [/^holdfast_jobs$/, "'job', name, state, due, error"],
  [/^holdfast_job_queues$/, "'schedule', name, '', next, ''", 'next IS NOT NULL'],
  [/^holdfast_job_schedules$/, "'schedule', name, '', next, ''"],
  [
    /^holdfast_\w+_log$/,
    "'saga', '', state, due, data",
    "state NOT IN ('committed', 'aborted', 'abandoned')",
  ],
  [/^holdfast_\w+_locks$/, "'lock', '', '', 0, ''"],
  [/^holdfast_event_parked$/, "'parked', consumer, state, 0, error"],
  [/^holdfast_events$/, "'outbox', name, '', 0, ''", 'position = 0'],
  [/^holdfast_event_logs$/, "'head', service, '', head, ''"],
  [/^holdfast_event_cursors$/, "'cursor', consumer, '', position, source"],
];

const stuckRowsMax = 3;
const header = "SELECT '' AS kind, '' AS name, '' AS state, 0 AS at, '' AS detail WHERE 1 = 0";
const tableNames = {
  sqlite: "SELECT name FROM sqlite_master WHERE type = 'table'",
  postgresql:
    'SELECT tablename::text AS name FROM pg_tables WHERE schemaname = current_schema() ORDER BY 1',
};

/**
 * The name of the pseudo-timer that advances the clocks. It triggers schedules, sagas and handlers that
 * compare times themselves.
 */
export const clockAdvanceTimerName = 'the next timer';

const isDelayedJob = ({ kind, state, at, detail }: Entry): boolean =>
  kind === 'job' && state === 'delayed' && !detail && Number(at) > Date.now() + limits.dueSoonMs;
const isWaitingSaga = ({ kind, state, at }: Entry): boolean =>
  kind === 'saga' && state === 'waiting' && (at === null || Number(at) > Date.now() + limits.dueSoonMs);
const isTimer = (entry: Entry): boolean =>
  entry.at !== null && (entry.kind === 'schedule' || isDelayedJob(entry) || isWaitingSaga(entry));
const timerOf = ({ name, service }: Entry): string => `the job ${name} of ${service}`;

/** Holdfast's jobs, events and transactions, as the services' tables show them. */
export class PlatformBackgroundWorkInspector implements BackgroundWorkInspector {
  readonly #databases: ReadonlyMap<string, Database<AnyTables>>;
  readonly #skip: (byMs: number) => void;
  readonly #queries = new Map<string, string>();

  constructor(databases: ReadonlyMap<string, Database<AnyTables>>, skip: (byMs: number) => void) {
    this.#databases = databases;
    this.#skip = skip;
  }

  async unfinished(): Promise<UnfinishedWork[]> {
    const entries = await this.#entries();
    const all = entries.flatMap((entry) => unfinishedWorkOf(entry, entries) ?? []);
    return [...new Map(all.map((work) => [work.description, work])).values()];
  }

  async stuckRows(): Promise<RowsByTable> {
    const jobs = (await this.#entries()).filter((entry) => entry.kind === 'job' && !isDelayedJob(entry));
    const rows: Record<string, TableRow[]> = {};

    for (const [service, database] of this.#databases) {
      const names = jobs.filter((job) => job.service === service).map(({ name }) => name);
      if (names.length === 0) continue;

      const stuck = await database
        .withoutPlugins()
        .selectFrom('holdfast_jobs')
        .select(['name', 'state', 'attempts', 'payload'])
        .where('name', 'in', names)
        .orderBy('attempts', 'desc')
        .limit(stuckRowsMax)
        .execute();
      rows[`${service}.holdfast_jobs`] = stuck.map((job) => ({
        ...job,
        payload: payloadJsonTextOf(job.payload),
      }));
    }
    return rows;
  }

  async timers(): Promise<string[]> {
    const timers = (await this.#entries()).filter(isTimer);
    return timers.length === 0 ? [] : [...timers.filter(isDelayedJob).map(timerOf), clockAdvanceTimerName];
  }

  async scheduleTimes(): Promise<number[]> {
    const schedules = (await this.#entries()).filter(({ kind }) => kind === 'schedule');
    return schedules.map(({ at }) => Number(at));
  }

  async fire(timer: string): Promise<void> {
    const timers = (await this.#entries()).filter(isTimer);
    if (timer === clockAdvanceTimerName) {
      const delaysMs = timers.map(({ kind, at }) =>
        Math.max(Number(at) - Date.now(), kind === 'schedule' ? limits.scheduleSkipMs : 0),
      );
      return this.#skip(Math.max(0, ...delaysMs));
    }

    const jobs = timers.filter((entry) => isDelayedJob(entry) && timerOf(entry) === timer);
    const [newest] = jobs.sort((a, b) => Number(b.at) - Number(a.at));
    if (newest === undefined) return;
    await this.#databases
      .get(newest.service)
      ?.withoutPlugins()
      .updateTable('holdfast_jobs')
      .set({ due: Date.now() })
      .where((row) => row.and({ name: newest.name, state: 'delayed', due: newest.at }))
      .execute();
  }

  async #entries(): Promise<Entry[]> {
    const entries: Entry[] = [];
    for (const [service, database] of this.#databases) {
      const query = this.#queries.get(service) ?? (await queryFor(database));
      this.#queries.set(service, query);
      if (query === header) continue;
      for (const row of await queryRows<Entry>(database, query)) entries.push({ ...row, service });
    }
    return entries;
  }
}

async function queryFor(database: Database<AnyTables>): Promise<string> {
  const tables = await queryRows<{ name: string }>(database, tableNames[database.status().system]);
  const parts = selections.flatMap(([pattern, columns, condition = '1 = 1']) =>
    tables
      .filter(({ name }) => pattern.test(name))
      .map(({ name }) => `SELECT ${columns} FROM ${name} WHERE ${condition}`),
  );
  return [header, ...parts].join(' UNION ALL ');
}

const workThat = (subject: string, predicate: string): UnfinishedWork => ({
  subject,
  description: `The ${subject} ${predicate}.`,
});

export function unfinishedWorkOf(entry: Entry, all: readonly Entry[]): UnfinishedWork | undefined {
  const { service, name, state, detail } = entry;
  switch (entry.kind) {
    case 'job':
      if (isDelayedJob(entry)) return undefined;
      return workThat(
        `job ${name} of ${service}`,
        detail ? `keeps failing (${detail})` : `is still ${state}`,
      );
    case 'saga':
      return isWaitingSaga(entry) ? undefined : unfinishedTransactionOf(entry);
    case 'lock':
      return {
        subject: `transaction has left a lock at ${service}`,
        description: `A transaction has left a lock at ${service}.`,
      };
    case 'parked':
      return workThat(`consumer ${name} of ${service}`, `keeps failing on an event (${detail})`);
    case 'outbox':
      return workThat(`event ${name} of ${service}`, 'has not been published');
    case 'cursor': {
      const head = all.find((each) => each.kind === 'head' && each.name === detail);
      const isBehind = Number(head?.at) > Number(entry.at);
      return isBehind ? workThat(`consumer ${name}`, `has not handled all events of ${detail}`) : undefined;
    }
    default:
      return undefined;
  }
}

function unfinishedTransactionOf({ service, state, detail }: Entry): UnfinishedWork {
  const record: { name: string; steps: { name: string; error?: string }[] } = JSON.parse(detail ?? '');
  const failed = record.steps.findLast(({ error }) => error !== undefined);
  const why = failed ? ` (${failed.name}: ${failed.error})` : '';
  return workThat(`transaction ${record.name} of ${service}`, `is still ${state}${why}`);
}
