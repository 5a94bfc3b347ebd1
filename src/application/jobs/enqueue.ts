import type { Host } from '../../foundation/host/index.ts';
import { describeProblems, encodeInput } from '../../foundation/schema/index.ts';
import { currentTraceparent } from '../../network/calls/serving/index.ts';
import type { EnqueueOptions, JobTable } from '../../storage/database/index.ts';
import { Batcher } from '../background/index.ts';
import { misuse } from './errors.ts';
import type { JobType } from './job.ts';
import { limits } from './limits.ts';
import type { JobRow } from './schema.ts';
import type { Query, Store } from './store.ts';

const columns = [
  'id',
  'name',
  'state',
  'grp',
  'rank',
  'due',
  'key',
  'payload',
  'trace',
  'created',
] as const;
const numbers: readonly string[] = ['rank', 'due', 'created'];

type NewJob = Pick<JobRow, (typeof columns)[number]>;
type Within = Parameters<JobTable['cancel']>[2];

/** Stands behind `enqueue`, `enqueueAll` and `cancelJob`. */
export class Enqueuer implements JobTable {
  /** Called after jobs have committed. */
  onCommit: (name: string, dueMs: number) => void = () => {};
  readonly #store: Store;
  readonly #types: ReadonlyMap<string, JobType>;
  readonly #host: Pick<Host, 'clock' | 'random'>;
  readonly #batcher: Batcher<NewJob>;
  /** Ids sort in the order of their creation in this instance. */
  #lastStamp = 0;

  constructor(store: Store, types: readonly JobType[], host: Pick<Host, 'clock' | 'random'>) {
    this.#store = store;
    this.#types = new Map(types.map((type) => [type.name, type]));
    this.#host = host;
    this.#batcher = new Batcher(host.clock, (jobs) =>
      this.#insert(store.query, jobs).then(() => new Set()),
    );
  }

  async add(
    { name }: { readonly name: string },
    payloads: readonly unknown[],
    options: EnqueueOptions = {},
    within?: Within,
  ): Promise<string[]> {
    const type = this.#typeOf(name);
    if (!Array.isArray(payloads)) throw misuse(`enqueueAll needs a list of payloads of ${name}.`);
    const terms = termsOf(name, options, this.#host.clock.wallMs());
    if (terms.key !== null && payloads.length !== 1)
      throw misuse(`A key names one job of ${name}: use enqueue.`);
    const jobs: NewJob[] = [];
    for (const payload of payloads)
      jobs.push({ ...terms, id: this.#newId(), ...(await encode(type, payload)) });
    const [first] = jobs;
    if (first === undefined) return [];
    const committed = (): void => this.onCommit(name, terms.due);
    let ids = jobs.map(({ id }) => id);
    if (terms.key !== null) ids = await this.#in(within, (query) => this.#upsert(query, first, options));
    else if (within === undefined && jobs.length === 1) await this.#batcher.add(first);
    else await this.#in(within, (query) => this.#insert(query, jobs));
    if (within === undefined) committed();
    else within.onCommit.push(committed);
    return ids;
  }

  async cancel({ name }: { readonly name: string }, key: string, within?: Within): Promise<boolean> {
    const job = { name: this.#typeOf(name).name, key: checkedText(`The key of ${name}`, key) };
    return this.#in(within, (query) => this.#cancel(query, job));
  }

  /** Adds a run of a schedule for each due time. */
  async addRuns(query: Query, name: string, dueTimes: readonly number[]): Promise<string[]> {
    const terms = { ...termsOf(name, {}, this.#host.clock.wallMs()), grp: '' };
    const jobs = dueTimes.map((due) => ({ ...terms, id: this.#newId(), payload: JSON.stringify(due) }));
    await this.#insert(query, jobs);
    return jobs.map(({ id }) => id);
  }

  #newId(): string {
    const { clock, random } = this.#host;
    this.#lastStamp = Math.max(this.#lastStamp + 1, Math.floor(clock.wallMs()) * 1_024);
    const hex = (value: number, length: number): string => value.toString(16).padStart(length, '0');
    return hex(this.#lastStamp, 14) + hex(random.u32(), 8) + hex(random.u32(), 8);
  }

  #typeOf(name: string): JobType {
    const type = this.#types.get(name);
    if (type === undefined) throw misuse(`The service has no job ${name}: list it in its "jobs".`);
    return type;
  }

  #in<T>(within: Within, work: (query: Query) => Promise<T>): Promise<T> {
    return within === undefined ? this.#store.transaction(work) : work(this.#store.within(within.tx));
  }

  async #insert(query: Query, jobs: readonly NewJob[]): Promise<void> {
    let [start, length] = [0, 0];
    for (const [index, { payload }] of jobs.entries()) {
      length += payload.length;
      const end = index + 1;
      if (end < jobs.length && end - start < limits.batchMax && length < limits.batchLengthMax) continue;
      await this.#write(query, jobs.slice(start, end), '');
      [start, length] = [end, 0];
    }
  }

  /** The update locks a job that is kept, so that it cannot start before the caller's other writes commit. */
  async #upsert(query: Query, job: NewJob, { replace = false }: EnqueueOptions): Promise<string[]> {
    if (replace) await this.#cancel(query, job);
    const changes = [...columns, 'attempts', 'error'].map((column) => `${column} = excluded.${column}`);
    const rows = await this.#write(
      query,
      [job],
      `ON CONFLICT (service, name, key, slot) WHERE key IS NOT NULL
        DO UPDATE SET ${replace ? changes.join() : 'cancelled = 0'} RETURNING id`,
    );
    return rows.map(({ id }) => id);
  }

  /** The update comes first, because its locks keep the jobs from changing their state. */
  async #cancel(query: Query, job: Pick<NewJob, 'name' | 'key'>): Promise<boolean> {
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

  /** A batch travels as one JSON array, which costs far less than parameters. */
  #write(query: Query, jobs: readonly NewJob[], clauses: string): Promise<{ id: string }[]> {
    const values = columns.map((column, index) =>
      numbers.includes(column) ? `CAST(value ->> ${index} AS BIGINT)` : `value ->> ${index}`,
    );
    return query(
      `INSERT INTO holdfast_jobs (service, ${columns.join()}) SELECT :service, ${values.join()}
        FROM ${this.#store.isSqlite ? 'json_each' : 'jsonb_array_elements'}(:rows) WHERE true ${clauses}`,
      { rows: JSON.stringify(jobs.map((job) => columns.map((column) => job[column]))) },
    );
  }
}

function termsOf(
  name: string,
  options: EnqueueOptions,
  wallMs: number,
): Omit<NewJob, 'id' | 'grp' | 'payload'> {
  const { delayMs, dueAtMs, priority = 0, key, replace, ...others } = options;
  const [other] = Object.keys(others);
  if (other !== undefined)
    throw misuse(`enqueue has no option ${other}. It takes delayMs, dueAtMs, priority, key and replace.`);
  const given = dueAtMs ?? delayMs ?? 0;
  const dueMs = dueAtMs ?? wallMs + given;
  if (
    !Number.isFinite(given) ||
    Number.isNaN(new Date(dueMs).getTime()) ||
    (dueAtMs !== undefined && delayMs !== undefined)
  )
    throw misuse(`${name} needs either delayMs or dueAtMs, as a number of milliseconds, not ${given}.`);
  if (!Number.isInteger(priority) || Math.abs(priority) > limits.priorityMax)
    throw misuse(
      `The priority of ${name} must be a whole number within ±${limits.priorityMax}, not ${priority}.`,
    );
  if (replace && key === undefined) throw misuse(`replace needs the key of the job of ${name} to replace.`);
  const created = Math.floor(wallMs);
  return {
    ...{ name, created, rank: -priority, trace: currentTraceparent() ?? null },
    ...(dueMs > wallMs ? { state: 'delayed', due: Math.ceil(dueMs) } : { state: 'ready', due: created }),
    key: key === undefined ? null : checkedText(`The key of ${name}`, key),
  };
}

async function encode(type: JobType, given: unknown): Promise<Pick<NewJob, 'grp' | 'payload'>> {
  const { name, group } = type;
  const encoded = await encodeInput(type.payload, given);
  if (encoded.problems !== undefined)
    throw misuse(`The payload of ${name} does not match its schema: ${describeProblems(encoded.problems)}`);
  const payload = JSON.stringify(encoded.json);
  if (payload.length > limits.payloadLengthMax)
    throw misuse(
      `The payload of ${name} has ${payload.length} characters, over ${limits.payloadLengthMax}.`,
    );
  return { payload, grp: group ? checkedText(`The group of ${name}`, group(encoded.value as never)) : '' };
}

function checkedText(what: string, value: unknown): string {
  const text = Number.isFinite(value) ? String(value) : value;
  const isStorable = typeof text === 'string' && text.isWellFormed() && !text.includes('\0');
  if (isStorable && text.length <= limits.keyLengthMax) return text;
  throw misuse(`${what} must be a number or a text of up to ${limits.keyLengthMax} characters.`);
}
