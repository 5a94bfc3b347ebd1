import type { Clock, Timer } from '../../../foundation/host/index.ts';
import { HoldfastError } from '../../../foundation/std/index.ts';
import { mayBatchInOneTransaction } from '../../background/index.ts';
import { limits } from '../limits.ts';
import type { ResolvedQueueConfig } from '../options.ts';
import { type EndedJob, removeJobs } from '../removal.ts';
import type { JobStore } from '../store.ts';
import type { JobAttempt } from './attempt.ts';
import type { JobAttemptOutcome } from './outcomes.ts';

/** Reports the end of an attempt. With `committed` or `lost` there is no outcome left to store. */
type Ended = (attempt: JobAttempt, result: JobAttemptOutcome | 'committed' | 'lost') => void;

class LeaseLost extends Error {}

/**
 * Runs the jobs that have a transactional `handle`, a few transactions at a time. Attempts that may share a
 * transaction run in it one after the other. Another transaction opens only when the open ones are slow.
 */
export class JobTransactionRunner {
  readonly #store: JobStore;
  readonly #clock: Clock;
  readonly #ended: Ended;
  readonly #pending: JobAttempt[] = [];
  /** The remaining attempts of failed transactions, to be repeated. These batches take no further jobs. */
  readonly #repeats: JobAttempt[][] = [];
  readonly #windows = new Map<ResolvedQueueConfig, number>();
  /** On SQLite, the batch whose transaction is open. */
  #writing: readonly JobAttempt[] = [];
  #openCount = 0;
  #newestAtMs = 0;
  #timer: Timer | undefined;

  constructor(store: JobStore, clock: Clock, ended: Ended) {
    this.#store = store;
    this.#clock = clock;
    this.#ended = ended;
  }

  add(attempts: readonly JobAttempt[]): void {
    this.#pending.push(...attempts);
    this.#begin();
  }

  /** Returns how many claimed attempts a queue should hold at once, based on its latest transactions. */
  windowOf(plan: ResolvedQueueConfig): number {
    return this.#windows.get(plan) ?? limits.transactionsMax;
  }

  holdsWriteLock(attempt: JobAttempt): boolean {
    return this.#writing.includes(attempt);
  }

  /** Removes the attempts that have not begun. */
  takePending(): JobAttempt[] {
    return this.#pending.splice(0);
  }

  #begin(): void {
    this.#timer?.cancel();
    const next = this.#repeats[0]?.[0] ?? this.#pending[0];
    const openMax = this.#store.isSqlite ? 1 : limits.transactionsMax;
    if (next === undefined || this.#openCount >= openMax) return;

    const waitMs = this.#newestAtMs + limits.slowBatchMs - this.#clock.nowMs();
    const mayJoinOpenOne = this.#shares(next) && this.#openCount > 0 && waitMs > 0;
    if (mayJoinOpenOne) {
      this.#timer = this.#clock.setTimer(waitMs, () => this.#begin());
      return;
    }

    const repeat = this.#repeats.shift();
    this.#openCount += 1;
    this.#newestAtMs = this.#clock.nowMs();
    void this.#run(repeat ?? this.#pending.splice(0, 1), repeat !== undefined).then(() => {
      this.#openCount -= 1;
      this.#begin();
    });
    this.#begin();
  }

  async #run(batch: JobAttempt[], isRepeat: boolean): Promise<void> {
    const store = this.#store;
    const { owner, plan } = batch[0] as JobAttempt;
    const startMs = this.#clock.nowMs();
    let current: JobAttempt | undefined;

    // After a failed write, every later one throws that error, also in the next handler of the batch.
    let hasFailedWrite = false;
    const onFailedWrite = (): void => {
      hasFailedWrite = true;
    };

    try {
      await store.database
        .transaction()
        .executeWith({ kind: `job ${plan.name}`, onFailedWrite }, async (tx) => {
          if (store.isSqlite) this.#writing = batch;

          const endMs = this.#clock.nowMs() + limits.batchMs;
          const done: EndedJob[] = [];
          for (current of batch) {
            const stored = await current.runHandle(tx);
            done.push({ id: current.job.id, name: current.plan.name, stored });

            const hasRoom = !isRepeat && current === batch.at(-1) && this.#clock.nowMs() < endMs;
            if (hasRoom && this.#nextMayJoin(current)) batch.push(this.#pending.shift() as JobAttempt);
          }
          current = undefined;

          const completedCount = await removeJobs(store, store.within(tx), done, { state: 'done', owner });
          if (completedCount < done.length) throw new LeaseLost();

          const isRevoked = batch.some(({ revocation }) => revocation !== undefined);
          if (isRevoked) throw new LeaseLost();
        });
    } catch (error) {
      return this.#failed(batch, hasFailedWrite ? undefined : current, error);
    } finally {
      this.#writing = [];
    }

    if (!isRepeat) this.#resizeWindows(batch, this.#clock.nowMs() - startMs);
    for (const attempt of batch) this.#ended(attempt, 'committed');
  }

  #shares({ plan }: JobAttempt): boolean {
    return mayBatchInOneTransaction(plan, this.#store.isSqlite);
  }

  #nextMayJoin(last: JobAttempt): boolean {
    const [next] = this.#pending;
    return next?.owner === last.owner && this.#shares(last) && this.#shares(next);
  }

  /** Sets how many jobs each queue prefetches: enough to keep all transactions busy for one batch. */
  #resizeWindows(batch: readonly JobAttempt[], durationMs: number): void {
    const singleCount = Math.ceil(limits.batchMs / Math.max(1, durationMs));

    for (const [plan, attempts] of Map.groupBy(batch, ({ plan }) => plan)) {
      const count = mayBatchInOneTransaction(plan, this.#store.isSqlite) ? attempts.length : singleCount;
      const halvedWindow = this.windowOf(plan) >> 1;
      this.#windows.set(plan, Math.max(limits.transactionsMax * count, halvedWindow));
    }
  }

  /**
   * Handles a batch that has rolled back. If one attempt is clearly the cause, it fails and the others are
   * repeated together. Otherwise each attempt is repeated in a transaction of its own.
   */
  #failed(batch: readonly JobAttempt[], thrower: JobAttempt | undefined, error: unknown): void {
    const suspect = isUnavailable(error) ? undefined : thrower;
    const blamed = batch.length === 1 ? batch[0] : suspect;
    if (blamed === undefined) {
      this.#repeats.push(...batch.map((attempt) => [attempt]));
      return;
    }

    const others = batch.filter((attempt) => attempt !== blamed);
    if (others.length > 0) this.#repeats.push(others);
    this.#ended(blamed, error instanceof LeaseLost ? 'lost' : blamed.failure(error));
  }
}

/** A transaction that has timed out or lost its connection is not the fault of the handler that notices. */
const isUnavailable = (error: unknown): boolean =>
  error instanceof HoldfastError && error.code === 'unavailable';
