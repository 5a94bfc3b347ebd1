import { limits } from '../../../../src/network/calls/index.ts';
import type { InvariantViolations } from '../rules.ts';
import {
  endpointInstanceId,
  type ObservedCallAttempt,
  type ObservedUpstreamCall,
  type UpstreamInvariantCheck,
  type UpstreamTransition,
} from '../watch.ts';

/** Clocks are read in fractions of a millisecond. */
const toleranceMs = 1;

/** Rule `queue`: the queue is FIFO, and bounded in waiting time and length. */
export class CallQueueCheck implements UpstreamInvariantCheck {
  readonly #violations: InvariantViolations;
  readonly #lengthMax: number;
  /**
   * When the caller was last paused, on its own clock. No call can leave the queue in time during a pause.
   */
  readonly #pausedAtMs: () => number;
  #waiting: { readonly call: ObservedUpstreamCall; readonly sinceMs: number }[] = [];

  constructor(violations: InvariantViolations, lengthMax: number, pausedAtMs: () => number) {
    this.#violations = violations;
    this.#lengthMax = lengthMax;
    this.#pausedAtMs = pausedAtMs;
  }

  stepped({ core, event, effects, nowMs }: UpstreamTransition): void {
    for (const effect of effects) {
      if (effect.type === 'send') this.#left(effect.attempt.call, effect.attempt, nowMs);
      if (effect.type === 'deliver' || effect.type === 'fail') this.#left(effect.call, undefined, nowMs);
    }
    for (const effect of effects) {
      if (effect.type !== 'wait' || effect.call.state !== 'queued') continue;
      if (this.#waiting.some(({ call }) => call === effect.call)) continue;
      this.#waiting.push({ call: effect.call, sinceMs: nowMs });
    }
    if (core.queued > this.#lengthMax || this.#waiting.length > this.#lengthMax) {
      this.#violations.broken('queue', `${this.#waiting.length} wait, no more than ${this.#lengthMax} may`);
    }
    this.#waiting = this.#waiting.filter(({ call }) => call.state === 'queued');
    if (event.type === 'woken' || event.type === 'call') this.look(nowMs);
  }

  get length(): number {
    return this.#waiting.length;
  }

  /** Checks that no call waits too long. */
  look(nowMs: number): void {
    const [oldest] = this.#waiting;
    if (oldest === undefined || this.#pausedAtMs() >= oldest.sinceMs) return;
    const waitedMs = nowMs - oldest.sinceMs;
    if (waitedMs <= limits.queueWaitMs + toleranceMs) return;
    this.#violations.broken('queue', `a call waits for ${Math.round(waitedMs)} ms`);
  }

  #left(call: ObservedUpstreamCall, attempt: ObservedCallAttempt | undefined, nowMs: number): void {
    const index = this.#waiting.findIndex((waiting) => waiting.call === call);
    if (index < 0) return;
    const earlier = this.#waiting.slice(0, index);
    const passed =
      attempt !== undefined && earlier.some((waiting) => couldGo(waiting.call, attempt, nowMs));
    if (passed) this.#violations.broken('queue', 'a call leaves before one that came earlier');
    this.#waiting.splice(index, 1);
  }
}

/**
 * Whether a waiting call could have used the endpoint that another call was given: the waiting call has not
 * tried that endpoint, and did not have to skip it. Only first attempts of retryable calls can be circuit
 * breaker probes.
 */
function couldGo(
  { tried, terms }: ObservedUpstreamCall,
  { endpoint, isProbe }: ObservedCallAttempt,
  nowMs: number,
): boolean {
  if (tried?.includes(endpointInstanceId(endpoint)) === true || nowMs < endpoint.avoidUntilMs) return false;
  return !isProbe || (tried === undefined && terms.idempotent && terms.isWithinRetry !== true);
}
