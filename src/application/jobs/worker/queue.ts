import type { ServiceContext } from '../../service/index.ts';
import { wakeNextRuns } from '../keyed-schedules/turns.ts';
import { limits } from '../limits.ts';
import type { JobMetrics } from '../metrics.ts';
import type { ResolvedQueueConfig } from '../options.ts';
import { removeJobs } from '../removal.ts';
import type { JobStore, RunSql } from '../store.ts';
import { JobAttempt } from './attempt.ts';
import { type ClaimedJob, claimJobs, type JobClaimResult, promoteDueJobs } from './claim.ts';
import type { JobWorkerLease } from './lease.ts';
import { failJob, type JobAttemptOutcome, releaseJobs, restoreDeduplicationKeys } from './outcomes.ts';

export interface JobQueueDependencies {
  readonly store: JobStore;
  /** The service's context, which handlers get. */
  readonly scope: ServiceContext;
  readonly lease: JobWorkerLease;
  readonly metrics: JobMetrics;
}

interface EndedAttempt {
  readonly attempt: JobAttempt;
  readonly outcome: JobAttemptOutcome;
}

interface RoundResult {
  /**
   * When the next delayed job is due. It is infinite if there is none, or if this call of `round` did not
   * check.
   */
  readonly nextDueMs: number;
  readonly claimed: JobClaimResult | undefined;
}

const isSuspect = ({ interruptions }: ClaimedJob): boolean => interruptions >= limits.suspectAfter;

/**
 * One instance's state for a queue. Each call of `round` stores the outcomes of ended attempts and claims
 * further jobs, usually in one transaction.
 */
export class JobQueue {
  readonly plan: ResolvedQueueConfig;
  /** By id: the attempts whose jobs this instance owns, until their outcome is stored. */
  readonly held = new Map<string, JobAttempt>();

  // These four fields are cached hints about the queue's rows in the database. The next poll corrects any
  // that are out of date.
  hasReady = false;
  hasSuspect = false;
  dueMs = Number.POSITIVE_INFINITY;
  /** When the first keyed schedule of the job type is due. */
  scheduleDueMs = Number.POSITIVE_INFINITY;

  readonly #parts: JobQueueDependencies;
  readonly #outcomes = new Map<JobAttempt, JobAttemptOutcome>();
  /** The runs of keyed schedules that have ended here, until the next run of each has been woken. */
  #endedRuns: ClaimedJob[] = [];
  #lastGroup: string | undefined;

  constructor(plan: ResolvedQueueConfig, parts: JobQueueDependencies) {
    this.plan = plan;
    this.#parts = parts;
  }

  /** Attempts that have not ended. */
  get busyCount(): number {
    return this.held.size - this.#outcomes.size;
  }

  get hasRunsToWake(): boolean {
    return this.#endedRuns.length > 0;
  }

  get runsSuspect(): boolean {
    return [...this.held.values()].some(({ job }) => isSuspect(job));
  }

  end(attempt: JobAttempt, outcome: JobAttemptOutcome): void {
    const isHeld = this.held.get(attempt.job.id) === attempt;
    if (isHeld && !this.#outcomes.has(attempt)) this.#outcomes.set(attempt, outcome);
  }

  /**
   * Drops an attempt without storing an outcome. That frees a concurrency slot, so the next call of `round`
   * tries to claim a job.
   */
  forget(attempt: JobAttempt): void {
    this.#remove(attempt);
    this.hasReady = true;
  }

  /**
   * Stores the pending outcomes, claims up to `count` jobs, and returns their attempts. If it fails, the
   * outcomes stay pending for the next round.
   */
  async round(count: number, allowsSuspect: boolean): Promise<JobAttempt[]> {
    const { store, scope, lease } = this.#parts;
    const { plan } = this;
    const wallMs = (): number => Math.floor(scope.host.clock.wallMs());

    const ended = Array.from(this.#outcomes, ([attempt, outcome]) => ({ attempt, outcome }));
    const takesSuspect = this.hasSuspect && allowsSuspect;

    const isDue = this.dueMs <= wallMs();
    const endedRuns = this.#endedRuns.slice();
    const hasChanges = isDue || ended.length > 0 || endedRuns.length > 0;
    const mayFindJobs = this.hasReady || takesSuspect || hasChanges;
    const shouldClaim = count > 0 && mayFindJobs;
    if (!shouldClaim && !hasChanges) return [];

    const owner = shouldClaim ? await lease.acquire() : undefined;

    // The cached flags, such as `hasReady`, are reset first, so that a job committed during the round is not
    // missed.
    if (shouldClaim) this.hasReady = false;
    if (isDue) this.dueMs = Number.POSITIVE_INFINITY;

    const promoteAndClaim = async (query: RunSql): Promise<RoundResult> => {
      // Due jobs are moved from `delayed` to `ready` even if no concurrency slot is free, so that priorities
      // and groups apply as soon as a slot frees up.
      const nextDueMs = isDue ? await promoteDueJobs(store, query, plan.name, wallMs()) : Infinity;
      await wakeNextRuns(store, query, plan.name, endedRuns);
      if (owner === undefined) return { nextDueMs, claimed: undefined };

      const request = { plan, owner, count, takesSuspect, afterGroup: this.#lastGroup, wallMs };
      const claimed = await claimJobs(store, query, request);
      return { nextDueMs, claimed };
    };
    const [recorded, { nextDueMs, claimed }] = await this.#recordAndRun(ended, promoteAndClaim);

    this.#endedRuns = this.#endedRuns.slice(endedRuns.length);
    for (const each of recorded) this.#report(each);
    for (const { attempt } of ended) this.#remove(attempt);

    this.hasReady ||= claimed?.hasMore ?? true;
    this.dueMs = Math.min(this.dueMs, nextDueMs, claimed?.retryAtMs ?? Infinity);
    if (owner === undefined || claimed === undefined) return [];

    if (takesSuspect) this.hasSuspect = claimed.jobs.some(isSuspect);
    return this.#hold(claimed, owner);
  }

  #remove(attempt: JobAttempt): void {
    if (this.held.get(attempt.job.id) === attempt) this.held.delete(attempt.job.id);
    this.#outcomes.delete(attempt);
    if (attempt.job.is_serial === 1) this.#endedRuns.push(attempt.job);
  }

  /** Stores the outcomes and runs `work`, usually in one transaction. */
  async #recordAndRun(
    ended: readonly EndedAttempt[],
    work: (query: RunSql) => Promise<RoundResult>,
  ): Promise<[EndedAttempt[], RoundResult]> {
    const { store } = this.#parts;
    const record = (query: RunSql): Promise<EndedAttempt[]> => this.#record(query, ended);

    if (!this.#recordsInParallel(ended)) {
      return store.transaction(async (query) => {
        const recorded = await record(query);
        const result = await work(query);
        return [recorded, result];
      });
    }

    // If one transaction fails, the other is still awaited. The next poll can then see a claim that
    // committed but was never returned, and release its jobs.
    const both = [store.transaction(record), store.transaction(work)] as const;
    await Promise.allSettled(both);
    return Promise.all(both);
  }

  /**
   * A large batch of successes is stored in a transaction of its own, unless a concurrency limit requires
   * the claim to see that those jobs have ended.
   */
  #recordsInParallel(ended: readonly EndedAttempt[]): boolean {
    const { concurrency, groupConcurrency } = this.plan;
    const hasSharedLimit = concurrency !== undefined || groupConcurrency !== undefined;
    if (hasSharedLimit || this.#parts.store.isSqlite) return false;

    const isLargeBatch = ended.length >= limits.parallelOutcomesMin;
    return isLargeBatch && ended.every(({ outcome }) => outcome.type === 'done');
  }

  #hold({ jobs, lastGroup }: JobClaimResult, owner: string): JobAttempt[] {
    const { scope, lease, metrics } = this.#parts;
    this.#lastGroup = lastGroup ?? this.#lastGroup;
    if (!lease.isHeldBy(owner)) return [];

    metrics.started(this.plan.name, jobs);
    return jobs.map((job) => {
      const earlier = this.held.get(job.id);
      if (earlier !== undefined) {
        earlier.revoke('The database has lost the claim of this attempt.');
        this.forget(earlier);
      }

      const attempt = new JobAttempt(job, this.plan, owner, scope);
      this.held.set(job.id, attempt);
      return attempt;
    });
  }

  /** Stores the outcomes. Returns the successes, and the failures of jobs that this instance still owned. */
  async #record(query: RunSql, ended: readonly EndedAttempt[]): Promise<EndedAttempt[]> {
    const { store } = this.#parts;
    // All outcomes have one owner, because a lost lease makes the queue forget its attempts.
    const owner = ended[0]?.attempt.owner ?? '';
    const idOf = ({ attempt }: EndedAttempt): string => attempt.job.id;
    const { name } = this.plan;

    const done = ended.filter(({ outcome }) => outcome.type === 'done');
    const doneJobs = ended.flatMap(({ attempt, outcome }) =>
      outcome.type === 'done' ? { id: attempt.job.id, name, stored: outcome.stored } : [],
    );
    await removeJobs(store, query, doneJobs, { state: 'done', owner });

    const handedBack = ended.filter(({ outcome }) => outcome.type === 'handed back');
    await releaseJobs(store, query, { ids: handedBack.map(idOf), owner, isInterrupted: false });

    const failed: EndedAttempt[] = [];
    for (const each of ended) {
      if (each.outcome.type !== 'failed') continue;
      const wasStillOwned = await failJob(store, query, { ...each.outcome, id: idOf(each), name, owner });
      if (wasStillOwned) failed.push(each);
    }

    const failedJobs = failed.map(({ attempt }) => attempt.job);
    await restoreDeduplicationKeys(store, query, failedJobs);
    return [...done, ...failed];
  }

  #report({ attempt: { job }, outcome }: EndedAttempt): void {
    const { scope, metrics } = this.#parts;
    const { name } = this.plan;
    metrics.ended(name, outcome.type === 'failed' ? 'failed' : 'succeeded');
    if (outcome.type !== 'failed') return;

    const { dueMs, error } = outcome;
    const fields = { job: name, job_id: job.id, attempts: job.attempts + 1, error };
    if (dueMs === undefined) {
      scope.log.error({ status: 'dead letter', ...fields });
      return;
    }

    scope.log.warn({ status: 'job failed', ...fields });
    this.dueMs = Math.min(this.dueMs, dueMs);
  }
}
