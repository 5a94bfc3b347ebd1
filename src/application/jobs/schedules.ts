/**
 * A schedule's row holds its next due time. An instance locks the row, advances that time and adds the run as
 * a job in one transaction, so each due time fires once without a leader.
 *
 * During a rollout, instances may disagree about a schedule. The instance that started last stores its own.
 * An instance with a different schedule marks the row as contested whenever its own schedule is due. If no
 * instance with the stored schedule clears the mark in time, the contesting instance stores its schedule.
 *
 * A schedule never moves its next due time back by itself. If that time lies too far ahead, either a clock
 * was ahead or this one is behind, and the two look the same. So it waits and warns, until the clock catches
 * up or an operator resumes it.
 */
import { HoldfastError, must } from '../../foundation/std/index.ts';
import type { ServiceContext } from '../service/index.ts';
import {
  clockWaitAdviceOf,
  dueRunsOf,
  firstDueTimeAfterChange,
  liesTooFarAhead,
  missedUntilMsOf,
  type TimedSchedule,
} from './due-runs.ts';
import { scheduleDueTimesOf } from './due-times.ts';
import type { JobEnqueuer } from './enqueue.ts';
import { limits } from './limits.ts';
import type { ResolvedQueueConfig } from './options.ts';
import { type JobQueueRow, type JobStore, jobsInStateSql, type RunSql } from './store.ts';

interface Entry extends TimedSchedule {
  readonly name: string;
  /** When this instance next reads the schedule's row. */
  checkAtMs: number;
  /** When this instance last read the schedule's row. */
  checkedAtMs: number;
  /** When this instance last warned that the schedule waits for the clock, on the monotonic clock. */
  warnedAtMs?: number | undefined;
  contest?: Contest | undefined;
}

interface Contest {
  /**
   * The value of the row's `contested` column at the time this instance marked the stored schedule as
   * different from its own.
   */
  readonly mark: number;
  /** The due time that this instance wants to fire. */
  readonly dueMs: number;
  /**
   * When this instance may replace the stored schedule with its own. It uses the monotonic clock, so that a
   * clock jump does not shorten the wait.
   */
  readonly endMs: number;
}

interface Fired {
  readonly checkAtMs: number;
  readonly contest?: Contest;
  readonly runCount?: number;
  readonly warning?: string | undefined;
}

export class ScheduleRunner {
  readonly #store: JobStore;
  readonly #enqueuer: JobEnqueuer;
  readonly #context: ServiceContext;
  readonly #entries: readonly Entry[];
  /** When this instance started. It follows a clock that goes back, and so never lies in the future. */
  #startedMs: number;

  constructor(
    plans: readonly ResolvedQueueConfig[],
    store: JobStore,
    enqueuer: JobEnqueuer,
    context: ServiceContext,
  ) {
    this.#store = store;
    this.#enqueuer = enqueuer;
    this.#context = context;
    this.#startedMs = this.#nowMs();

    this.#entries = plans.flatMap(({ name, timing }) => {
      if (!timing) return [];
      const times = scheduleDueTimesOf(name, timing, this.#startedMs);
      return { ...timing, name, times, checkAtMs: 0, checkedAtMs: this.#startedMs };
    });
  }

  get nextMs(): number {
    return Math.min(...this.#entries.map(({ checkAtMs }) => checkAtMs));
  }

  /**
   * Stores this release's schedules. Instances with a different definition of a schedule then stop firing it.
   */
  async adopt(): Promise<void> {
    for (const entry of this.#entries) {
      const nextMs = await this.#store.transaction(async (query) => {
        const row = await this.#store.lockQueue(query, entry.name);
        return this.#save(query, entry, this.#firstMs(entry, row, this.#nowMs() + 1));
      });
      this.#checkAt(entry, nextMs);
    }
  }

  /** Whether the stored schedule of this name is due later than it could be by this instance's clock. */
  isWaitingForClock(name: string, { schedule, next }: Pick<JobQueueRow, 'schedule' | 'next'>): boolean {
    const entry = this.#entries.find((each) => each.name === name);
    return entry?.times.text === schedule && next !== null && this.#liesTooFarAhead(entry, next);
  }

  /**
   * Lets a schedule that waits for the clock continue from now, and returns its next due time. Due times that
   * have run already may then run again. Throws `failed_precondition` if it does not wait for the clock.
   */
  async resume(name: string): Promise<number> {
    const entry = must(
      this.#entries.find((each) => each.name === name),
      'a schedule',
    );

    const nextMs = await this.#store.transaction(async (query) => {
      const row = await this.#store.lockQueue(query, name);
      if (!this.isWaitingForClock(name, row)) {
        throw new HoldfastError(
          'failed_precondition',
          `The schedule ${name} is not waiting for the clock.`,
        );
      }

      const nowMs = this.#nowMs();
      return this.#save(query, entry, entry.times.after(nowMs), nowMs);
    });
    this.#checkAt(entry, nextMs);
    return nextMs;
  }

  /**
   * Makes `fire` clear the `contested` mark of these schedules, which tells other instances that the stored
   * definition is still in use. Each entry is a schedule's name and its text.
   */
  defend(contested: ReadonlySet<string>): void {
    for (const entry of this.#entries) {
      const isContested = contested.has(`${entry.name} ${entry.times.text}`);
      if (isContested) entry.checkAtMs = Math.min(entry.checkAtMs, this.#nowMs());
    }
  }

  async fire(onRun: (name: string) => void): Promise<void> {
    for (const entry of this.#entries) {
      const nowMs = this.#nowMs();
      this.#startedMs = Math.min(this.#startedMs, nowMs);

      const hasClockGoneBack = entry.checkedAtMs > nowMs + limits.clockSkewMsMax;
      if (entry.checkAtMs > nowMs && !hasClockGoneBack) continue;

      const fired = await this.#store.transaction((query) => this.#fire(query, entry));
      this.#checkAt(entry, fired.checkAtMs);
      entry.checkedAtMs = nowMs;
      entry.contest = fired.contest;

      const { runCount = 0, warning } = fired;
      if (runCount > 0) onRun(entry.name);
      if (warning !== undefined)
        this.#context.log.warn({ status: 'runs skipped', schedule: entry.name, error: warning });
    }
  }

  async #fire(query: RunSql, entry: Entry): Promise<Fired> {
    const { name, times } = entry;
    const row = await this.#store.lockQueue(query, name);
    const nowMs = this.#nowMs();

    const storesOtherSchedule = row.schedule !== times.text && row.next !== null;
    if (storesOtherSchedule) {
      const waiting = await this.#contest(query, entry, row);
      if (waiting !== undefined) return waiting;
    }

    const firstMs = this.#firstMs(entry, row, entry.contest?.dueMs ?? nowMs);
    if (firstMs > nowMs) return { checkAtMs: await this.#save(query, entry, firstMs) };

    const missedUntilMs = missedUntilMsOf(this.#startedMs, nowMs);
    const unfinishedCount = await this.#countUnfinished(query, name);
    const { runs, nextMs, warning } = dueRunsOf(entry, { firstMs, nowMs, missedUntilMs, unfinishedCount });

    await this.#enqueuer.addRuns(query, name, runs);
    await this.#save(query, entry, nextMs, runs.at(-1));

    const checkAtMs = nextMs > nowMs ? nextMs : nowMs + limits.pollMs;
    return { checkAtMs, runCount: runs.length, warning };
  }

  /** Sets when the schedule's row is read next, and warns if the schedule waits for the clock. */
  #checkAt(entry: Entry, atMs: number): void {
    if (!this.#liesTooFarAhead(entry, atMs)) {
      entry.checkAtMs = atMs;
      entry.warnedAtMs = undefined;
      return;
    }

    // An operator may resume the schedule at another instance.
    entry.checkAtMs = this.#nowMs() + limits.idlePollMs;

    const steadyMs = this.#context.host.clock.nowMs();
    if (steadyMs - (entry.warnedAtMs ?? -Infinity) < limits.clockWarningIntervalMs) return;
    entry.warnedAtMs = steadyMs;

    const error = clockWaitAdviceOf(this.#context.name, entry.name, atMs, this.#nowMs());
    this.#context.log.warn({ status: 'schedule waits for the clock', schedule: entry.name, error });
  }

  #liesTooFarAhead({ times }: Entry, dueMs: number): boolean {
    return liesTooFarAhead(times, dueMs, this.#nowMs());
  }

  /**
   * Sets the `contested` mark on a row that stores a different definition of the schedule. Returns undefined
   * once the mark has stayed uncleared for long enough.
   */
  async #contest(query: RunSql, entry: Entry, { contested }: JobQueueRow): Promise<Fired | undefined> {
    const { name, times, contest } = entry;
    const nowMs = this.#nowMs();
    const steadyMs = this.#context.host.clock.nowMs();
    const checkAtMs = nowMs + limits.pollMs;

    if (contest === undefined) {
      const mark = contested ?? nowMs;
      const text =
        'UPDATE holdfast_job_queues SET contested = :mark WHERE service = :service AND name = :name';
      await query(text, { name, mark });

      const endMs = steadyMs + limits.takeoverMs;
      return { checkAtMs, contest: { mark, dueMs: entry.checkAtMs, endMs } };
    }

    const wasDefended = contested !== contest.mark;
    if (wasDefended) return { checkAtMs: times.after(nowMs) };

    return steadyMs < contest.endMs ? { checkAtMs, contest } : undefined;
  }

  /** The first due time that has not fired. A changed schedule applies from `fromMs` at the latest. */
  #firstMs(entry: Entry, { schedule, next, fired }: JobQueueRow, fromMs: number): number {
    if (schedule === entry.times.text && next !== null) return next;

    return firstDueTimeAfterChange(entry.times, { next, fired }, fromMs);
  }

  async #countUnfinished(query: RunSql, name: string): Promise<number> {
    const counts = ['ready', 'suspect', 'running'].map(
      (state) => `(SELECT count(*) FROM ${jobsInStateSql(state)})`,
    );
    const [row] = await query<{ count: number }>(`SELECT ${counts.join(' + ')} AS count`, { name });
    return row?.count ?? 0;
  }

  async #save(query: RunSql, { name, times }: Entry, next: number, fired?: number): Promise<number> {
    await query(
      `UPDATE holdfast_job_queues SET schedule = :text, next = :next, contested = NULL,
        fired = coalesce(:fired, fired) WHERE service = :service AND name = :name`,
      { name, text: times.text, next, fired: fired ?? null },
    );
    return next;
  }

  #nowMs(): number {
    return Math.floor(this.#context.host.clock.wallMs());
  }
}
