import { threadId } from 'node:worker_threads';
import type { Clock, Timer } from '../../../foundation/host/index.ts';
import type { Meter, Metric } from '../../../foundation/telemetry/index.ts';
import { limits } from '../limits.ts';
import type { Sharing } from './sharing.ts';

type MetricsMessage =
  | { readonly type: 'ask'; readonly from: number }
  | { readonly type: 'answer'; readonly to: number; readonly thread: number; readonly metrics: Metric[] };

interface PendingCollection {
  readonly received: Map<string, readonly Metric[]>;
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
  #pending: PendingCollection | undefined;

  constructor(clock: Clock, meter: Meter, { metrics, workers }: Sharing) {
    this.#clock = clock;
    this.#meter = meter;
    this.#others = workers - 1;
    this.#channel = new BroadcastChannel(metrics);
    this.#channel.onmessage = ({ data }) => this.#receive(data as MetricsMessage);
    this.#channel.unref();
    if (workers > 1) meter.others = { own: String(threadId), ask: () => this.#collect() };
  }

  close(): void {
    this.#channel.close();
  }

  /** A worker that is just being replaced is not waited for. */
  async #collect(): Promise<ReadonlyMap<string, readonly Metric[]>> {
    const received = new Map<string, readonly Metric[]>();
    await new Promise<void>((done) => {
      const before = this.#pending;
      before?.timer.cancel();
      before?.done();
      this.#pending = { received, done, timer: this.#clock.setTimer(limits.metricsTimeoutMs, done) };
      this.#channel.postMessage({ type: 'ask', from: threadId } satisfies MetricsMessage);
    });
    return received;
  }

  #receive(message: MetricsMessage): void {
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
    const pending = this.#pending;
    if (message.to !== threadId || pending === undefined) return;
    pending.received.set(String(message.thread), message.metrics);
    if (pending.received.size < this.#others) return;
    pending.timer.cancel();
    pending.done();
  }
}
