import { threadId } from 'node:worker_threads';
import type { Clock, Timer } from '../../../foundation/host/index.ts';
import type { Meter, Metric } from '../../../foundation/telemetry/index.ts';
import { limits } from '../limits.ts';
import type { Sharing } from './sharing.ts';

type MetricsMessage =
  | { readonly type: 'ask'; readonly from: number }
  | { readonly type: 'answer'; readonly to: number; readonly thread: number; readonly metrics: Metric[] };

interface PendingCollection {
  readonly told: Map<string, readonly Metric[]>;
  readonly timer: Timer;
  readonly done: () => void;
}

/**
 * The kernel hands a /metrics request to any worker. That worker collects the others' metrics, so that every
 * scrape covers all workers.
 */
export class WorkerMetrics {
  readonly #clock: Clock;
  readonly #meter: Meter;
  readonly #others: number;
  readonly #channel: BroadcastChannel;
  #asking: PendingCollection | undefined;

  constructor(clock: Clock, meter: Meter, { metrics, workers }: Sharing) {
    this.#clock = clock;
    this.#meter = meter;
    this.#others = workers - 1;
    this.#channel = new BroadcastChannel(metrics);
    this.#channel.onmessage = ({ data }) => this.#hear(data as MetricsMessage);
    this.#channel.unref();
    if (workers > 1) meter.others = { own: String(threadId), ask: () => this.#ask() };
  }

  close(): void {
    this.#channel.close();
  }

  /** A worker that is just being replaced is not waited for. */
  async #ask(): Promise<ReadonlyMap<string, readonly Metric[]>> {
    const told = new Map<string, readonly Metric[]>();
    await new Promise<void>((done) => {
      const before = this.#asking;
      before?.timer.cancel();
      before?.done();
      this.#asking = { told, done, timer: this.#clock.setTimer(limits.metricsToldMs, done) };
      this.#channel.postMessage({ type: 'ask', from: threadId } satisfies MetricsMessage);
    });
    return told;
  }

  #hear(message: MetricsMessage): void {
    if (message.type === 'ask') {
      const metrics = this.#meter.collect();
      this.#channel.postMessage({
        type: 'answer',
        to: message.from,
        thread: threadId,
        metrics,
      } satisfies MetricsMessage);
      return;
    }
    const asking = this.#asking;
    if (message.to !== threadId || asking === undefined) return;
    asking.told.set(String(message.thread), message.metrics);
    if (asking.told.size < this.#others) return;
    asking.timer.cancel();
    asking.done();
  }
}
