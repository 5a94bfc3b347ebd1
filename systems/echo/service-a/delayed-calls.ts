import { after, type Host } from 'holdfast/host';

/** What A notes in the message record, under the topic `delayed calls`. */
export interface DelayedCallCounts {
  readonly waiting: number;
  /** The calls that A has finished after their caller had left. */
  readonly late: number;
}

export const describeDelayedCalls = (
  before: DelayedCallCounts,
  now: DelayedCallCounts,
): string | undefined =>
  now.late > before.late ? 'still finishes a call, although its caller has given up' : undefined;

/** Delays calls, and counts them for the front page's experiment. */
export class DelayedCalls {
  #waiting = 0;
  #late = 0;

  get counts(): DelayedCallCounts {
    return { waiting: this.#waiting, late: this.#late };
  }

  /** Waits for the whole delay. A caller's timeout ends only the caller's own waiting. */
  async wait({ clock, messages }: Host, seconds: number, hasCallerLeft: () => boolean): Promise<void> {
    this.#waiting += 1;
    messages?.readStates();

    await after(clock, seconds * 1_000);

    this.#waiting -= 1;
    if (hasCallerLeft()) this.#late += 1;
    messages?.readStates();
  }
}
