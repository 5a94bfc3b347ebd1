import { after, alignedPeriodMs } from '../../../foundation/host/index.ts';
import { BackgroundPoller, type Drainable, settlesWithin } from '../../background/index.ts';
import type { ServiceContext } from '../../service/index.ts';
import type { KeyedScheduleFiring } from '../keyed-schedules/firing.ts';
import { limits } from '../limits.ts';
import type { JobMetrics } from '../metrics.ts';
import type { ResolvedQueueConfig } from '../options.ts';
import type { ScheduleRunner } from '../schedules.ts';
import type { JobStore } from '../store.ts';
import type { JobAttempt } from './attempt.ts';
import { ExpiredJobLeaseReclaimer, JobWorkerLease } from './lease.ts';
import { type JobAttemptOutcome, releaseJobs } from './outcomes.ts';
import { storeProgress } from './progress.ts';
import { JobQueue } from './queue.ts';
import { readQueuePollSnapshot } from './survey.ts';
import { JobTransactionRunner } from './transactions.ts';

interface WorkerParts {
  readonly store: JobStore;
  readonly scope: ServiceContext;
  readonly metrics: JobMetrics;
  readonly schedules: ScheduleRunner;
  readonly firing: KeyedScheduleFiring;
}

/** Runs the jobs of one instance. One loop makes all claims, so that they share few transactions. */
export class JobWorker implements Drainable {
  readonly #parts: WorkerParts;
  readonly #queues: ReadonlyMap<string, JobQueue>;
  readonly #lease: JobWorkerLease;
  readonly #takeover: ExpiredJobLeaseReclaimer;
  readonly #transactions: JobTransactionRunner;
  readonly #poller: BackgroundPoller;
  #surveyAtMs = 0;
  #busyAtMs = 0;
  #isStarted = false;
  /** Set once the instance is stopping, and called when it holds no job. */
  #onIdle: (() => void) | undefined;

  constructor(plans: readonly ResolvedQueueConfig[], parts: WorkerParts) {
    const { store, scope } = parts;
    this.#parts = parts;

    this.#lease = new JobWorkerLease(store, scope, () => {
      for (const attempt of this.#attempts()) this.#drop(attempt, 'The attempt has lost its lease.');
    });
    this.#queues = new Map(
      plans.map((plan) => [plan.name, new JobQueue(plan, { ...parts, lease: this.#lease })]),
    );

    this.#takeover = new ExpiredJobLeaseReclaimer(store, scope);
    this.#transactions = new JobTransactionRunner(store, scope.host.clock, (...ended) =>
      this.#ended(...ended),
    );
    this.#poller = new BackgroundPoller(
      scope,
      { intervalMs: limits.idlePollMs, status: 'jobs delayed' },
      () => this.#tick(),
    );
  }

  start(): void {
    this.#isStarted = true;
    this.poll();
  }

  /** Looks for work now. */
  poll(): void {
    this.#surveyAtMs = 0;
    if (this.#isStarted) this.#poller.within(0);
  }

  /** Wakes the worker for a job that this instance has just enqueued. */
  added(name: string, dueMs: number): void {
    const queue = this.#queues.get(name) as JobQueue;
    const delayMs = dueMs - this.#parts.scope.host.clock.wallMs();

    if (delayMs <= 0) queue.hasReady = true;
    else queue.dueMs = Math.min(queue.dueMs, dueMs);

    if (this.#isStarted) this.#poller.within(Math.max(0, delayMs));
  }

  /** Wakes the worker in time for a keyed schedule that this instance has just stored. */
  scheduled(name: string, dueMs: number): void {
    const queue = this.#queues.get(name) as JobQueue;
    queue.scheduleDueMs = Math.min(queue.scheduleDueMs, dueMs);
    if (this.#isStarted) this.#poller.within(Math.max(0, dueMs - this.#parts.store.nowMs()));
  }

  /** The job types that have keyed schedules, as far as this instance has seen. */
  get scheduledNames(): string[] {
    const scheduled = this.#queues.values().filter(({ scheduleDueMs }) => scheduleDueMs < Infinity);
    return Array.from(scheduled, ({ plan }) => plan.name);
  }

  finish(): Promise<void> {
    const idle = this.#whenIdle();
    for (const attempt of this.#transactions.takePending()) this.#ended(attempt, { type: 'handed back' });
    return idle;
  }

  async release(hasFinished: boolean): Promise<void> {
    if (!hasFinished) await this.#abortAttempts();

    this.#poller.close();
    await settlesWithin(this.#parts.scope.host.clock, this.#lease.giveUp(), limits.abortMs);
  }

  get #isStopping(): boolean {
    return this.#onIdle !== undefined;
  }

  #whenIdle(): Promise<void> {
    return new Promise((resolve) => {
      this.#onIdle = resolve;
      this.#poller.within(0);
    });
  }

  async #abortAttempts(): Promise<void> {
    const { clock } = this.#parts.scope.host;
    const left = this.#attempts();

    for (const attempt of left) attempt.revoke('The instance is stopping.');
    if (left.length > 0) await after(clock, limits.abortMs);

    for (const attempt of left) this.#queueOf(attempt).end(attempt, { type: 'handed back' });
    await settlesWithin(clock, this.#whenIdle(), limits.leaseMs / 2);
  }

  async #tick(): Promise<void> {
    const { scope, schedules } = this.#parts;
    const { clock } = scope.host;

    // Errors are collected, so that a failing step or queue does not hold up the others.
    const errors: unknown[] = [];
    const collect = (error: unknown): void => void errors.push(error);
    if (!this.#isStopping) {
      if (clock.nowMs() >= this.#surveyAtMs) await this.#survey().catch(collect);
      await schedules.fire((name) => this.added(name, 0)).catch(collect);
      for (const queue of this.#queues.values()) await this.#fireKeyedSchedules(queue).catch(collect);
    }
    for (const queue of this.#queues.values()) await this.#serve(queue).catch(collect);

    const holdsJobs = [...this.#queues.values()].some(({ held }) => held.size > 0);
    if (holdsJobs) {
      this.#busyAtMs = clock.nowMs();
    } else if (this.#isStopping) {
      return this.#onIdle?.();
    } else if (clock.nowMs() - this.#busyAtMs > limits.idleMs) {
      await this.#lease.giveUp();
    }

    if (errors.length > 0) throw errors[0];
    if (!this.#isStopping) this.#scheduleTick();
  }

  async #fireKeyedSchedules(queue: JobQueue): Promise<void> {
    const { store, firing } = this.#parts;
    if (queue.scheduleDueMs > store.nowMs()) return;

    // The hint is reset first, so that a schedule committed during the batch is not missed.
    queue.scheduleDueMs = Number.POSITIVE_INFINITY;
    const nextMs = await firing.fireBatch(queue.plan.name);
    queue.scheduleDueMs = Math.min(queue.scheduleDueMs, nextMs);
    queue.hasReady = true;
  }

  #scheduleTick(): void {
    const { scope, schedules } = this.#parts;
    const { clock } = scope.host;

    const dueTimes = [...this.#queues.values()].map((queue) => {
      const canClaim = queue.hasReady && this.#roomIn(queue) > 0;
      return canClaim || queue.hasRunsToWake ? 0 : Math.min(queue.dueMs, queue.scheduleDueMs);
    });
    const untilDueMs = Math.min(schedules.nextMs, ...dueTimes) - clock.wallMs();
    const untilSurveyMs = this.#surveyAtMs - clock.nowMs();
    this.#poller.within(Math.max(0, Math.min(untilDueMs, untilSurveyMs)));
  }

  async #serve(queue: JobQueue): Promise<void> {
    const { clock } = this.#parts.scope.host;
    const allowsSuspect = queue.hasSuspect && ![...this.#queues.values()].some((each) => each.runsSuspect);

    // A queue held back by a limit counts as busy. Otherwise each poll would give up and retake the lease.
    if (queue.hasReady) this.#busyAtMs = clock.nowMs();
    const attempts = await queue.round(this.#roomIn(queue), allowsSuspect);
    if (attempts.length > 0) this.#busyAtMs = clock.nowMs();

    if (this.#isStopping) {
      for (const attempt of attempts) this.#ended(attempt, { type: 'handed back' });
    } else if (queue.plan.isTransactional) {
      this.#transactions.add(attempts);
    } else {
      for (const attempt of attempts) this.#runEffect(attempt);
    }
  }

  #runEffect(attempt: JobAttempt): void {
    void attempt.runEffect().then((outcome) => this.#ended(attempt, outcome));
  }

  #roomIn({ plan, busyCount }: JobQueue): number {
    const window = plan.isTransactional ? this.#transactions.windowOf(plan) : Number.POSITIVE_INFINITY;
    return this.#isStopping ? 0 : Math.min(plan.instanceConcurrency, window) - busyCount;
  }

  #ended(attempt: JobAttempt, result: JobAttemptOutcome | 'committed' | 'lost'): void {
    const queue = this.#queueOf(attempt);
    if (result === 'committed') this.#parts.metrics.ended(queue.plan.name, 'succeeded');
    else if (attempt.revocation !== undefined) return;

    if (typeof result === 'string') queue.forget(attempt);
    else queue.end(attempt, result);
    this.#poller.within(0);
  }

  async #survey(): Promise<void> {
    const { store, scope, schedules } = this.#parts;
    const { clock } = scope.host;
    const { member } = this.#lease;
    const sentMs = clock.nowMs();

    this.#surveyAtMs = sentMs + alignedPeriodMs(clock, limits.pollMs);
    const idleSurveyAtMs = sentMs + alignedPeriodMs(clock, limits.idlePollMs);
    const names = [...this.#queues.keys()];
    const survey = await readQueuePollSnapshot(store, names, member).catch((error: unknown) => {
      this.#takeover.excuse();
      throw error;
    });
    const { waiting, beats, owned, contested } = survey;

    const wasSlow = clock.nowMs() - sentMs > limits.outageMs;
    if (wasSlow) this.#takeover.excuse();

    // While no instance holds a lease, no takeover can be needed, so the database can be polled less often.
    const isPollRequested = this.#surveyAtMs <= 0;
    if (beats.size === 0 && !isPollRequested) this.#surveyAtMs = idleSurveyAtMs;

    schedules.defend(contested);
    for (const { state, name, atMs } of waiting) {
      const queue = this.#queues.get(name) as JobQueue;
      if (state === 'ready') queue.hasReady = true;
      else if (state === 'suspect') queue.hasSuspect = true;
      else if (state === 'scheduled') queue.scheduleDueMs = Math.min(queue.scheduleDueMs, atMs);
      else queue.dueMs = Math.min(queue.dueMs, atMs);
    }

    const strays = new Set(owned);
    for (const attempt of this.#attempts()) {
      const isStillOwned = strays.delete(attempt.job.id);
      if (!isStillOwned) this.#drop(attempt, 'The job was cancelled or taken over.');
    }

    // Releases jobs that the database assigns to this instance but that have no attempt here. They come from
    // a claim whose commit was never confirmed.
    const hasSameLease = member !== undefined && member === this.#lease.member;
    if (hasSameLease && strays.size > 0) {
      const jobs = { ids: [...strays], owner: member, isInterrupted: false };
      await store.transaction((query) => releaseJobs(store, query, jobs));
    }

    const hasTakenOver = await this.#takeover.observe(beats);
    if (hasTakenOver) this.#surveyAtMs = clock.nowMs() + limits.batchMs;

    await storeProgress(store, this.#attempts());
  }

  #drop(attempt: JobAttempt, why: string): void {
    // On SQLite, a long transaction blocks this instance's heartbeats, so its lease expires. The same
    // transaction also blocks any takeover, so the attempts can safely continue.
    const isBlockingOwnLease =
      this.#transactions.holdsWriteLock(attempt) && !this.#lease.isHeldBy(attempt.owner);
    if (isBlockingOwnLease) return;

    attempt.revoke(why);
    this.#queueOf(attempt).forget(attempt);
  }

  #attempts(): JobAttempt[] {
    return [...this.#queues.values()].flatMap(({ held }) => [...held.values()]);
  }

  #queueOf({ plan }: JobAttempt): JobQueue {
    return this.#queues.get(plan.name) as JobQueue;
  }
}
