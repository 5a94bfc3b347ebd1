/**
 * Fires keyed schedules in batches. As for a declared schedule, one transaction locks a row, advances its due
 * time and adds the runs, so each due time fires once without a leader. An instance holds no schedule in
 * memory: its poll finds the earliest `wake` in an index.
 */
import type { ServiceContext } from '../../service/index.ts';
import { type DueRuns, dueRunsOf, missedUntilMsOf } from '../due-runs.ts';
import type { JobEnqueuer } from '../enqueue.ts';
import { limits } from '../limits.ts';
import type { KeyedScheduleRow } from '../schema.ts';
import { type JobQueueRow, type JobStore, type RunSql, schedulesByTimeSql } from '../store.ts';
import { storedErrorTextOf } from '../stored-values.ts';
import { ScheduleTimings } from './timings.ts';
import { runsOfKeySql, unfinishedRunSql } from './turns.ts';

interface DueRow extends Pick<KeyedScheduleRow, 'timing' | 'next' | 'fired' | 'key'> {
  readonly place: number | string;
  readonly unfinished: number;
}

interface PlannedRow extends DueRuns {
  readonly row: DueRow;
  readonly isSerial: boolean;
  readonly wakeMs: number;
}

export class KeyedScheduleFiring {
  readonly timings = new ScheduleTimings();
  readonly #store: JobStore;
  readonly #enqueuer: JobEnqueuer;
  readonly #log: ServiceContext['log'] | undefined;
  /** When this instance started. It follows a clock that goes back, and so never lies in the future. */
  #startedMs: number;

  /** A script has no `log`, and its start says nothing about whether the service was running. */
  constructor(store: JobStore, enqueuer: JobEnqueuer, log?: ServiceContext['log']) {
    this.#store = store;
    this.#enqueuer = enqueuer;
    this.#log = log;
    this.#startedMs = log === undefined ? 0 : store.nowMs();
  }

  /** Fires a batch of the due schedules of a job type, and returns when the next batch is due. */
  async fireBatch(name: string): Promise<number> {
    const store = this.#store;

    const { planned, wakeMs } = await store.transaction(async (query) => {
      await store.forbidTableScans(query);
      const queue = await store.lockQueue(query, name);
      const nowMs = store.nowMs();
      const missedUntilMs = this.#missedUntilMs(queue, nowMs);

      const due = `AND wake <> 0 AND wake <= :nowMs ORDER BY wake
        LIMIT ${limits.batchMax} ${store.skipLocked}`;
      const rows = await query<DueRow>(this.#selectSql(due), { name, nowMs });
      const planned = await this.#fire(query, name, rows, { nowMs, missedUntilMs });

      const isBehind = rows.length === limits.batchMax || planned.length < rows.length;
      if (isBehind || queue.behind_at !== null) {
        await query(
          `UPDATE holdfast_job_queues SET missed_until = :missedUntilMs, behind_at = :behindAtMs
            WHERE service = :service AND name = :name`,
          { name, missedUntilMs, behindAtMs: isBehind ? nowMs : null },
        );
      }
      return { planned, wakeMs: isBehind ? nowMs : await nextWakeMs(query, name, nowMs) };
    });

    this.#warn(name, planned);
    return wakeMs;
  }

  /** Fires one schedule, which the transaction has locked, and returns its due times afterwards. */
  async fireOne(
    query: RunSql,
    name: string,
    key: string,
  ): Promise<Pick<KeyedScheduleRow, 'next' | 'fired'>> {
    const select = `SELECT missed_until, behind_at FROM holdfast_job_queues
      WHERE service = :service AND name = :name`;
    const [queue] = await query<JobQueueRow>(select, { name });
    const nowMs = this.#store.nowMs();
    const missedUntilMs = this.#missedUntilMs(queue, nowMs);

    const rows = await query<DueRow>(this.#selectSql('AND key = :key'), { name, key });
    const planned = await this.#fire(query, name, rows, { nowMs, missedUntilMs });
    this.#warn(name, planned);

    const { row, runs, nextMs } = planned[0] as PlannedRow;
    return { next: nextMs, fired: runs.at(-1) ?? row.fired };
  }

  /**
   * While batch follows batch, in whichever instance, the first one decides what was missed. So a due time
   * does not become a missed one by waiting for the schedules that were due with it.
   */
  #missedUntilMs(queue: JobQueueRow | undefined, nowMs: number): number {
    this.#startedMs = Math.min(this.#startedMs, nowMs);
    const ownMs = missedUntilMsOf(this.#startedMs, nowMs);

    const followsBatch = nowMs - (queue?.behind_at ?? -Infinity) <= limits.missedAfterMs;
    return followsBatch ? Math.min(ownMs, queue?.missed_until ?? ownMs) : ownMs;
  }

  #selectSql(clauses: string): string {
    return `SELECT ${this.#store.rowLocation} AS place, key, timing, next, fired,
      (SELECT count(*) FROM ${runsOfKeySql('keyed.key')} AND ${unfinishedRunSql}) AS unfinished
      FROM holdfast_job_schedules AS keyed WHERE service = :service AND name = :name ${clauses}`;
  }

  /** Fires the first of these rows, up to about one batch of runs, and returns what it did with each. */
  async #fire(
    query: RunSql,
    name: string,
    rows: readonly DueRow[],
    clock: { readonly nowMs: number; readonly missedUntilMs: number },
  ): Promise<PlannedRow[]> {
    const planned: PlannedRow[] = [];
    const planByCase = new Map<string, Omit<PlannedRow, 'row'>>();
    let runCount = 0;

    for (const row of rows) {
      const sameCase = `${row.timing} ${row.next} ${row.unfinished}`;
      const plan = planByCase.getOrInsertComputed(sameCase, () => this.#plan(name, row, clock));
      planned.push({ ...plan, row });

      runCount += plan.runs.length;
      if (runCount >= limits.batchMax) break;
    }

    // The runs come first, because the update moves the rows from which they take their payloads.
    if (runCount > 0) await this.#insertRuns(query, name, planned, clock.nowMs);
    if (planned.length > 0) await this.#advance(query, planned, clock.nowMs);
    return planned;
  }

  #plan(
    name: string,
    row: DueRow,
    { nowMs, missedUntilMs }: { readonly nowMs: number; readonly missedUntilMs: number },
  ): Omit<PlannedRow, 'row'> {
    try {
      const schedule = this.timings.parse(name, row.timing, nowMs);
      const due = dueRunsOf(schedule, {
        firstMs: row.next,
        nowMs,
        missedUntilMs,
        unfinishedCount: row.unfinished,
      });
      const wakeMs = due.nextMs > nowMs ? due.nextMs : nowMs + limits.pollMs;
      return { ...due, wakeMs, isSerial: schedule.overlap !== 'allow' };
    } catch (error) {
      // Another build of Node may know a time zone that this one does not. The other schedules go on.
      const warning = storedErrorTextOf(error);
      return { runs: [], nextMs: row.next, warning, wakeMs: nowMs + limits.upkeepMs, isSerial: false };
    }
  }

  async #insertRuns(
    query: RunSql,
    name: string,
    planned: readonly PlannedRow[],
    nowMs: number,
  ): Promise<void> {
    const runs = planned.flatMap(({ row, runs, isSerial }) =>
      runs.map((dueMs) => [row.place, dueMs, Number(isSerial)]),
    );
    const ids = this.#enqueuer.newIds(runs.length, nowMs);
    const given = this.#givenSql({ due_ms: 'BIGINT', is_serial: 'INTEGER', job_id: 'TEXT' });

    await query(
      `INSERT INTO holdfast_jobs
        (id, service, name, state, grp, rank, due, created, payload, schedule_key, scheduled, is_serial)
      SELECT job_id, :service, :name, 'ready', grp, 0, :nowMs, :nowMs, payload, key, due_ms, is_serial
        FROM ${given} JOIN holdfast_job_schedules AS keyed ON keyed.${this.#store.rowLocation} = place`,
      { name, nowMs, rows: JSON.stringify(runs.map((run, index) => [...run, ids[index]])) },
    );
  }

  async #advance(query: RunSql, planned: readonly PlannedRow[], nowMs: number): Promise<void> {
    const rows = planned.map(({ row, runs, nextMs, wakeMs }) => [
      row.place,
      nextMs,
      wakeMs,
      runs.at(-1) ?? row.fired,
    ]);
    const given = this.#givenSql({ next_ms: 'BIGINT', wake_ms: 'BIGINT', fired_ms: 'BIGINT' });

    await query(
      `UPDATE holdfast_job_schedules AS keyed
        SET next = next_ms, wake = wake_ms, fired = fired_ms, computed = :nowMs
        FROM ${given} WHERE keyed.${this.#store.rowLocation} = place`,
      { nowMs, rows: JSON.stringify(rows) },
    );
  }

  #givenSql(columns: Readonly<Record<string, string>>): string {
    return this.#store.givenRows({ place: this.#store.isSqlite ? 'INTEGER' : 'tid', ...columns });
  }

  /** A batch logs one line, because after downtime every schedule in it has the same news. */
  #warn(name: string, planned: readonly PlannedRow[]): void {
    const skipping = planned.filter(({ warning }) => warning !== undefined);
    const [first] = skipping;
    if (first === undefined) return;

    const example = { key: first.row.key, error: first.warning };
    this.#log?.warn({ status: 'runs skipped', job: name, schedules: skipping.length, ...example });
  }
}

/** A due schedule that another transaction has locked is left to the next poll. */
async function nextWakeMs(query: RunSql, name: string, nowMs: number): Promise<number> {
  const [next] = await query<{ wake: number }>(
    `SELECT wake FROM ${schedulesByTimeSql('wake')} AND wake > :nowMs ORDER BY wake LIMIT 1`,
    { name, nowMs },
  );
  return next?.wake ?? Number.POSITIVE_INFINITY;
}
