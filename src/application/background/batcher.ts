import type { Clock } from '../../foundation/host/index.ts';

const batchLengthMax = 128;

/** A write that takes longer than this indicates that the database or the process is busy. */
const quickWriteMs = 2;
const gatherMsMax = 15;
/** A batch with this many rows is written at once, without waiting for more. */
const gatheredLength = 8;

interface Entry<Row> {
  readonly row: Row;
  readonly resolve: (wasWritten: boolean) => void;
  readonly reject: (error: unknown) => void;
}

/** Group commit: the rows that arrive while one statement is in flight go into the next one together. */
export class RowBatcher<Row extends { readonly id: string }> {
  readonly #clock: Clock;
  readonly #write: (rows: readonly Row[]) => Promise<ReadonlySet<string>>;
  readonly #queue: Entry<Row>[] = [];
  #isBusy = false;

  /** `write` returns the ids of the rows that it has written. */
  constructor(clock: Clock, write: (rows: readonly Row[]) => Promise<ReadonlySet<string>>) {
    this.#clock = clock;
    this.#write = write;
  }

  add(row: Row): Promise<boolean> {
    return new Promise((resolve, reject) => {
      this.#queue.push({ row, resolve, reject });
      this.#schedule();
    });
  }

  /**
   * Returns how long to wait for more rows, because a commit costs far more than a row. If a few rows were
   * queued during a slow write, they wait about as long again so that the batch can grow. A lone caller's row
   * is never delayed.
   */
  #gatherMs(writeMs: number): number {
    if (this.#queue.length >= gatheredLength) return 0;
    return Math.min(Math.max(0, writeMs - quickWriteMs), gatherMsMax);
  }

  /** Flushing from a timer keeps the statement from inheriting the deadline of the first row's request. */
  #schedule(delayMs = 0): void {
    if (this.#isBusy || this.#queue.length === 0) return;
    this.#isBusy = true;
    this.#clock.setTimer(delayMs, () => void this.#flush());
  }

  async #flush(): Promise<void> {
    const startMs = this.#clock.nowMs();
    const batch = this.#queue.splice(0, batchLengthMax);

    // Of two writes to one row, only the first is sent. The second resolves to false, as after a conflict.
    const first = new Map<string, Row>();
    for (const { row } of batch) {
      if (!first.has(row.id)) first.set(row.id, row);
    }

    try {
      // All instances write rows in the order of their ids, which avoids deadlocks.
      const rows = [...first.values()].sort((a, b) => (a.id < b.id ? -1 : 1));
      const written = await this.#write(rows);

      for (const { row, resolve } of batch) {
        const wasSent = first.get(row.id) === row;
        resolve(wasSent && written.has(row.id));
      }
    } catch (error) {
      for (const { reject } of batch) reject(error);
    }

    this.#isBusy = false;
    this.#schedule(this.#gatherMs(this.#clock.nowMs() - startMs));
  }
}
