import type { Dispatcher } from 'undici';
import { describeError, HoldfastError } from '../../../foundation/std/index.ts';
import { addresseeHeader } from '../addressee.ts';
import { attemptHeader } from '../context.ts';
import type { Sending } from '../core/attempt.ts';
import type { Outcome } from '../core/events.ts';
import type { Target } from '../driver/exchange.ts';
import { limits } from '../limits.ts';
import { transportFailure, unsendableRequestError } from './failure.ts';
import type { ConnectionPools } from './pools.ts';
import type { ResponseHeaders } from './response.ts';
import { overrideResponse } from './verdict.ts';

/** What one attempt sends. */
export interface HttpAttemptRequest extends Dispatcher.DispatchOptions {
  /** The request is idempotent and its body can be replayed. */
  readonly isRepeatable: boolean;
}

/**
 * One attempt over HTTP/1.1, as an undici handler. It settles once, and never after `abort`.
 *
 * A server may close an idle connection while a request is in transit. If a reused connection breaks before
 * the first response byte, the request is resent at once to the same instance (RFC 9110, 9.2.2; RFC 9112,
 * 9.3.1), which does not count against the instance. A request that was not yet written is resent for free.
 * Otherwise the resend costs retry budget, is marked as a retry, and needs a repeatable request, because the
 * server may have read it.
 */
export abstract class HttpAttempt implements Sending, Dispatcher.DispatchHandler {
  protected readonly target: Target;
  protected controller: Dispatcher.DispatchController | undefined;
  /** The attempt has ended, so later events do not affect the call. */
  protected isSettled = false;
  protected isAborted = false;
  readonly #pools: ConnectionPools;
  readonly #message: HttpAttemptRequest;
  #isDispatching = false;
  /** Part of the request may have reached the instance. */
  #hasLeft = false;
  #hasResponseBegun = false;
  #resends = 0;

  constructor(pools: ConnectionPools, target: Target, message: HttpAttemptRequest) {
    this.#pools = pools;
    this.target = target;
    this.#message = message;
  }

  begin(): void {
    this.#isDispatching = true;
    try {
      this.#pools.dispatch(this.target.instance, this.#message, this);
    } finally {
      this.#isDispatching = false;
    }
  }

  abort(): void {
    this.isSettled = true;
    this.isAborted = true;
    this.controller?.abort(new Error('aborted'));
  }

  /**
   * undici calls this right before it writes the first byte, so an earlier failure means nothing was sent.
   */
  onRequestStart(controller: Dispatcher.DispatchController): void {
    this.controller = controller;
    this.#hasLeft = true;
    if (this.isAborted) controller.abort(new Error('aborted'));
  }

  /** The first byte of a response. */
  onResponseStarted(): void {
    this.#hasResponseBegun = true;
  }

  abstract onResponseStart(
    controller: Dispatcher.DispatchController,
    status: number,
    headers: ResponseHeaders,
    statusText?: string,
  ): void;
  abstract onResponseData(controller: Dispatcher.DispatchController, chunk: Buffer): void;
  abstract onResponseEnd(controller: Dispatcher.DispatchController, trailers: ResponseHeaders): void;

  onResponseError(_: unknown, cause: Error): void {
    if (this.isSettled) return;
    if (this.#mayResend(cause)) {
      this.#resends += 1;
      this.controller = undefined;
      // Deferred, so that it does not run inside the cleanup of the closing connection.
      queueMicrotask(() => this.#resend());
      return;
    }
    this.settle({ type: 'failed', error: this.failureOf(cause) });
  }

  protected failureOf(cause: Error): HoldfastError {
    if (this.#isDispatching && !this.#hasLeft) return unsendableRequestError(cause);
    return transportFailure(cause, this.target.instance, this.#hasLeft);
  }

  /**
   * Ends the attempt if the response comes from the wrong service, or is a 4xx refusal of a write that
   * another attempt may have applied.
   */
  protected discardsResponse(status: number, headers: ResponseHeaders): boolean {
    const outcome = overrideResponse(this.target, status, headers[addresseeHeader] !== undefined);
    if (outcome === undefined) return false;
    this.settle(outcome);
    this.abort();
    return true;
  }

  protected settle(outcome: Outcome): void {
    if (this.isSettled) return;
    this.isSettled = true;
    this.target.settled(outcome);
  }

  #mayResend(cause: Error): boolean {
    if (this.#resends >= limits.closedOnUsMax || !this.#pools.hadServed(cause)) return false;
    if (!this.#hasLeft) return true;
    if (!this.#message.isRepeatable || this.#hasResponseBegun) return false;
    const number = this.target.resend();
    if (number === undefined) return false;
    setHeader(this.#message, attemptHeader, String(number));
    return true;
  }

  #resend(): void {
    if (this.isSettled) return;
    try {
      this.begin();
    } catch (cause) {
      const text = `The request cannot be sent again: ${describeError(cause)}`;
      this.settle({ type: 'failed', error: new HoldfastError('unavailable', text, { cause }) });
    }
  }
}

/** Sets a header in either representation: an object, or a flat list of names and values. */
function setHeader({ headers }: HttpAttemptRequest, name: string, value: string): void {
  if (!Array.isArray(headers)) {
    (headers as Record<string, string>)[name] = value;
    return;
  }
  const at = headers.findIndex((each, index) => index % 2 === 0 && each === name);
  if (at < 0) headers.push(name, value);
  else headers[at + 1] = value;
}
