import { type ErrorCode, HoldfastError } from '../../std/index.ts';
import { limits } from './limits.ts';

/** What HTTP has a status of its own for, and the sixteen codes have not. */
export class HttpProblem extends HoldfastError {
  readonly #status: number;

  constructor(status: number, code: ErrorCode, message: string) {
    super(code, message);
    this.#status = status;
  }

  override get httpStatus(): number {
    return this.#status;
  }
}

/** For good: it is no use to send it again. */
export function tooLarge(bound: string): HoldfastError {
  return new HttpProblem(413, 'out_of_range', `The body is too large: ${bound}.`);
}

/** Too much waits already: clients come again. */
export function busy(what: string): HoldfastError {
  const text = `The collector is busy: ${what}. Retry in a moment.`;
  return new HoldfastError('resource_exhausted', text, { retryAfterMs: limits.retryAfterMs });
}
