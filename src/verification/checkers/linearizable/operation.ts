import { HoldfastError } from '../../../foundation/std/index.ts';
import { limits } from './limits.ts';

/** The response that the client received, and when. */
export interface Completion<Output> {
  /** The time of the response, which must not precede the call. */
  readonly returnMs: number;
  readonly output: Output;
}

/**
 * An operation from invocation to response, timed by one clock that all clients share. Operations overlap if
 * one is invoked at the instant when the other returns. Without a response, it may take effect at any time
 * after its invocation, or never.
 */
export interface TimedOperation<Input, Output> {
  readonly client: string;
  readonly callMs: number;
  readonly input: Input;
  readonly answer?: Completion<Output> | undefined;
}

/** Throws `invalid_argument` for impossible times, and `resource_exhausted` for too many operations. */
export function validateOperations(history: readonly TimedOperation<unknown, unknown>[]): void {
  if (history.length > limits.operationsMax) {
    const sentence = `A history has at most ${limits.operationsMax} operations.`;
    throw new HoldfastError('resource_exhausted', sentence);
  }
  for (const { client, callMs, answer } of history) {
    const returnMs = answer?.returnMs ?? Number.POSITIVE_INFINITY;
    if (callMs <= returnMs) continue;
    const sentence = `An operation of ${client} is called at ${callMs} and returns at ${returnMs}.`;
    throw new HoldfastError('invalid_argument', sentence);
  }
}
