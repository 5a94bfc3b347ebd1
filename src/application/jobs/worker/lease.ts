/**
 * Each instance has one row, which is the lease on all the jobs that it runs, so a heartbeat costs the same
 * for any number of jobs. No clocks are compared. The holder stops its jobs `leaseMs` after it sent its last
 * successful heartbeat, and other instances take over only after they have seen the row unchanged for longer
 * than that.
 */
import type { Timer } from '../../../foundation/host/index.ts';
import { BackgroundPoller } from '../../background/index.ts';
import type { ServiceContext } from '../../service/index.ts';
import { limits } from '../limits.ts';
import type { JobStore } from '../store.ts';
import { releaseJobs } from './outcomes.ts';

const ownRow = 'service = :service AND member = :member';

export class JobWorkerLease {
  /** The name of the lease holder. A name is never used again once its lease is lost. */
  member: string | undefined;
  readonly #store: JobStore;
  readonly #context: ServiceContext;
  readonly #onLoss: () => void;
  #heartbeat: BackgroundPoller | undefined;
  #expiry: Timer | undefined;
  #endMs = 0;

  constructor(store: JobStore, context: ServiceContext, onLoss: () => void) {
    this.#store = store;
    this.#context = context;
    this.#onLoss = onLoss;
  }

  /** Whether the lease is still valid. After a process pause, this notices expiry before the timer fires. */
  isHeldBy(member: string): boolean {
    return member === this.member && this.#context.host.clock.nowMs() < this.#endMs;
  }

  async acquire(): Promise<string> {
    if (this.member !== undefined && this.isHeldBy(this.member)) return this.member;
    this.#lose();

    const { clock, random } = this.#context.host;
    const member = Buffer.from(random.bytes(8)).toString('hex');
    const sentMs = clock.nowMs();
    await this.#store.leaseQuery('INSERT INTO holdfast_job_members VALUES (:service, :member, 0)', {
      member,
    });
    this.member = member;
    this.#extend(sentMs);

    const every = { intervalMs: limits.heartbeatMs, status: 'lease of jobs not renewed' };
    this.#heartbeat = new BackgroundPoller(this.#context, every, () => this.#renew(member));
    this.#heartbeat.within(limits.heartbeatMs);
    return member;
  }

  async giveUp(): Promise<void> {
    const { member } = this;
    if (member === undefined) return;
    this.#lose();

    // A failure is ignored, because another instance then removes the row.
    await this.#store
      .leaseQuery(`DELETE FROM holdfast_job_members WHERE ${ownRow}`, { member })
      .catch(() => {});
  }

  async #renew(member: string): Promise<void> {
    const sentMs = this.#context.host.clock.nowMs();
    const text = `UPDATE holdfast_job_members SET beat = beat + 1 WHERE ${ownRow} RETURNING 1`;
    const { length } = await this.#store.leaseQuery(text, { member });

    if (member !== this.member) return;
    if (length > 0) this.#extend(sentMs);
    else this.#lose();
  }

  #extend(sentMs: number): void {
    const { clock } = this.#context.host;
    this.#endMs = sentMs + limits.leaseMs;
    this.#expiry?.cancel();
    this.#expiry = clock.setTimer(this.#endMs - clock.nowMs(), () => this.#lose());
  }

  #lose(): void {
    this.member = undefined;
    this.#expiry?.cancel();
    this.#heartbeat?.close();
    this.#onLoss();
  }
}

/** Takes over the jobs of worker instances whose heartbeat has stopped. */
export class ExpiredJobLeaseReclaimer {
  readonly #store: JobStore;
  readonly #context: ServiceContext;
  /** Each member's latest heartbeat count, and when this instance first saw that count. */
  #seen = new Map<string, { readonly beat: number | undefined; readonly sinceMs: number }>();
  #excusedUntilMs = Number.NEGATIVE_INFINITY;

  constructor(store: JobStore, context: ServiceContext) {
    this.#store = store;
    this.#context = context;
  }

  /**
   * Records a database outage. If a worker instance's heartbeat stops during the outage, that instance's jobs
   * are not counted as interrupted.
   */
  excuse(): void {
    this.#excusedUntilMs = this.#context.host.clock.nowMs() + limits.outageMs;
  }

  /**
   * Takes over from the members whose heartbeat has stopped, and returns whether there were any. `beats` has
   * the heartbeat count of every member, and `undefined` for an owner of jobs that has no member row.
   */
  async observe(beats: ReadonlyMap<string, number | undefined>): Promise<boolean> {
    const nowMs = this.#context.host.clock.nowMs();
    const before = this.#seen;
    this.#seen = new Map();
    for (const [member, beat] of beats) {
      const last = before.get(member);
      const isUnchanged = last !== undefined && last.beat === beat;
      this.#seen.set(member, isUnchanged ? last : { beat, sinceMs: nowMs });
    }

    const silent = [...this.#seen].filter(
      ([, { beat, sinceMs }]) => beat === undefined || nowMs - sinceMs >= limits.takeoverMs,
    );
    for (const [member, { beat = -1, sinceMs }] of silent) {
      const isInterrupted = sinceMs > this.#excusedUntilMs;
      await this.#takeFrom(member, beat, isInterrupted);
    }
    return silent.length > 0;
  }

  async #takeFrom(member: string, beat: number, isInterrupted: boolean): Promise<void> {
    const store = this.#store;
    const jobs = await store.transaction(async (query) => {
      await query(`DELETE FROM holdfast_job_members WHERE ${ownRow} AND beat = :beat`, { member, beat });
      const rows = await query<{ id: string }>(
        `SELECT id FROM holdfast_jobs WHERE service = :service AND state = 'running' AND owner = :member
          AND NOT EXISTS (SELECT 1 FROM holdfast_job_members WHERE ${ownRow}) ${store.skipLocked}`,
        { member },
      );
      const ids = rows.map(({ id }) => id);
      return releaseJobs(store, query, { ids, owner: member, isInterrupted });
    });

    const { log } = this.#context;
    if (jobs.length > 0) log.warn({ status: 'jobs taken over from a silent instance', count: jobs.length });
    for (const { id, name, state, error } of jobs)
      if (state === 'dead') log.error({ status: 'dead letter', job: name, job_id: id, error });
  }
}
