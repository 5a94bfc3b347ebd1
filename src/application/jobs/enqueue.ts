import type { Host } from '../../foundation/host/index.ts';
import { encodePayload, type Schema } from '../../foundation/schema/index.ts';
import type { EnqueueOptions, JobTable } from '../../storage/database/index.ts';
import { RowBatcher } from '../background/index.ts';
import { enqueueSettingsOf, jobPayloadColumnsOf, validateJobKey } from './enqueue-arguments.ts';
import { jobApiMisuseError } from './errors.ts';
import {
  type EnqueueSettings,
  insertedJobColumns,
  insertJobs,
  type NewJob,
  splitIntoInsertBatches,
} from './insert.ts';
import { type JobType, storedJobNameOf } from './job.ts';
import { limits } from './limits.ts';
import type { JobRow } from './schema.ts';
import type { JobStore, RunSql } from './store.ts';

type Within = Parameters<JobTable['cancel']>[2];

/** Implements `enqueue`, `enqueueAll` and `cancelJob`. */
export class JobEnqueuer implements JobTable {
  /** Called after jobs have committed. */
  onCommit: (name: string, dueMs: number) => void = () => {};
  readonly #store: JobStore;
  readonly #types: ReadonlyMap<string, JobType>;
  readonly #host: Pick<Host, 'clock' | 'random'>;
  readonly #inputSchemas: readonly Schema[];
  readonly #batcher: RowBatcher<{ readonly id: string; readonly jobs: readonly NewJob[] }>;
  /** The time part of the latest id. It only grows, so this instance's ids sort in order of creation. */
  #lastStamp = 0;

  constructor(
    store: JobStore,
    types: readonly JobType[],
    host: Pick<Host, 'clock' | 'random'>,
    inputSchemas: readonly Schema[] = [],
  ) {
    this.#store = store;
    this.#types = new Map(types.map((type) => [type.name, type]));
    this.#host = host;
    this.#inputSchemas = inputSchemas;
    this.#batcher = new RowBatcher(host.clock, (calls) =>
      this.#insert(calls.flatMap(({ jobs }) => jobs)).then(() => new Set()),
    );
  }

  async add(
    { name }: { readonly name: string },
    payloads: readonly unknown[],
    options: EnqueueOptions = {},
    within?: Within,
  ): Promise<string[]> {
    const type = this.#typeOf(name);
    if (!Array.isArray(payloads))
      throw jobApiMisuseError(`enqueueAll needs a list of payloads of ${name}.`);

    const settings = enqueueSettingsOf(storedJobNameOf(type), options, this.#host.clock.wallMs());
    if (settings.key !== null && payloads.length !== 1)
      throw jobApiMisuseError(`A key names one job of ${name}: use enqueue.`);

    const jobs: NewJob[] = [];
    const suffix = this.#idSuffix();
    for (const given of payloads) {
      const encoded = await encodePayload(type.payload, given, this.#inputSchemas);
      const { payload, grp } = jobPayloadColumnsOf(type, encoded);
      jobs.push({ id: this.#idStamp(settings) + suffix, grp, payload, settings });
    }

    const [first] = jobs;
    if (first === undefined) return [];

    let ids = jobs.map(({ id }) => id);
    if (settings.key !== null) {
      ids = await this.#inTransaction(within, (query) => this.#upsert(query, first, options));
    } else if (within !== undefined) {
      await this.#insert(jobs, this.#store.within(within.tx));
    } else if (jobs.length <= limits.sharedCommitMax) {
      await this.#batcher.add({ id: first.id, jobs });
    } else {
      await this.#insert(jobs);
    }

    const committed = (): void => this.onCommit(settings.name, settings.due);
    if (within === undefined) committed();
    else within.onCommit.push(committed);
    return ids;
  }

  async cancel({ name }: { readonly name: string }, key: string, within?: Within): Promise<boolean> {
    const job = {
      name: storedJobNameOf(this.#typeOf(name)),
      key: validateJobKey(`The key of ${name}`, key),
    };
    return this.#inTransaction(within, (query) => this.#cancel(query, job));
  }

  /** Enqueues one job for each of a schedule's due times. */
  async addRuns(query: RunSql, name: string, dueTimes: readonly number[]): Promise<string[]> {
    const settings = enqueueSettingsOf(name, {}, this.#host.clock.wallMs());
    const suffix = this.#idSuffix();
    const jobs = dueTimes.map((due) => ({
      id: this.#idStamp(settings) + suffix,
      grp: '',
      payload: `${due}`,
      settings,
    }));

    await this.#insert(jobs, query);
    return jobs.map(({ id }) => id);
  }

  #idStamp({ created }: EnqueueSettings): string {
    this.#lastStamp = Math.max(this.#lastStamp + 1, created * 1_024);

    // The time is split into two small integers, which are much quicker to format than one large one.
    const high = Math.floor(this.#lastStamp / 2 ** 28);
    const low = this.#lastStamp % 2 ** 28;
    return hex(high, 7) + hex(low, 7);
  }

  #idSuffix(): string {
    return hex(this.#host.random.u32(), 8) + hex(this.#host.random.u32(), 8);
  }

  #typeOf(name: string): JobType {
    const type = this.#types.get(name);
    if (type === undefined)
      throw jobApiMisuseError(`The service has no job ${name}: list it in its "jobs".`);
    return type;
  }

  #inTransaction<T>(within: Within, work: (query: RunSql) => Promise<T>): Promise<T> {
    return within === undefined ? this.#store.transaction(work) : work(this.#store.within(within.tx));
  }

  /** Stores all of the jobs or none. Without `query`, it commits them in its own transaction. */
  async #insert(jobs: readonly NewJob[], query?: RunSql): Promise<void> {
    const store = this.#store;
    const batches = splitIntoInsertBatches(jobs);
    const needsTransaction = query === undefined && batches.length > 1;
    if (needsTransaction) return store.transaction((own) => this.#insert(jobs, own));

    for (const batch of batches) await insertJobs(store, query ?? store.query, batch);
  }

  /**
   * Inserts a job that has a key. If a waiting job has that key and is kept, a no-op update locks it, so that
   * it cannot start before the caller's other writes commit.
   */
  async #upsert(query: RunSql, job: NewJob, { replace = false }: EnqueueOptions): Promise<string[]> {
    if (replace) await this.#cancel(query, job.settings);

    const replacedColumns = [...insertedJobColumns, 'attempts', 'error'];
    const changes = replacedColumns.map((column) => `${column} = excluded.${column}`);
    const onConflict = `ON CONFLICT (service, name, key, slot) WHERE key IS NOT NULL
        DO UPDATE SET ${replace ? changes.join() : 'cancelled = 0'} RETURNING id`;

    const rows = await insertJobs(this.#store, query, [job], onConflict);
    return rows.map(({ id }) => id);
  }

  /**
   * Marks all jobs with the key as cancelled, then deletes those that are not running. The update locks the
   * rows, so their state cannot change in between.
   */
  async #cancel(query: RunSql, job: Pick<EnqueueSettings, 'name' | 'key'>): Promise<boolean> {
    const found = await query<Pick<JobRow, 'id' | 'state'>>(
      `UPDATE holdfast_jobs SET cancelled = 1
        WHERE service = :service AND name = :name AND key = :key AND state <> 'dead' RETURNING id, state`,
      job,
    );

    const ids = found.filter(({ state }) => state !== 'running').map(({ id }) => id);
    if (ids.length > 0)
      await query(`DELETE FROM holdfast_jobs WHERE id ${this.#store.inList('ids')}`, { ids });
    return ids.length > 0;
  }
}

const hex = (value: number, length: number): string => value.toString(16).padStart(length, '0');
