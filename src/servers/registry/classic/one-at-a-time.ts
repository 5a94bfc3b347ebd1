/**
 * Runs asynchronous tasks one at a time, in order. The queue is bounded: when it is full, `run` does nothing
 * and returns undefined.
 */
export class SerialTaskQueue {
  readonly #waitingMax: number;
  #waiting = 0;
  #last: Promise<unknown> = Promise.resolve();

  constructor(waitingMax: number) {
    this.#waitingMax = waitingMax;
  }

  run<T>(work: () => Promise<T>): Promise<T> | undefined {
    if (this.#waiting >= this.#waitingMax) return undefined;
    this.#waiting += 1;
    const mine = this.#last.then(() => {
      this.#waiting -= 1;
      return work();
    });
    // The next task runs even if this one fails. This task's caller receives the error.
    this.#last = mine.catch(() => {});
    return mine;
  }

  /** Resolves when all queued tasks have finished. */
  async idle(): Promise<void> {
    await this.#last;
  }
}
