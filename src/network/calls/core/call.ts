import type { HoldfastError } from '../../../foundation/std/index.ts';
import type { CallAttempt } from './attempt.ts';
import type { UpstreamEndpoint } from './endpoint.ts';
import type { CallTerms } from './terms.ts';

/**
 * One call of a service, its attempts included. Made by the driver, changed only by the core.
 * Invariant: there is an attempt in `first` exactly while the state is `sending`; one in `second` as well
 * only if the call is hedged or `first` is overdue.
 * @internal
 */
export class Call<Token> {
  readonly token: Token;
  readonly startedAtMs: number;
  deadlineMs: number;
  /** The deadline of the request being handled, if that is what limits this call. Set by the driver. */
  inheritedDeadlineMs: number | undefined;
  terms: CallTerms;
  /** `looking-up` waits for discovery; `queued` waits for an instance with capacity. */
  state: 'new' | 'looking-up' | 'queued' | 'sending' | 'backing-off' | 'ended' = 'new';
  attempts = 0;
  first: CallAttempt<Token> | undefined;
  second: CallAttempt<Token> | undefined;
  /** The attempt whose response is, or may become, the result of the call. */
  answered: CallAttempt<Token> | undefined;
  /** A response has begun to reach the caller, so there are no more retries. */
  isCommitted = false;
  /** Whether an attempt got a failure response, lost its connection or timed out. */
  hasFailed = false;
  /** Some attempt of the call may have been executed. */
  mayHaveExecuted = false;
  /** Ids of the instances that were tried; allocated at the first failure. */
  tried: string[] | undefined;
  lastError: HoldfastError | undefined;
  /** When backing off or queueing ends. */
  resumeAtMs = Number.POSITIVE_INFINITY;
  hedgeAtMs = Number.POSITIVE_INFINITY;
  /** When the driver must next wake the core for this call. */
  wakeAtMs: number;
  /** The pointers of the upstream's linked list of calls in flight. */
  next: Call<Token> | undefined;
  previous: Call<Token> | undefined;

  constructor(token: Token, startedAtMs: number, deadlineMs: number, terms: CallTerms) {
    this.token = token;
    this.startedAtMs = startedAtMs;
    this.deadlineMs = deadlineMs;
    this.terms = terms;
    this.wakeAtMs = deadlineMs;
  }

  attemptBegan(attempt: CallAttempt<Token>): void {
    if (this.first === undefined) this.first = attempt;
    else this.second = attempt;
    this.attempts += 1;
    this.state = 'sending';
  }

  attemptEnded(attempt: CallAttempt<Token>): void {
    if (this.first === attempt) this.first = this.second;
    this.second = undefined;
  }

  /** Excludes the instance from further attempts of this call. */
  noteTried({ instance }: UpstreamEndpoint): void {
    this.tried ??= [];
    this.tried.push(instance.id);
  }

  /** Sets the call's single timer to its earliest due time. */
  plan(): void {
    let atMs = this.deadlineMs;
    if (this.state === 'sending') {
      atMs = Math.min(atMs, this.hedgeAtMs, this.first?.dueMs ?? atMs, this.second?.dueMs ?? atMs);
    } else if (this.state === 'backing-off' || this.state === 'queued') {
      atMs = Math.min(atMs, this.resumeAtMs);
    }
    this.wakeAtMs = atMs;
  }

  /** A successful response has begun, so no other attempt follows. */
  commit(isStream: boolean): void {
    this.isCommitted = true;
    this.hedgeAtMs = Number.POSITIVE_INFINITY;
    if (isStream) this.terms = { ...this.terms, becomesStream: true };
    if (this.terms.mayLast === true) this.deadlineMs = Number.POSITIVE_INFINITY;
  }
}
