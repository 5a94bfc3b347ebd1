import type { Host } from '../../foundation/host/index.ts';
import { type EncodedPayload, encodePayload, type Schema } from '../../foundation/schema/index.ts';
import type { EnqueueOptions, JobCallTransaction } from '../../storage/database/index.ts';
import { RowBatcher, storedKeyOf } from '../background/index.ts';
import { enqueueSettingsOf, jobPayloadColumnsOf } from './enqueue-arguments.ts';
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
import { cancelJobs } from './removal.ts';
import type { JobStore, RunSql } from './store.ts';

/** Implements `enqueue`, `enqueueAll` and `cancelJob`. */
export class JobEnqueuer {
  /** Called after jobs have committed. */
  onCommit: (name: string, dueMs: number) => void = () => {};
  readonly #store: JobStore;
  readonly #host: Pick<Host, 'clock' | 'random'>;
  readonly #inputSchemas: readonly Schema[];
  readonly #batcher: RowBatcher<{ readonly id: string; readonly jobs: readonly NewJob[] }>;
  /** The time part of the latest id. It only grows, so this instance's ids sort in order of creation. */
  #lastStamp = 0;

  constructor(store: JobStore, host: Pick<Host, 'clock' | 'random'>, inputSchemas: readonly Schema[] = []) {
    this.#store = store;
    this.#host = host;
    this.#inputSchemas = inputSchemas;
    this.#batcher = new RowBatcher(host.clock, (calls) =>
      this.#insert(calls.flatMap(({ jobs }) => jobs)).then(() => new Set()),
    );
  }

  async add(
    job: { readonly name: string },
    payloads: readonly unknown[],
    options: EnqueueOptions = {},
    within?: JobCallTransaction,
  ): Promise<string[]> {
    const type = this.#store.typeOf(job);
    const { name } = type;
    if (!Array.isArray(payloads))
      throw jobApiMisuseError(`enqueueAll needs a list of payloads of ${name}.`);

    const settings = enqueueSettingsOf(storedJobNameOf(type), options, this.#host.clock.wallMs());
    if (settings.key !== null && payloads.length !== 1)
      throw jobApiMisuseError(`A key names one job of ${name}: use enqueue.`);

    const jobs: NewJob[] = [];
    const suffix = this.#idSuffix();
    for (const given of payloads) {
      const { payload, grp } = jobPayloadColumnsOf(type, await this.encode(type, given));
      jobs.push({ id: this.#idStamp(settings.created) + suffix, grp, payload, settings });
    }

    const [first] = jobs;
    if (first === undefined) return [];

    let ids = jobs.map(({ id }) => id);
    if (settings.key !== null) {
      ids = await this.#store.write(within, (query) => this.#upsert(query, first, options));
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

  async cancel(job: { readonly name: string }, key: string, within?: JobCallTransaction): Promise<boolean> {
    const keyed = {
      name: storedJobNameOf(this.#store.typeOf(job)),
      key: storedKeyOf(`The key of ${job.name}`, key),
    };
    return this.#store.write(within, (query) => this.#cancel(query, keyed));
  }

  /** Enqueues one job for each of a declared schedule's due times. */
  async addRuns(query: RunSql, name: string, dueTimes: readonly number[]): Promise<string[]> {
    const settings = enqueueSettingsOf(name, {}, this.#host.clock.wallMs());
    const ids = this.newIds(dueTimes.length, settings.created);
    const jobs = ids.map((id, index) => ({ id, grp: '', payload: `${dueTimes[index]}`, settings }));

    await this.#insert(jobs, query);
    return ids;
  }

  encode(type: JobType, payload: unknown): Promise<EncodedPayload> {
    return encodePayload(type.payload, payload, this.#inputSchemas);
  }

  /** Returns ids for jobs, in ascending order. */
  newIds(count: number, createdMs: number): string[] {
    const suffix = this.#idSuffix();
    return Array.from({ length: count }, () => this.#idStamp(createdMs) + suffix);
  }

  #idStamp(createdMs: number): string {
    this.#lastStamp = Math.max(this.#lastStamp + 1, createdMs * 1_024);

    // The time is split into two small integers, which are much quicker to format than one large one.
    const high = Math.floor(this.#lastStamp / 2 ** 28);
    const low = this.#lastStamp % 2 ** 28;
    return hex(high, 7) + hex(low, 7);
  }

  #idSuffix(): string {
    return hex(this.#host.random.u32(), 8) + hex(this.#host.random.u32(), 8);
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

  #cancel(query: RunSql, job: Pick<EnqueueSettings, 'name' | 'key'>): Promise<boolean> {
    return cancelJobs(this.#store, query, 'key', job);
  }
}

const hex = (value: number, length: number): string => value.toString(16).padStart(length, '0');
