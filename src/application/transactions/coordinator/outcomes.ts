import type { Clock } from '../../../foundation/host/index.ts';
import type { TransactionRecord } from '../core/record.ts';
import { mayAbortedSagaStillCommit } from '../core/saga.ts';
import { TransactionError } from '../errors.ts';
import { limits } from '../limits.ts';
import { transactionWaitDeadlineMs } from '../timing.ts';

export interface WaitOptions<Results> {
  /** Resolves as soon as this step of a saga is done. The saga continues. */
  readonly until?: (keyof Results & string) | undefined;
  /** By default until shortly before the request's deadline, or 30 s if it has none. */
  readonly timeoutMs?: number | undefined;
}

export interface TransactionRecordSource {
  read(id: string): Promise<TransactionRecord>;
  /** Whether this instance is executing this version, under a lease that nobody else may take over yet. */
  isOwnedHere(record: TransactionRecord): boolean;
}

/** Lets callers wait for transactions, whichever coordinator executes them. */
export class TransactionOutcomeWaiters {
  readonly #clock: Clock;
  readonly #source: TransactionRecordSource;
  readonly #listeners = new Map<string, Set<(record: TransactionRecord) => void>>();

  constructor(clock: Clock, source: TransactionRecordSource) {
    this.#clock = clock;
    this.#source = source;
  }

  isAwaited(id: string): boolean {
    return this.#listeners.has(id);
  }

  stored(record: TransactionRecord): void {
    for (const listener of this.#listeners.get(record.id) ?? []) listener(record);
  }

  /** Resolves with the transaction's record once it has committed or has completed the step `until`. */
  async wait(
    known: TransactionRecord,
    options: WaitOptions<Record<string, unknown>>,
  ): Promise<TransactionRecord> {
    const { until, timeoutMs } = options;
    const clock = this.#clock;
    const endMs = Math.min(
      transactionWaitDeadlineMs(clock, timeoutMs ?? limits.outcomeWaitMs),
      clock.nowMs() + (timeoutMs ?? Number.POSITIVE_INFINITY),
    );

    const isReached = ({ steps }: TransactionRecord): boolean =>
      steps.some(({ name, state }) => name === until && (state === 'done' || state === 'skipped'));
    const isReady = (record: TransactionRecord): boolean => {
      if (record.finishedMs !== undefined) return true;
      if (record.kind === 'saga') return record.decision === undefined && isReached(record);
      // A commit is reported to the caller only after one attempt to notify the participants, so that their
      // locks are usually released by then.
      return record.decision === 'abort' || (record.decision === 'commit' && !record.isLeased);
    };

    const record = isReady(known) ? known : await this.#watch(known, isReady, endMs);
    if (record.cause !== undefined && !mayAbortedSagaStillCommit(record))
      throw new TransactionError(record.id, record.cause);

    const isFarEnough = record.decision === undefined && isReached(record);
    if (record.decision === 'commit' || isFarEnough) return record;

    const message = `The outcome of the transaction ${record.id} is not known yet.`;
    throw new TransactionError(record.id, { code: 'deadline_exceeded', message });
  }

  /**
   * Resolves with the first version of the record that satisfies the wait, or with the newest version at
   * `endMs`.
   */
  #watch(
    known: TransactionRecord,
    isReady: (record: TransactionRecord) => boolean,
    endMs: number,
  ): Promise<TransactionRecord> {
    const { id } = known;
    const clock = this.#clock;

    const listeners = this.#listeners.get(id) ?? new Set();
    this.#listeners.set(id, listeners);

    return new Promise((resolve) => {
      let newest = known;
      let isReading = false;

      const end = (): void => {
        timer.cancel();
        if (listeners.delete(consider) && listeners.size === 0) this.#listeners.delete(id);
        resolve(newest);
      };

      const consider = (record: TransactionRecord): void => {
        if (record.version > newest.version) newest = record;
        if (isReady(newest)) end();
      };

      const poll = async (): Promise<void> => {
        if (clock.nowMs() >= endMs) return end();
        timer = later();

        // The owner reports the outcome itself, and needless reads would make an overload worse.
        if (isReading || this.#source.isOwnedHere(newest)) return;

        isReading = true;
        // While the log cannot be read the outcome is unknown, which is reported at the deadline.
        await this.#source.read(id).then(consider, () => {});
        isReading = false;
      };

      const later = () => clock.setTimer(Math.min(limits.outcomePollMs, endMs - clock.nowMs()), poll);
      let timer = later();
      listeners.add(consider);
    });
  }
}
