import type { HoldfastError } from '../../../../foundation/std/index.ts';
import type { Calls } from '../../../../network/calls/index.ts';
import { epochMs } from './ledger.ts';
import { limits } from './limits.ts';

/** One call, as its caller saw it. */
export interface CallSample {
  readonly id: string;
  readonly method: string;
  readonly startedAtMs: number;
  readonly endedAtMs: number;
  /** The response status; undefined if there was no response. */
  readonly status: number | undefined;
  readonly error: HoldfastError | undefined;
}

export interface LoadGeneratorOptions {
  readonly calls: Calls;
  readonly service: string;
  readonly perS: number;
  /**
   * Calls that are due wait while this many are in flight. After a stall of this process the backlog would
   * otherwise be sent in one burst, and the client's own in-flight limit would shed some of those calls.
   */
  readonly inFlightMax?: number | undefined;
  /** GET by default. */
  readonly methodOf?: ((number: number) => string) | undefined;
}

let loads = 0;

/** Makes calls at a fixed rate, regardless of earlier outcomes (an open loop), until it is stopped. */
export class LoadGenerator {
  readonly samples: CallSample[] = [];
  readonly startedAtMs = epochMs();
  sent = 0;
  /** The longest scheduling delay. It measures this process's stalls, which also affect its calls. */
  lateMsMax = 0;
  readonly #options: LoadGeneratorOptions;
  readonly #pending = new Set<Promise<void>>();
  readonly #number = ++loads;
  #dueAtMs = Number.POSITIVE_INFINITY;
  #timer: NodeJS.Timeout | undefined;
  #stoppedAtMs: number | undefined;

  constructor(options: LoadGeneratorOptions) {
    this.#options = options;
    this.#tick();
  }

  /** Resolves when every call has ended. */
  async stop(): Promise<readonly CallSample[]> {
    clearTimeout(this.#timer);
    this.#stoppedAtMs = epochMs();
    await Promise.all(this.#pending);
    return this.samples;
  }

  /** How long the generator has been sending calls. */
  get lastedMs(): number {
    return (this.#stoppedAtMs ?? epochMs()) - this.startedAtMs;
  }

  #tick(): void {
    this.lateMsMax = Math.max(this.lateMsMax, epochMs() - this.#dueAtMs);
    const due = Math.floor((this.lastedMs * this.#options.perS) / 1_000);
    const { inFlightMax = Number.POSITIVE_INFINITY } = this.#options;
    while (this.sent < due && this.#pending.size < inFlightMax) {
      const one = this.#call(this.sent++);
      this.#pending.add(one);
      one.finally(() => this.#pending.delete(one));
    }
    this.#dueAtMs = epochMs() + limits.loadTickMs;
    this.#timer = setTimeout(() => this.#tick(), limits.loadTickMs);
  }

  async #call(number: number): Promise<void> {
    const { calls, service, methodOf } = this.#options;
    const method = methodOf?.(number) ?? 'GET';
    const id = `${this.#number}-${number}`;
    const startedAtMs = epochMs();
    let status: number | undefined;
    let error: HoldfastError | undefined;
    try {
      status = (await calls.request(service, { method, path: `/task/${id}` })).status;
    } catch (failure) {
      error = failure as HoldfastError;
    }
    this.samples.push({ id, method, startedAtMs, endedAtMs: epochMs(), status, error });
  }
}
