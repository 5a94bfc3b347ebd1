import type { Clock } from '../../../foundation/host/index.ts';
import { HoldfastError } from '../../../foundation/std/index.ts';
import type { JobCallTransaction, ScheduleOptions } from '../../../storage/database/index.ts';
import { RowBatcher, storedKeyOf } from '../../background/index.ts';
import { firstDueTimeAfterChange } from '../due-runs.ts';
import type { JobEnqueuer } from '../enqueue.ts';
import { jobPayloadColumnsOf } from '../enqueue-arguments.ts';
import { type JobType, storedJobNameOf } from '../job.ts';
import { cancelJobs } from '../removal.ts';
import type { KeyedScheduleRow } from '../schema.ts';
import type { JobStore, RunSql } from '../store.ts';
import { decodeJobPayload } from '../stored-values.ts';
import type { KeyedScheduleFiring } from './firing.ts';
import { checkScheduleOptionNames } from './timings.ts';

type WantedSchedule = Pick<KeyedScheduleRow, 'name' | 'key' | 'grp' | 'payload' | 'timing' | 'next'>;

/** One call of `schedule`. */
interface ScheduleWrite {
  readonly id: string;
  readonly type: JobType;
  readonly wanted: WantedSchedule;
  /** The write sets this if it has left the schedule of another group as it was. */
  isKeyTaken?: boolean;
}

const wantedTypes = {
  name: 'TEXT',
  key: 'TEXT',
  grp: 'TEXT',
  payload: 'TEXT',
  timing: 'TEXT',
  next: 'BIGINT',
};
const wantedColumns = Object.keys(wantedTypes) as (keyof WantedSchedule)[];

const ownRow = 'service = :service AND name = :name AND key = :key';
const idOf = ({ name, key }: Pick<WantedSchedule, 'name' | 'key'>): string => `${name} ${key}`;

/** Implements `schedule` and `unschedule`. */
export class KeyedScheduleWriter {
  /** Called after a schedule has committed, with a time at which it may be due. */
  onCommit: (name: string, dueMs: number) => void = () => {};
  readonly #store: JobStore;
  readonly #enqueuer: JobEnqueuer;
  readonly #firing: KeyedScheduleFiring;
  readonly #batcher: RowBatcher<ScheduleWrite>;

  constructor(store: JobStore, enqueuer: JobEnqueuer, firing: KeyedScheduleFiring, clock: Clock) {
    this.#store = store;
    this.#enqueuer = enqueuer;
    this.#firing = firing;
    this.#batcher = new RowBatcher(clock, async (writes) => {
      await store.transaction((query) => this.#upsert(query, writes));
      return new Set(writes.map(({ id }) => id));
    });
  }

  /** Resolves to the error if the timing or the key is refused. Nothing has been changed then. */
  async set(
    job: { readonly name: string },
    payload: unknown,
    options: ScheduleOptions,
    within: JobCallTransaction | undefined,
  ): Promise<HoldfastError | undefined> {
    const type = this.#store.typeOf(job);
    checkScheduleOptionNames(options);
    const name = storedJobNameOf(type);
    const key = storedKeyOf(`The key of a schedule of ${type.name}`, options?.key);
    const columns = jobPayloadColumnsOf(type, await this.#enqueuer.encode(type, payload));

    const { timings } = this.#firing;
    const nowMs = this.#store.nowMs();
    let timing: string;
    try {
      timing = timings.storedTextOf(type.name, options, nowMs);
    } catch (error) {
      if (error instanceof HoldfastError) return error;
      throw error;
    }

    const next = timings.parse(name, timing, nowMs).times.after(nowMs);
    const wanted = { ...columns, name, key, timing, next };
    const write: ScheduleWrite = { id: idOf(wanted), type, wanted };
    if (within === undefined) {
      // A batch takes one write for each key, and leaves the others to later batches.
      while (!(await this.#batcher.add(write)));
      this.onCommit(name, next);
    } else {
      await this.#upsert(this.#store.within(within.tx), [write]);
      within.onCommit.push(() => this.onCommit(name, next));
    }
    return write.isKeyTaken ? keyTakenError(type, key) : undefined;
  }

  async remove(
    job: { readonly name: string },
    key: string,
    within: JobCallTransaction | undefined,
  ): Promise<boolean> {
    const keyed = {
      name: storedJobNameOf(this.#store.typeOf(job)),
      key: storedKeyOf(`The key of a schedule of ${job.name}`, key),
    };

    return this.#store.write(within, async (query) => {
      // The row goes first: its lock waits for a transaction that is firing it, whose runs are then seen.
      const { changed } = await query(`DELETE FROM holdfast_job_schedules WHERE ${ownRow}`, keyed);
      await cancelJobs(this.#store, query, 'schedule_key', keyed);
      return changed > 0;
    });
  }

  /**
   * A no-op update locks and returns a row that exists. Unlike a SELECT, that does not conflict with the
   * serializable transactions that add other schedules.
   */
  async #upsert(query: RunSql, writes: readonly ScheduleWrite[]): Promise<void> {
    const rows = writes.map(({ wanted }) => wantedColumns.map((column) => wanted[column]));
    const stored = await query<KeyedScheduleRow>(
      `INSERT INTO holdfast_job_schedules AS keyed (service, ${wantedColumns.join()}, wake, computed)
        SELECT :service, given.*, next, :nowMs FROM ${this.#store.givenRows(wantedTypes)} WHERE true
        ON CONFLICT (service, name, key) DO UPDATE SET fired = keyed.fired
        RETURNING ${wantedColumns.join()}, fired`,
      { rows: JSON.stringify(rows), nowMs: this.#store.nowMs() },
    );

    const writeById = new Map(writes.map((write) => [write.id, write]));
    for (const row of stored) {
      const write = writeById.get(idOf(row)) as ScheduleWrite;
      const { type, wanted } = write;

      const owner = row.grp === wanted.grp ? row.grp : await currentGroupOf(type, row);
      write.isKeyTaken = owner !== '' && owner !== wanted.grp;
      if (write.isKeyTaken) continue;

      const isSame =
        row.timing === wanted.timing && row.payload === wanted.payload && row.grp === wanted.grp;
      if (!isSame) await this.#change(query, row, wanted);
    }
  }

  async #change(query: RunSql, stored: KeyedScheduleRow, wanted: WantedSchedule): Promise<void> {
    const { name, key } = wanted;
    const nowMs = this.#store.nowMs();

    // What was due before the change runs as it was set, however far behind the workers are.
    const before = stored.next <= nowMs ? await this.#firing.fireOne(query, name, key) : stored;

    const { times } = this.#firing.timings.parse(name, wanted.timing, nowMs);
    const next = haveSameTimes(stored.timing, wanted.timing)
      ? before.next
      : firstDueTimeAfterChange(times, before, nowMs + 1);

    // If the schedule waits for the clock, `computed` stays in the future, where operators look for it.
    await query(
      `UPDATE holdfast_job_schedules SET grp = :grp, payload = :payload, timing = :timing, next = :next,
        wake = :next, computed = CASE WHEN computed > :nowMs THEN computed ELSE :nowMs END WHERE ${ownRow}`,
      { ...wanted, next, nowMs },
    );
  }
}

/** A release may have added, changed or removed `group` since the row was stored, so its payload decides. */
async function currentGroupOf(type: JobType, row: KeyedScheduleRow): Promise<string> {
  if (type.group === undefined) return '';

  try {
    return String(type.group((await decodeJobPayload(type, row.payload)) as never));
  } catch {
    return row.grp;
  }
}

const keyTakenError = ({ name }: JobType, key: string): HoldfastError =>
  new HoldfastError(
    'already_exists',
    `Another group has the schedule of ${name} with the key ${key}. ` +
      'All groups share the keys, so include the group in the key. To move a schedule, unschedule it first.',
  );

function haveSameTimes(timing: string, otherTiming: string): boolean {
  const one = JSON.parse(timing);
  const other = JSON.parse(otherTiming);
  return ['cron', 'timeZone', 'everyMs'].every((field) => one[field] === other[field]);
}
