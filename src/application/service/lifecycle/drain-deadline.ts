import type { ServiceLimits } from '../limits.ts';
import type { ServiceEnvironment } from '../settings/environment.ts';

/** A declared timeout prolongs a drain to at most this long after the signal. */
const declaredWaitMaxMs = 120_000;

/**
 * @internal Decides when a drain stops waiting for the requests in flight. A request that arrives just before
 * the port closes gets the longest timeout that the service declares.
 */
export class DrainDeadline {
  readonly #waitMinMs: number;
  readonly #delayMs: number;
  /** It counts from the signal, and replaces every other bound. */
  readonly #overrideMs: number | undefined;
  #longestTimeoutMs = 0;
  #atMs: number | undefined;

  constructor(limits: ServiceLimits, env: ServiceEnvironment) {
    this.#waitMinMs = limits.drainTimeoutMs;
    this.#delayMs = env.drainDelayMs ?? 0;
    this.#overrideMs = env.drainTimeoutMs;
  }

  /** The longest wait from the signal, apart from the time that callers get to notice the drain. */
  get waitMaxMs(): number {
    return this.#deadlineOf(0, this.#delayMs);
  }

  /** Lets the drain wait for a request that may take `timeoutMs`. */
  allow(timeoutMs: number): void {
    this.#longestTimeoutMs = Math.max(this.#longestTimeoutMs, timeoutMs);
  }

  /** Lets the drain of a gateway wait as long as that of a service behind it would. */
  allowFor(service: DrainDeadline): void {
    this.allow(Math.max(service.#waitMinMs, service.#longestTimeoutMs));
  }

  /** Takes over the deadline of a gateway that has drained, because one signal has stopped both. */
  follow(gateway: DrainDeadline): void {
    this.#atMs = gateway.#atMs;
  }

  /** Returns the deadline, which the first call fixes. */
  fix(signalledAtMs: number, portClosedAtMs: number): number {
    this.#atMs ??= this.#deadlineOf(signalledAtMs, portClosedAtMs);
    return this.#atMs;
  }

  #deadlineOf(signalledAtMs: number, portClosedAtMs: number): number {
    if (this.#overrideMs !== undefined) return signalledAtMs + this.#overrideMs;

    const declaredAtMs = Math.min(
      portClosedAtMs + this.#longestTimeoutMs,
      signalledAtMs + declaredWaitMaxMs,
    );
    return Math.max(portClosedAtMs + this.#waitMinMs, declaredAtMs);
  }
}
