import type { Balance } from '../policy.ts';
import type { Call } from './call.ts';
import type { UpstreamEndpoint } from './endpoint.ts';

/** Why an instance was chosen: by the balancer, as a breaker probe, or as a last resort. @internal */
export type ChosenBy = Balance | 'probe' | 'last-resort';

/**
 * @internal A handle with which the transport layer aborts an attempt. It is opaque to the `UpstreamCore`
 * state machine.
 */
export interface Sending {
  abort(): void;
  /** The response has begun, but no data has arrived for a while although the reader wants more. */
  readonly isStalled?: boolean | undefined;
}

/** @internal */
export interface PassedOver {
  readonly instance: string;
  readonly why: 'ejected' | 'avoided' | 'full' | 'tried';
}

/** One attempt of a call at one instance. `UpstreamCore` creates and ends it. */
export class CallAttempt<Token> {
  readonly call: Call<Token>;
  readonly endpoint: UpstreamEndpoint;
  /** The attempt number, starting at 1. */
  readonly number: number;
  /** When the request, or its latest chunk, was sent. Time after that counts against the instance. */
  sentAtMs: number;
  /** The epoch (a count of state changes) of the instance's circuit breaker when the attempt began. */
  readonly epoch: number;
  readonly isProbe: boolean;
  by: ChosenBy = 'p2c';
  /** How long a response may take before the instance is considered unhealthy. */
  patienceMs = 0;
  /**
   * The time at which the call tries another instance if this attempt is still in flight, or infinity for
   * never.
   */
  dueMs = Number.POSITIVE_INFINITY;
  isInFlight = true;
  /**
   * The attempt is still running after its soft timeout (`patienceMs`), which has been recorded against its
   * instance.
   */
  isOverdue = false;
  /** When the headers of a successful response arrived; undefined until then. */
  respondingSinceMs: number | undefined;
  passedOver: readonly PassedOver[] | undefined;
  sending: Sending | undefined;
  /** The parent span id that the driver sends to the instance. */
  spanId = '';
  #isKeptWaiting = false;

  /** The attempt number follows from the call's earlier attempts. */
  constructor(call: Call<Token>, endpoint: UpstreamEndpoint, nowMs: number) {
    this.call = call;
    this.endpoint = endpoint;
    this.number = call.attempts + 1;
    this.sentAtMs = nowMs;
    this.epoch = endpoint.breaker.epoch;
    this.isProbe = endpoint.breaker.isProbing;
  }

  get isResponding(): boolean {
    return this.respondingSinceMs !== undefined;
  }

  /**
   * Restarts the attempt's timing after a request chunk is sent. `isKept` means that the attempt is waiting
   * for the caller to supply the next chunk.
   */
  keepWaiting(isKept: boolean, nowMs: number): void {
    this.#countFrom(nowMs);
    this.#isKeptWaiting = isKept;
  }

  /** Excludes time spent waiting for the caller from the timeouts of the attempt and the call. */
  discount(nowMs: number): void {
    if (this.#isKeptWaiting) this.#countFrom(nowMs);
  }

  #countFrom(nowMs: number): void {
    const spentMs = nowMs - this.sentAtMs;
    this.sentAtMs = nowMs;
    this.dueMs += spentMs;
    this.call.deadlineMs += spentMs;
  }
}
