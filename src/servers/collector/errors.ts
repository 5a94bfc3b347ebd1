import { type ErrorCode, HoldfastError } from '../../foundation/std/index.ts';
import { limits } from './limits.ts';

/** An error with an HTTP status that none of the sixteen HoldfastError codes maps to. */
export class HttpStatusError extends HoldfastError {
  readonly #status: number;

  constructor(status: number, code: ErrorCode, message: string) {
    super(code, message);
    this.#status = status;
  }

  override get httpStatus(): number {
    return this.#status;
  }
}

/** A permanent error: a retry cannot succeed. */
export function tooLargeError(bound: string): HoldfastError {
  return new HttpStatusError(413, 'out_of_range', `The body is too large: ${bound}.`);
}

/** A retryable error: the queue is full. */
export function queueFullError(what: string): HoldfastError {
  const text = `The collector is busy: ${what}. Retry in a moment.`;
  return new HoldfastError('resource_exhausted', text, { retryAfterMs: limits.retryAfterMs });
}
