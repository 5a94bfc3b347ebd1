import { Worker } from 'node:worker_threads';
import type { HttpFront } from '../../../application/service/index.ts';
import type { Clock } from '../../../foundation/host/index.ts';
import type { Logger } from '../../../foundation/telemetry/index.ts';
import { limits } from '../limits.ts';
import type { CrossWorkerState } from './sharing.ts';

export interface GatewayWorkerPoolOptions {
  readonly clock: Clock;
  readonly log: Logger;
  readonly sharing: CrossWorkerState;
  readonly port: number;
}

export interface GatewayWorkerConfig {
  readonly port: number;
  /** The worker's number. Worker 1 runs in the main thread. */
  readonly number: number;
  readonly sharing: CrossWorkerState;
}

/**
 * The additional workers of a gateway: threads that listen on the same port. A worker that fails is replaced.
 * They drain when the first worker does.
 */
export class GatewayWorkerPool {
  readonly #options: GatewayWorkerPoolOptions;
  readonly #threads = new Set<Worker>();
  #isEnding = false;

  constructor(options: GatewayWorkerPoolOptions) {
    this.#options = options;
    for (let number = 2; number <= options.sharing.workers; number++) this.#start(number);
  }

  /** Wraps the first worker's `HttpFront`, so that it closes only when all workers have ended. */
  join(front: HttpFront): HttpFront {
    return {
      get underWay() {
        return front.underWay;
      },
      accept: (socket, bytes) => front.accept(socket, bytes),
      startDraining: () => front.startDraining(),
      close: async (quietMs, noneComes) => {
        await Promise.all([front.close(quietMs, noneComes), this.#drain()]);
      },
      destroyStreams: () => front.destroyStreams(),
      destroy: () => {
        front.destroy();
        this.destroy();
      },
    };
  }

  destroy(): void {
    this.#isEnding = true;
    for (const thread of this.#threads) void thread.terminate();
  }

  async #drain(): Promise<void> {
    this.#isEnding = true;
    for (const thread of this.#threads) thread.postMessage('drain');
    await Promise.all([...this.#threads].map((thread) => new Promise((done) => thread.once('exit', done))));
  }

  #start(number: number): void {
    const { clock, log, port, sharing } = this.#options;
    const workerData: GatewayWorkerConfig = { port, number, sharing };
    const thread = new Worker(new URL('./main.ts', import.meta.url), { workerData });
    this.#threads.add(thread);
    thread.on('error', (error) => log.error({ status: 'worker failed', worker: number, error }));
    thread.on('exit', () => {
      this.#threads.delete(thread);
      if (this.#isEnding) return;
      clock.setTimer(limits.workerRestartMs, () => {
        if (!this.#isEnding) this.#start(number);
      });
    });
  }
}
