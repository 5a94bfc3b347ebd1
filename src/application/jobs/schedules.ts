/**
 * A schedule's row holds its next due time. An instance locks the row, moves that time on and adds the run as
 * a job in one transaction, so each due time fires once without a leader.
 */
import type { ServiceContext } from '../service/index.ts';
import { type DueTimes, dueTimesOf, lastDueTime } from './due-times.ts';
import type { Enqueuer } from './enqueue.ts';
import { limits } from './limits.ts';
import type { QueuePlan, Timing } from './options.ts';
import { inState, type Query, type Store } from './store.ts';

interface Entry extends Timing {
  readonly name: string;
  readonly times: DueTimes;
  /** When this instance looks at the row again. */
  checkAtMs: number;
}

interface Fired {
  readonly checkAtMs: number;
  readonly runCount?: number;
  readonly warning?: string | undefined;
}

export class Schedules {
  readonly #store: Store;
  readonly #enqueuer: Enqueuer;
  readonly #context: ServiceContext;
  readonly #entries: readonly Entry[];
  readonly #startedMs: number;

  constructor(plans: readonly QueuePlan[], store: Store, enqueuer: Enqueuer, context: ServiceContext) {
    this.#store = store;
    this.#enqueuer = enqueuer;
    this.#context = context;
    this.#startedMs = this.#nowMs();
    this.#entries = plans.flatMap(({ name, timing }) =>
      timing ? { ...timing, name, times: dueTimesOf(name, timing, this.#startedMs), checkAtMs: 0 } : [],
    );
  }

  get nextMs(): number {
    return Math.min(...this.#entries.map(({ checkAtMs }) => checkAtMs));
  }

  /** Stores this release's due times. Instances that have others stop firing them. */
  async adopt(): Promise<void> {
    for (const entry of this.#entries) {
      entry.checkAtMs = await this.#store.transaction(async (query) => {
        const { schedule, next } = await this.#store.lockQueue(query, entry.name);
        if (schedule === entry.times.text && next !== null) return next;
        return this.#save(query, entry, entry.times.after(Math.min(this.#nowMs(), (next ?? Infinity) - 1)));
      });
    }
  }

  async fire(onRun: (name: string) => void): Promise<void> {
    for (const entry of this.#entries) {
      if (entry.checkAtMs > this.#nowMs()) continue;
      const {
        checkAtMs,
        runCount = 0,
        warning,
      } = await this.#store.transaction((query) => this.#fire(query, entry));
      entry.checkAtMs = checkAtMs;
      if (runCount > 0) onRun(entry.name);
      if (warning !== undefined)
        this.#context.log.warn({ status: 'runs skipped', schedule: entry.name, error: warning });
    }
  }

  async #fire(query: Query, entry: Entry): Promise<Fired> {
    const { name, times, catchUp, overlap } = entry;
    const { schedule, next } = await this.#store.lockQueue(query, name);
    const nowMs = this.#nowMs();
    // Another release has changed the schedule. If it has stopped firing, it was rolled back.
    if (schedule !== times.text && next !== null && next + limits.missedAfterMs > nowMs)
      return { checkAtMs: Math.min(next + limits.missedAfterMs, times.after(nowMs)) };
    const firstMs = schedule === times.text && next !== null ? next : times.after((next ?? nowMs) - 1);
    if (firstMs > nowMs) return { checkAtMs: await this.#save(query, entry, firstMs) };

    let [dueMs, warning] = [firstMs, undefined as string | undefined];
    // After downtime, every due time until now was missed.
    if (catchUp !== 'all' && firstMs <= Math.max(this.#startedMs, nowMs - limits.missedAfterMs)) {
      const lastMs = lastDueTime(times, firstMs, nowMs);
      const isMissed = lastMs <= Math.max(this.#startedMs, nowMs - limits.missedAfterMs);
      dueMs = catchUp === 'none' && isMissed ? times.after(lastMs) : lastMs;
      if (dueMs > firstMs) warning = `Due times since ${new Date(firstMs).toJSON()} were missed.`;
    }
    const room = await this.#room(query, entry);
    const runs: number[] = [];
    for (; dueMs <= nowMs && runs.length < room; dueMs = times.after(dueMs)) runs.push(dueMs);
    if (dueMs <= nowMs && (catchUp !== 'all' || overlap === 'skip')) {
      warning = `Earlier runs had not finished at ${new Date(dueMs).toJSON()}.`;
      dueMs = times.after(nowMs);
    }
    await this.#enqueuer.addRuns(query, name, runs);
    await this.#save(query, entry, dueMs);
    return { checkAtMs: dueMs > nowMs ? dueMs : nowMs + limits.pollMs, runCount: runs.length, warning };
  }

  /** How many runs may be added. One that waits for a retry holds up no other. */
  async #room(query: Query, { name, overlap }: Entry): Promise<number> {
    const counts = ['ready', 'suspect', 'running'].map(
      (state) => `(SELECT count(*) FROM ${inState(state)})`,
    );
    const [row] = await query<{ count: number }>(`SELECT ${counts.join(' + ')} AS count`, { name });
    return (overlap === 'skip' ? 1 : limits.backlogMax) - (row?.count ?? 0);
  }

  async #save(query: Query, { name, times }: Entry, next: number): Promise<number> {
    await query(
      `UPDATE holdfast_job_queues SET schedule = :text, next = :next
        WHERE service = :service AND name = :name`,
      { name, text: times.text, next },
    );
    return next;
  }

  #nowMs(): number {
    return Math.floor(this.#context.host.clock.wallMs());
  }
}
