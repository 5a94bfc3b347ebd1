import { targetServiceHeaderValue } from '../addressee.ts';
import type { CallAttempt } from '../core/attempt.ts';
import type { Outcome } from '../core/events.ts';
import { unknownWriteOutcomeError } from '../core/failures.ts';
import { isWriteWithoutIdempotencyKey } from '../core/repeatability.ts';
import type { Instance } from '../discovery.ts';
import type { Exchange, Target } from './exchange.ts';

/** The part of an upstream's driver that its attempts use. */
interface AttemptDriver {
  readonly nowMs: number;
  newSpanId(): string;
  affordsResend(): boolean;
  replaced(target: Target): void;
  keptWaiting(attempt: CallAttempt<Exchange>, isKept: boolean): void;
  committed(attempt: CallAttempt<Exchange>, isStream: boolean | undefined): void;
  settled(attempt: CallAttempt<Exchange>, outcome: Outcome): void;
}

/** A class instead of closures, so that each attempt allocates only one small object. */
export class AttemptTarget implements Target {
  readonly #driver: AttemptDriver;
  readonly #attempt: CallAttempt<Exchange>;
  readonly addressee: string | undefined;
  #resends = 0;

  constructor(driver: AttemptDriver, attempt: CallAttempt<Exchange>, service: string) {
    this.addressee = targetServiceHeaderValue(service, attempt.endpoint.instance);
    this.#driver = driver;
    this.#attempt = attempt;

    const { terms, token: exchange } = attempt.call;
    if (isWriteWithoutIdempotencyKey(terms.repeatability)) {
      exchange.possibleWrites ??= new Set();
      exchange.possibleWrites.add(this);
    }
  }

  get instance(): Instance {
    return this.#attempt.endpoint.instance;
  }

  get remainingMs(): number {
    return this.#attempt.call.deadlineMs - this.#attempt.sentAtMs;
  }

  get attempt(): number {
    return this.#attempt.number;
  }

  get spanId(): string {
    this.#attempt.spanId ||= this.#driver.newSpanId();
    return this.#attempt.spanId;
  }

  get isLate(): boolean {
    return this.#driver.nowMs >= this.#attempt.call.deadlineMs - 1;
  }

  resend(): number | undefined {
    if (!this.#driver.affordsResend()) return undefined;
    this.#resends += 1;
    return this.#attempt.number + this.#resends;
  }

  keptWaiting(isKept: boolean): void {
    this.#driver.keptWaiting(this.#attempt, isKept);
  }

  committed(isStream?: boolean): void {
    this.#driver.committed(this.#attempt, isStream);
  }

  overrideRefusal(status: number): ReturnType<Target['overrideRefusal']> {
    if (this.#otherWrites().length === 0) return undefined;
    return {
      type: 'failed',
      error: unknownWriteOutcomeError(this.#attempt, status),
      isInconclusiveRefusal: true,
    };
  }

  settled(outcome: Outcome): void {
    const { possibleWrites } = this.#attempt.call.token;
    if (possibleWrites !== undefined && this.#attempt.isInFlight) {
      const hasWon = outcome.type === 'answered' && outcome.verdict === 'ok';
      if (hasWon) for (const other of this.#otherWrites()) this.#driver.replaced(other);
      else if (hadNoEffect(outcome) && this.#resends === 0) possibleWrites.delete(this);
    }

    this.#driver.settled(this.#attempt, outcome);
  }

  /**
   * Returns the other attempts that may have executed the write. After a resend, the list includes this
   * attempt, because its first request may have been executed.
   */
  #otherWrites(): readonly Target[] {
    const { possibleWrites = [] } = this.#attempt.call.token;
    return [...possibleWrites].filter((target) => target !== this || this.#resends > 0);
  }
}

function hadNoEffect(outcome: Outcome): boolean {
  if (outcome.type === 'failed') return outcome.isInconclusiveRefusal || !outcome.error.mayHaveExecuted;

  // Only a 503 with Retry-After counts as load shedding. One without may come from a call that the handler
  // made after its write.
  const wasShed = outcome.verdict === 'overloaded' && outcome.retryAfterMs !== undefined;
  return wasShed || outcome.verdict === 'limited';
}
