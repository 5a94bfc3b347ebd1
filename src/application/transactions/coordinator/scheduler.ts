import { AssertionFailure } from '../../../foundation/std/index.ts';
import { CallContext, runInContext } from '../../../network/calls/index.ts';
import {
  BackgroundPoller,
  drainWorkOnServiceDrain,
  settlesWithin,
  stoppingError,
} from '../../background/index.ts';
import { rootSagaIdOf } from '../children/rows.ts';
import { SagaTreeWriter } from '../children/tree-writer.ts';
import { type TransactionRecord, transactionStateOf } from '../core/record.ts';
import { currentSagaStep } from '../core/saga.ts';
import type { TransactionDefinition } from '../define.ts';
import { limits } from '../limits.ts';
import { recoveryPollOptions } from '../timing.ts';
import { SagaListBackfill } from './backfill.ts';
import { logTransactionChange } from './messages.ts';
import { claimTransaction, earlierInputsOf } from './plan.ts';
import { TransactionLeaseLostError, TransactionRun, type TransactionRunDependencies } from './run.ts';

export interface TransactionSchedulerOptions extends Pick<TransactionRunDependencies, 'context' | 'log'> {
  readonly definitions: ReadonlyMap<string, TransactionDefinition>;
  readonly retentionMs: number;
  readonly onStuckCount: ((count: number) => void) | undefined;
  stored(record: TransactionRecord): void;
  /** Whether a caller in this instance is waiting for the transaction. */
  isAwaited(id: string): boolean;
}

interface ActiveRun {
  readonly run: TransactionRun;
  readonly ended: Promise<void>;
  /** The newest version that this coordinator has stored. */
  version: number;
}

const isDue = ({ dueMs }: TransactionRecord, nowMs: number): boolean => dueMs !== null && dueMs <= nowMs;

const hasMissedRenewals: typeof isDue = (record, nowMs) =>
  isDue(record, nowMs + limits.leaseMs - limits.awaitedLeaseMs);

/** Always false for a two-phase commit, because taking one over aborts it. */
const isOwnerSilent: typeof isDue = (record, nowMs) =>
  record.kind === 'saga' && record.isLeased && hasMissedRenewals(record, nowMs);

/** Claims the transactions that are due, runs them, and removes old ones. */
export class TransactionScheduler {
  readonly #options: TransactionSchedulerOptions;
  readonly #parts: TransactionRunDependencies;
  readonly #runs = new Map<string, ActiveRun>();
  readonly #poller: BackgroundPoller;
  readonly #maintenance: BackgroundPoller;
  readonly #countFinished: (name: string, outcome: string) => void;
  #stuckCount = 0;
  readonly #drain: () => Promise<void>;
  /** While it is draining, the coordinator begins steps only for the callers that are still waiting. */
  #state: 'open' | 'draining' | 'closed' = 'open';

  constructor(options: TransactionSchedulerOptions) {
    const { context, log, retentionMs } = options;
    this.#options = options;
    this.#parts = {
      ...options,
      stored: (record, before, thrown) => this.#stored(record, before, thrown),
      trees: new SagaTreeWriter({
        context,
        log,
        claimAll: (drafts, nowMs) => this.#claimAll(drafts, nowMs),
        stored: (record, before, thrown) => this.#stored(record, before, thrown),
        run: (record) => this.run(record),
      }),
      isStopped: () => this.#state === 'closed',
      handsBack: (record) => this.#state !== 'open' && !options.isAwaited(rootSagaIdOf(record)),
    };
    // There is nothing to release here, because each running transaction releases its own lease when its step
    // ends.
    this.#drain = drainWorkOnServiceDrain(context, {
      finish: () => this.#finish(),
      release: async () => {},
    });

    this.#poller = new BackgroundPoller(
      context,
      recoveryPollOptions(limits.pollMs, limits.idlePollMs),
      (intervalMs) => this.#poll(intervalMs),
    );
    const backfill = new SagaListBackfill(context, log, options.definitions);
    this.#maintenance = new BackgroundPoller(
      context,
      recoveryPollOptions(limits.maintenanceMs, limits.idleMaintenanceMs),
      async () => {
        this.#stuckCount = await log.countStuck();
        options.onStuckCount?.(this.#stuckCount);
        if (this.#stuckCount > 0) this.#maintenance.noteWork();
        if (await log.removeFinished(context.host.clock.wallMs() - retentionMs)) {
          this.#maintenance.within(limits.pollMs);
        }
        await this.#backfill(backfill);
      },
    );

    const { meter } = context;
    const finished = meter.counter(
      {
        name: 'holdfast.transactions.finished',
        unit: '{transaction}',
        description: 'Finished transactions.',
      },
      ['name', 'outcome'],
    );
    this.#countFinished = (name, outcome) => finished.of(name, outcome).add(1);

    const gauge = (name: string, description: string, read: () => number): void =>
      meter.gauge({ name, unit: '{transaction}', description }, [], (report) => report(read()));
    gauge('holdfast.transactions.stuck', 'Stuck transactions in the log.', () => this.#stuckCount);
    gauge(
      'holdfast.transactions.active',
      'Transactions executing in this instance.',
      () => this.#runs.size,
    );
  }

  get capacity(): number {
    return this.#state === 'open' ? limits.runsMax - this.#runs.size : 0;
  }

  resume(): void {
    this.#poller.within(0);
    this.#maintenance.within(0);
  }

  pollWithin(delayMs: number): void {
    this.#noteWork();
    this.#poller.within(delayMs);
  }

  /** Continues a transaction whose lease this coordinator has just stored. */
  run(record: TransactionRecord): void {
    const { context, definitions } = this.#options;
    const { id, name, traceparent } = record;
    const definition = definitions.get(name);
    const run = new TransactionRun(this.#parts, definition, record);

    // The run keeps the trace of the request that started it, but not the request's deadline.
    const callContext = new CallContext({ random: context.host.random, traceparent });
    callContext.earlierInputs = earlierInputsOf(definition, record);

    const ended = runInContext(callContext, () =>
      run.execute().catch((error: unknown) => {
        run.abort(error);
        if (error instanceof AssertionFailure) throw error;
        if (error instanceof TransactionLeaseLostError || this.#state === 'closed') return;
        context.log.warn({ status: 'transaction interrupted', transaction: id, error });
      }),
    ).finally(() => this.#runs.get(id)?.ended === ended && this.#runs.delete(id));
    this.#runs.set(id, { run, ended, version: record.version });
  }

  /** Whether this coordinator is executing this version, under a lease that nobody else may take over yet. */
  owns(record: TransactionRecord): boolean {
    const nowMs = this.#options.context.host.clock.wallMs();
    const isCurrent = this.#runs.get(record.id)?.version === record.version;
    return isCurrent && record.isLeased && !hasMissedRenewals(record, nowMs);
  }

  /**
   * Takes over a transaction for a waiting caller, which is usually retrying because the owner has failed.
   */
  async hasten(record: TransactionRecord): Promise<void> {
    const hasRoom = this.#state !== 'closed' && this.#runs.size < limits.runsMax;
    if (!hasRoom || this.#runs.has(record.id)) return;

    // A draining coordinator no longer polls.
    const mayClaim = this.#state === 'draining' && !record.isLeased ? isDue : isOwnerSilent;
    if (mayClaim(record, this.#options.context.host.clock.wallMs())) await this.#claim(record, mayClaim);
  }

  async close(): Promise<void> {
    await this.#drain();
    await settlesWithin(this.#options.context.host.clock, this.#finish(), limits.closeMs);
    this.#state = 'closed';
    for (const { run } of this.#runs.values()) run.abort(stoppingError());
  }

  async #finish(): Promise<void> {
    if (this.#state === 'open') this.#state = 'draining';
    this.#poller.close();
    this.#maintenance.close();

    while (this.#runs.size > 0) await Promise.all(Array.from(this.#runs.values(), ({ ended }) => ended));
  }

  /** Works for half of the time at most, so that a large log does not keep the database busy. */
  async #backfill(backfill: SagaListBackfill): Promise<void> {
    const { clock } = this.#options.context.host;
    const startMs = clock.nowMs();
    if (await backfill.advance()) this.#maintenance.within(clock.nowMs() - startMs);
  }

  #noteWork(): void {
    this.#poller.noteWork();
    this.#maintenance.noteWork();
  }

  /** Reads ahead as far as the next poll, so that a timer or a lease is acted on when it is due. */
  async #poll(intervalMs: number): Promise<void> {
    const { context, log } = this.#options;
    const count = Math.min(this.capacity, limits.batchLengthMax);
    if (count <= 0) return;

    const records = await log.due(context.host.clock.wallMs() + intervalMs, count);
    if (records.length > 0) this.#noteWork();

    const nowMs = context.host.clock.wallMs();
    const due = records.filter(({ id, dueMs }) => (dueMs as number) <= nowMs && !this.#runs.has(id));
    const next = records.find(({ dueMs }) => (dueMs as number) > nowMs);
    const mayHaveMoreDue = records.length === count && due.length > 0;

    if (next !== undefined) this.#poller.within((next.dueMs as number) - nowMs);
    else if (mayHaveMoreDue) this.#poller.within(0);

    await Promise.all(due.map((record) => this.#claim(record, isDue)));
  }

  async #claim(known: TransactionRecord, mayClaim: typeof isDue): Promise<void> {
    const { context, definitions } = this.#options;
    const isInLocalStep = known.isLeased && currentSagaStep(known)?.kind === 'local';
    if (isInLocalStep && (await this.#options.log.isHeld(known.id))) return;

    try {
      const record = await this.#options.log.change(known, (draft, nowMs) => {
        if (!mayClaim(draft, nowMs)) throw new TransactionLeaseLostError();
        claimTransaction(draft, nowMs, { context, definition: definitions.get(draft.name) });
      });
      this.#stored(record, known);
      if (record.isLeased) this.run(record);
    } catch (error) {
      if (!(error instanceof TransactionLeaseLostError)) throw error;
    }
  }

  #claimAll(drafts: readonly TransactionRecord[], nowMs: number): readonly TransactionRecord[] {
    const { context, definitions, isAwaited } = this.#options;
    const claimed = drafts
      .filter((draft) => this.#state === 'open' || isAwaited(rootSagaIdOf(draft)))
      .slice(0, Math.max(0, limits.runsMax - this.#runs.size));

    for (const draft of claimed)
      claimTransaction(draft, nowMs, { context, definition: definitions.get(draft.name) });
    return claimed;
  }

  #stored(record: TransactionRecord, before: TransactionRecord, thrown?: unknown): void {
    const { context, stored } = this.#options;
    const { name, dueMs, isLeased, finishedMs } = record;
    const run = this.#runs.get(record.id);
    if (run !== undefined) run.version = record.version;
    this.#noteWork();

    if (finishedMs !== undefined && record.parent === undefined)
      this.#countFinished(name, transactionStateOf(record));
    else if (!isLeased && dueMs !== null) this.#poller.within(dueMs - record.updatedMs);
    logTransactionChange(context.log, record, before, thrown);
    stored(record);
  }
}
