import { checkOptions } from '../../foundation/std/index.ts';
import type {
  FoundJob,
  FoundSchedule,
  GroupScope,
  JobCallTransaction,
  JobState,
  Page,
  PageOptions,
} from '../../storage/database/index.ts';
import {
  groupOfScope,
  groupScopeOptions,
  isStorableKey,
  type ListOrder,
  mergedPageSql,
  PageRequest,
  pageOptions,
} from '../background/index.ts';
import { refuse } from './errors.ts';
import { type JobType, storedJobNameOf } from './job.ts';
import { type JobOutcomeRow, type JobRow, type KeyedScheduleRow, keptJobColumns } from './schema.ts';
import { type JobStore, jobsInStateSql } from './store.ts';
import { addPayload, addResult } from './stored-values.ts';

type FoundRow = Omit<JobOutcomeRow, 'state'> & Pick<JobRow, 'progress'> & { readonly state: StoredState };
type StoredState = JobRow['state'] | JobOutcomeRow['state'];

const shared = `${keptJobColumns.join()}, state, error`;
const selectJobs = `SELECT ${shared}, progress,
  CAST(NULL AS TEXT) AS result, CAST(NULL AS BIGINT) AS finished`;
const selectOutcomes = `SELECT ${shared}, CAST(NULL AS TEXT) AS progress, result, finished
  FROM holdfast_job_outcomes`;

// `+ 0` and `|| ''` keep a query planner with poor statistics from choosing an index for these conditions.
const isKept = 'expires + 0 > :nowMs';
const byId = "id = :key AND service || '' = :service AND name || '' = :name";

const selectSchedules = `SELECT key, grp, payload, timing, next
  FROM holdfast_job_schedules WHERE service = :service AND name = :name`;

const inStates = (...states: JobRow['state'][]): string[] =>
  states.map((state) => `${selectJobs} FROM ${jobsInStateSql(state)}`);

const keptAs = (state: JobOutcomeRow['state']): string[] => [
  `${selectOutcomes} WHERE service = :service AND name = :name AND state = '${state}' AND ${isKept}`,
];

/** Running and suspect jobs have no index in this order, because there are few of them. */
const selectsByState: Readonly<Record<JobState, readonly string[]>> = {
  waiting: inStates('delayed', 'ready', 'suspect'),
  running: inStates('running'),
  done: keptAs('done'),
  dead: inStates('dead'),
  cancelled: keptAs('cancelled'),
};

/** A job keeps its position when it starts and when it ends. Only a later due time moves it. */
const jobOrder: ListOrder<FoundRow> = { grp: 'TEXT', rank: 'INTEGER', due: 'BIGINT', id: 'TEXT' };
const scheduleOrder: ListOrder<KeyedScheduleRow> = { grp: 'TEXT', key: 'TEXT' };

/** The application's reads of one job type, inside or outside a transaction. */
export class JobReader {
  readonly #type: JobType;
  readonly #select: <Row>(text: string, values: object) => Promise<Row[]>;

  constructor(store: JobStore, job: { readonly name: string }, within: JobCallTransaction | undefined) {
    this.#type = store.typeOf(job);
    const name = storedJobNameOf(this.#type);
    this.#select = (text, values) => store.read(within, text, { ...values, name, nowMs: store.nowMs() });
  }

  async findJob(id: string, scope: GroupScope = {}): Promise<FoundJob | { readonly state: 'unknown' }> {
    // One statement reads one snapshot, so a job that ends meanwhile is in one of the two tables.
    const text = `${selectJobs} FROM holdfast_jobs WHERE ${byId}
      UNION ALL ${selectOutcomes} WHERE ${byId} AND ${isKept}`;
    const row = await this.#findInScope<FoundRow>('findJob', text, id, scope);
    return row === undefined ? { state: 'unknown' } : this.#jobOf(row);
  }

  async listJobs(
    options: PageOptions & { readonly state?: JobState | undefined } = {},
  ): Promise<Page<FoundJob>> {
    checkOptions('listJobs', options, { ...pageOptions, state: true }, 'internal');
    const { state } = options;
    if (state !== undefined && !Object.hasOwn(selectsByState, state))
      refuse(`A job's state is one of ${Object.keys(selectsByState).join(', ')}, not "${state}".`);

    const selects = state === undefined ? Object.values(selectsByState).flat() : selectsByState[state];
    const { items, cursor } = await this.#page(selects, jobOrder, options);
    return { items: await Promise.all(items.map((row) => this.#jobOf(row))), cursor };
  }

  async findSchedule(key: string, scope: GroupScope = {}): Promise<FoundSchedule | undefined> {
    const text = `${selectSchedules} AND key = :key`;
    const row = await this.#findInScope<KeyedScheduleRow>('findSchedule', text, key, scope);
    return row && this.#scheduleOf(row);
  }

  async listSchedules(options: PageOptions = {}): Promise<Page<FoundSchedule>> {
    checkOptions('listSchedules', options, pageOptions, 'internal');
    const { items, cursor } = await this.#page([selectSchedules], scheduleOrder, options);
    return { items: await Promise.all(items.map((row) => this.#scheduleOf(row))), cursor };
  }

  async #findInScope<Row extends { readonly grp: string }>(
    method: string,
    text: string,
    given: string,
    scope: GroupScope,
  ): Promise<Row | undefined> {
    checkOptions(method, scope, groupScopeOptions, 'internal');
    const group = groupOfScope(this.#type, scope);

    const key = Number.isFinite(given) ? String(given) : given;
    const [row] = isStorableKey(key) ? await this.#select<Row>(text, { key }) : [];
    return group === undefined || row?.grp === group ? row : undefined;
  }

  #page<Row>(selects: readonly string[], order: ListOrder<Row>, options: PageOptions): Promise<Page<Row>> {
    const request = new PageRequest(this.#type, order, options);
    return request.read((sql) => this.#select<Row>(mergedPageSql(selects, sql), sql.values));
  }

  async #jobOf(row: FoundRow): Promise<FoundJob> {
    const { id, state, attempts, progress, finished } = row;
    const isWaiting = state === 'delayed' || state === 'ready' || state === 'suspect';
    const found = {
      id,
      state: isWaiting ? 'waiting' : state,
      group: row.grp || undefined,
      key: row.key ?? row.schedule_key ?? undefined,
      enqueuedAtMs: row.created,
      dueAtMs: row.scheduled ?? undefined,
      attempts,
      error: row.error ?? undefined,
      ...(state === 'running' && { progress: progress === null ? undefined : JSON.parse(progress) }),
      ...(finished !== null && { finishedAtMs: finished }),
    };

    await addPayload(found, this.#type, row.payload);
    if (state === 'done') await addResult(found, this.#type, row);
    return found as FoundJob;
  }

  async #scheduleOf({ key, grp, payload, timing, next }: KeyedScheduleRow): Promise<FoundSchedule> {
    const found = { key, group: grp || undefined, ...JSON.parse(timing), nextMs: next };
    await addPayload(found, this.#type, payload);
    return found;
  }
}
