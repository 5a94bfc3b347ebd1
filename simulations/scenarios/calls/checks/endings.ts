import type { InvariantViolations } from '../rules.ts';
import type {
  ObservedCallAttempt,
  ObservedUpstreamCall,
  UpstreamInvariantCheck,
  UpstreamTransition,
} from '../watch.ts';

/** Clocks are read in fractions of a millisecond. */
const toleranceMs = 1;

/** Checks the invariant `ending` in the client's state machine. `SimulatedCall` checks the deadlines. */
export class CallCompletionCheck implements UpstreamInvariantCheck {
  readonly #violations: InvariantViolations;
  readonly #pausedAtMs: () => number;
  readonly #open = new Set<ObservedUpstreamCall>();

  /** `pausedAtMs`: when the caller was last paused, in its own time. */
  constructor(violations: InvariantViolations, pausedAtMs: () => number) {
    this.#violations = violations;
    this.#pausedAtMs = pausedAtMs;
  }

  stepped({ event, effects, ended, nowMs }: UpstreamTransition): void {
    if (event.type === 'call') this.#open.add(event.call);
    for (const effect of effects) {
      if (effect.type !== 'deliver' && effect.type !== 'fail') continue;
      if (!this.#open.delete(effect.call)) this.#violations.broken('ending', 'a call ends twice');
    }
    for (const { attempt, outcome } of ended) {
      this.#inTime(attempt, nowMs);
      if (outcome?.type !== 'answered' || outcome.verdict !== 'ok') continue;
      const isDelivered = effects.some(
        (effect) => effect.type === 'deliver' && effect.call.answered === attempt,
      );
      if (!isDelivered)
        this.#violations.broken('ending', 'a successful response does not reach its caller');
    }
  }

  /** Checks that an attempt lasts no longer than the call's `attemptTimeoutMs`. */
  #inTime({ call, sentAtMs }: ObservedCallAttempt, nowMs: number): void {
    const { attemptTimeoutMs } = call.terms;
    if (attemptTimeoutMs === undefined || call.isCommitted || this.#pausedAtMs() >= sentAtMs) return;
    const lastedMs = nowMs - sentAtMs;
    if (lastedMs <= attemptTimeoutMs + toleranceMs) return;
    const text = `an attempt lasts ${Math.round(lastedMs)} ms, ${attemptTimeoutMs} are allowed`;
    this.#violations.broken('ending', text);
  }
}
