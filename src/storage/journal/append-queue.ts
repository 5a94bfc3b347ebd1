import type { Clock } from '../../foundation/host/index.ts';
import type { Journal } from './journal.ts';

/** @internal */
export type Refusing = 'full' | 'busy' | undefined;

/** @internal */
export interface AppendsOptions {
  readonly clock: Clock;
  /** Undefined without persistence, in which case appends count as durable without being written. */
  readonly journal: Journal | undefined;
  /** Called with the number of appends that have become durable since the previous call. */
  readonly onDurable: (appends: number) => void;
  readonly onRefusing: (refusing: Refusing) => void;
}

/**
 * Connects a protocol's state machine (its core) to the journal. The core relies on its appends, so records
 * that the journal refuses for lack of capacity wait here, in order, and the core is signalled to accept no
 * more work. Records that become durable together are reported together.
 */
export class AppendQueue {
  readonly #options: AppendsOptions;
  #refused: Uint8Array[] = [];
  #refusing: Refusing;
  #durable = 0;
  #isRetryDue = false;

  constructor(options: AppendsOptions) {
    this.#options = options;
  }

  append(bytes: Uint8Array): void {
    if (this.#refused.length > 0 || !this.#tryAppend(bytes)) {
      this.#refused.push(bytes);
      this.#notify();
    }
  }

  /** Retries after the current event, which signalled that the journal may have capacity again. */
  retrySoon(): void {
    if (this.#refused.length === 0 || this.#isRetryDue) return;
    this.#isRetryDue = true;
    this.#options.clock.setTimer(0, () => {
      this.#isRetryDue = false;
      this.#retry();
    });
  }

  /** Signals the core at once that the journal accepts nothing more, before it has refused an append. */
  refuseAll(): void {
    this.#refusing = 'full';
    this.#options.clock.setTimer(0, () => this.#options.onRefusing(this.#refusing));
  }

  #retry(): void {
    let given = 0;
    while (given < this.#refused.length && this.#tryAppend(this.#refused[given] as Uint8Array)) given++;
    this.#refused.splice(0, given);
    this.#notify();
  }

  #tryAppend(bytes: Uint8Array): boolean {
    const { journal } = this.#options;
    if (journal !== undefined) return journal.append(bytes, this.#onDurable);
    this.#onDurable();
    return true;
  }

  readonly #onDurable = (): void => {
    if (this.#durable++ > 0) return;
    this.#options.clock.setTimer(0, () => {
      const appends = this.#durable;
      this.#durable = 0;
      this.#options.onDurable(appends);
    });
  };

  #notify(): void {
    const refusing = this.#refused.length === 0 ? undefined : this.#options.journal?.refusing;
    // A stopped journal accepts no more records, and the protocol's state machine has stopped too, so it is
    // not notified.
    const reason = refusing === 'stopped' ? undefined : refusing;
    if (reason === this.#refusing) return;
    this.#refusing = reason;
    this.#options.clock.setTimer(0, () => this.#options.onRefusing(this.#refusing));
  }
}
