import type { ServiceContext } from '../../service/index.ts';
import { limits } from '../limits.ts';
import type { JobMetrics } from '../metrics.ts';
import type { QueuePlan } from '../options.ts';
import type { Query, Store } from '../store.ts';
import { Attempt } from './attempt.ts';
import { type Claim, claim, promote } from './claim.ts';
import type { Lease } from './lease.ts';
import { complete, fail, type Outcome, regainKeys, release } from './outcomes.ts';

export interface QueueParts {
  readonly store: Store;
  /** The service's context, which handlers get. */
  readonly scope: ServiceContext;
  readonly lease: Lease;
  readonly metrics: JobMetrics;
}

type Outcomes = readonly (readonly [Attempt, Outcome])[];

/** What one instance knows of a queue. A round records outcomes and claims jobs in one transaction. */
export class Queue {
  readonly plan: QueuePlan;
  /** By id: the attempts whose jobs this instance owns, until their outcome is stored. */
  readonly held = new Map<string, Attempt>();
  /** The next three fields are hints. The poll corrects any hint that was missed. */
  hasReady = false;
  hasSuspect = false;
  dueMs = Number.POSITIVE_INFINITY;
  readonly #parts: QueueParts;
  readonly #outcomes = new Map<Attempt, Outcome>();
  #lastGroup: string | undefined;

  constructor(plan: QueuePlan, parts: QueueParts) {
    this.plan = plan;
    this.#parts = parts;
  }

  /** Attempts that have not ended. */
  get busyCount(): number {
    return this.held.size - this.#outcomes.size;
  }

  get runsSuspect(): boolean {
    return [...this.held.values()].some(({ job }) => job.interruptions >= limits.suspectAfter);
  }

  end(attempt: Attempt, outcome: Outcome): void {
    if (this.held.get(attempt.job.id) === attempt && !this.#outcomes.has(attempt))
      this.#outcomes.set(attempt, outcome);
  }

  forget(attempt: Attempt): void {
    if (this.held.get(attempt.job.id) === attempt) this.held.delete(attempt.job.id);
    this.#outcomes.delete(attempt);
    this.hasReady = true;
  }

  /**
   * Claims up to `count` jobs, and returns their attempts. After an error, the next round stores the
   * outcomes.
   */
  async round(count: number, allowsSuspect: boolean): Promise<Attempt[]> {
    const { store, scope, lease } = this.#parts;
    const { plan } = this;
    const wallMs = (): number => Math.floor(scope.host.clock.wallMs());
    const outcomes = [...this.#outcomes];
    const takesSuspect = this.hasSuspect && allowsSuspect;
    const isDue = this.dueMs <= wallMs();
    const wants = count > 0 && (this.hasReady || isDue || takesSuspect || outcomes.length > 0);
    if (!wants && !isDue && outcomes.length === 0) return [];
    const owner = wants ? await lease.acquire() : undefined;
    // The hints are reset first, so that a commit during the round is not missed.
    if (wants) this.hasReady = false;
    if (isDue) this.dueMs = Number.POSITIVE_INFINITY;
    const [recorded, { nextMs, taken }] = await this.#recordAnd(outcomes, async (query) => {
      // Jobs are promoted even without free capacity, so that priorities and groups apply as soon as there is
      // some.
      const nextMs = isDue ? await promote(store, query, plan.name, wallMs()) : Infinity;
      if (owner === undefined) return { nextMs };
      const request = { plan, owner, count, takesSuspect, afterGroup: this.#lastGroup, wallMs };
      return { nextMs, taken: await claim(store, query, request) };
    });
    for (const [attempt, outcome] of recorded) this.#report(attempt, outcome);
    const { hasReady } = this;
    for (const [attempt] of outcomes) this.forget(attempt);
    this.hasReady = hasReady || (taken?.hasMore ?? true);
    this.dueMs = Math.min(this.dueMs, nextMs, taken?.retryAtMs ?? Infinity);
    if (owner === undefined || taken === undefined) return [];
    if (takesSuspect) this.hasSuspect = taken.jobs.some((job) => job.interruptions >= limits.suspectAfter);
    return this.#hold(taken, owner);
  }

  /**
   * Many successes get a transaction of their own, unless the claim has to see the capacity that they free.
   */
  async #recordAnd<T>(outcomes: Outcomes, work: (query: Query) => Promise<T>): Promise<[Outcomes, T]> {
    const { store } = this.#parts;
    const isParallel =
      !store.isSqlite &&
      (this.plan.concurrency ?? this.plan.groupConcurrency) === undefined &&
      outcomes.length >= limits.parallelOutcomesMin &&
      outcomes.every(([, { type }]) => type === 'done');
    const record = (query: Query) => this.#record(query, outcomes);
    if (!isParallel) return store.transaction(async (query) => [await record(query), await work(query)]);
    const both = [store.transaction(record), store.transaction(work)] as const;
    // Both must end before the next poll, which hands back any claim that is dropped here.
    await Promise.allSettled(both);
    return Promise.all(both);
  }

  #hold({ jobs, lastGroup }: Claim, owner: string): Attempt[] {
    const { scope, lease, metrics } = this.#parts;
    this.#lastGroup = lastGroup ?? this.#lastGroup;
    if (!lease.isHeldBy(owner)) return [];
    metrics.started(this.plan.name, jobs);
    return jobs.map((job) => {
      const attempt = new Attempt(job, this.plan, owner, scope);
      const earlier = this.held.get(job.id);
      earlier?.revoke('The database has lost the claim of this attempt.');
      if (earlier !== undefined) this.forget(earlier);
      this.held.set(job.id, attempt);
      return attempt;
    });
  }

  /** Returns the outcomes that are worth reporting. */
  async #record(query: Query, outcomes: Outcomes): Promise<Outcomes> {
    const { store } = this.#parts;
    // All outcomes have one owner, because a lost lease makes the queue forget its attempts.
    const owner = outcomes[0]?.[0].owner ?? '';
    const of = (type: Outcome['type']) => outcomes.filter(([, outcome]) => outcome.type === type);
    const idsOf = (type: Outcome['type']): string[] => of(type).map(([{ job }]) => job.id);
    await complete(store, query, owner, idsOf('done'));
    await release(store, query, { ids: idsOf('handed back'), owner, isInterrupted: false });
    const recorded = of('done');
    const failed: Attempt['job'][] = [];
    for (const [attempt, outcome] of outcomes) {
      if (outcome.type !== 'failed') continue;
      if (!(await fail(query, { ...outcome, id: attempt.job.id, owner: attempt.owner }))) continue;
      recorded.push([attempt, outcome]);
      failed.push(attempt.job);
    }
    await regainKeys(store, query, failed);
    return recorded;
  }

  #report({ job }: Attempt, outcome: Outcome): void {
    const { scope, metrics } = this.#parts;
    const { name } = this.plan;
    metrics.ended(name, outcome.type === 'failed' ? 'failed' : 'succeeded');
    if (outcome.type !== 'failed') return;
    const { dueMs, error } = outcome;
    const fields = { job: name, job_id: job.id, attempts: job.attempts + 1, error };
    if (dueMs === undefined) scope.log.error({ status: 'dead letter', ...fields });
    else scope.log.warn({ status: 'job failed', ...fields });
    this.dueMs = Math.min(this.dueMs, dueMs ?? Number.POSITIVE_INFINITY);
  }
}
