import type { Clock, Random, Timer } from '../../host/index.ts';
import { doublingMs, must } from '../../std/index.ts';
import { limits } from '../limits.ts';

/** The result of sending a batch. `later`: it may be retried. `refused`: it must not be resent unchanged. */
export type BatchSendResult =
  | { readonly outcome: 'taken' }
  | { readonly outcome: 'later'; readonly afterMs?: number | undefined }
  | { readonly outcome: 'refused' };

export interface BatchProcessorOptions<Item> {
  readonly clock: Clock;
  readonly random: Random;
  readonly textOf: (record: Item) => string;
  /**
   * Sends a batch. Each row is a comma-separated list of serialised records. A batch that may have been
   * accepted is resent unchanged, with the same key.
   */
  readonly send: (rows: readonly string[], key: string) => Promise<BatchSendResult>;
}

/** Records that were serialised together. */
interface Row {
  readonly records: string;
  readonly count: number;
}

/** The serialised records of one export request. */
interface Batch {
  readonly key: string;
  readonly rows: readonly Row[];
}

/**
 * Exports records in batches, one request at a time. Adding a record never blocks or fails; dropped and
 * refused records are counted. Records are serialised a row at a time, which is much faster, and one string
 * costs the garbage collector almost nothing however long it waits.
 */
export class BatchProcessor<Item> {
  taken = 0;
  /** The number of dropped records. The oldest are dropped first, because recent ones are worth more. */
  dropped = 0;
  refused = 0;
  readonly #options: BatchProcessorOptions<Item>;
  #fresh: Item[] = [];
  #waiting: Row[] = [];
  #chars = 0;
  #retryBatch: Batch | undefined;
  readonly #session: string;
  #batches = 0;
  #timer: Timer | undefined;
  #sending: Promise<void> | undefined;
  #failures = 0;
  #isClosed = false;

  constructor(options: BatchProcessorOptions<Item>) {
    this.#options = options;
    this.#session = Buffer.from(options.random.bytes(8)).toString('hex');
  }

  add(record: Item): void {
    if (this.#isClosed) return;
    const isFull = this.#fresh.push(record) >= limits.recordsInRowMax;
    if (isFull) this.#write();
    if (this.#sending !== undefined) return;
    if (this.#timer === undefined) this.#wait(limits.exportDelayMs);
    else if (isFull && this.#chars >= limits.requestChars && this.#failures === 0) this.#wait(0);
  }

  /** Flushes and stops, at the latest when `late` resolves. Records that remain by then are lost. */
  async close(late: Promise<unknown>): Promise<void> {
    this.#isClosed = true;
    this.#timer?.cancel();
    if (this.#fresh.length > 0) this.#write();
    await Promise.race([this.#sendAll(), late]);
    while (this.#waiting.length > 0) this.#drop();
    this.dropped += countOf(this.#retryBatch?.rows ?? []);
  }

  async #sendAll(): Promise<void> {
    await this.#sending;
    // An endpoint that is currently failing is not waited for.
    while (this.#waiting.length > 0 && this.#failures === 0) await this.#send();
  }

  #write(): void {
    const { rowsWaitingMax, recordsWaitingCharsMax } = limits;
    if (this.#waiting.length >= rowsWaitingMax || this.#chars > recordsWaitingCharsMax) this.#drop();
    const records = this.#fresh.map(this.#options.textOf).join();
    this.#waiting.push({ records, count: this.#fresh.length });
    this.#chars += records.length;
    this.#fresh = [];
  }

  #drop(): void {
    this.dropped += this.#take().count;
  }

  #take(): Row {
    const row = must(this.#waiting.shift(), 'a row that waits');
    this.#chars -= row.records.length;
    return row;
  }

  /**
   * Combines several groups of serialised records into one batch, because a request costs as much as
   * serialising hundreds of records.
   */
  #nextBatch(): Batch {
    const rows: Row[] = [];
    let chars = 0;
    while (this.#waiting.length > 0 && chars < limits.requestChars) {
      const row = this.#take();
      rows.push(row);
      chars += row.records.length;
    }
    return { key: `${this.#session}-${this.#batches++}`, rows };
  }

  #wait(delayMs: number): void {
    this.#timer?.cancel();
    this.#timer = this.#options.clock.setTimer(delayMs, () => {
      this.#timer = undefined;
      this.#sending = this.#send().finally(() => {
        this.#sending = undefined;
      });
    });
  }

  async #send(): Promise<void> {
    if (this.#fresh.length > 0) this.#write();
    const batch = this.#retryBatch ?? this.#nextBatch();
    const texts = batch.rows.map(({ records }) => records);
    // A rejection is caught, because no telemetry error may crash the service.
    const sent = await this.#options
      .send(texts, batch.key)
      .catch((): BatchSendResult => ({ outcome: 'refused' }));
    this.#retryBatch = sent.outcome === 'later' ? batch : undefined;
    if (sent.outcome === 'later') {
      this.#failures += 1;
      if (!this.#isClosed) this.#wait(Math.max(sent.afterMs ?? 0, this.#backoffMs()));
      return;
    }
    this.#failures = 0;
    this[sent.outcome] += countOf(batch.rows);
    if (this.#isClosed || this.#waiting.length + this.#fresh.length === 0) return;
    this.#wait(this.#chars >= limits.requestChars ? 0 : limits.exportDelayMs);
  }

  /** Full jitter keeps a whole fleet from retrying at once when its collector is back. */
  #backoffMs(): number {
    const ceilingMs = doublingMs(limits.exportDelayMs, this.#failures, limits.exportBackoffMaxMs);
    return limits.exportDelayMs + this.#options.random.fraction() * ceilingMs;
  }
}

const countOf = (rows: readonly Row[]): number => rows.reduce((sum, { count }) => sum + count, 0);
