import { authorityOf, HoldfastError } from '../../../foundation/std/index.ts';
import type { DiscoveryView } from '../discovery.ts';
import { limits } from '../limits.ts';
import type { CallAttempt } from './attempt.ts';
import type { Call } from './call.ts';
import type { UpstreamEndpoint } from './endpoint.ts';

/** Call errors that do not come from an attempt. */

export function noInstanceError(service: string, view: DiscoveryView): HoldfastError {
  const text =
    view.status === 'unreachable'
      ? `${service} cannot be looked up: ${view.why}`
      : `No instance of ${service} is registered and ready.`;
  return new HoldfastError('unavailable', text, { mayHaveExecuted: false });
}

export function discoveryQueueFullError(service: string): HoldfastError {
  const text = `Too many calls wait for ${service} to be looked up.`;
  return new HoldfastError('unavailable', text, {
    mayHaveExecuted: false,
    retryAfterMs: limits.tooBusyRetryAfterMs,
  });
}

/** Every instance is at its in-flight limit, and the queue is full or the wait timed out. */
export function tooBusyError(service: string, endpoints: readonly UpstreamEndpoint[]): HoldfastError {
  const [only] = endpoints;
  const where =
    endpoints.length === 1 && only !== undefined
      ? `${service} at ${authorityOf(only.instance)} is too busy`
      : `All ${endpoints.length} instances of ${service} are too busy`;

  // An overload creates thousands of these a second, and a stack trace would be their largest cost.
  const { stackTraceLimit } = Error;
  Reflect.set(Error, 'stackTraceLimit', 0);
  const error = new HoldfastError(
    'unavailable',
    `${where}: too many calls are in flight. Try again later.`,
    {
      mayHaveExecuted: false,
      retryAfterMs: limits.tooBusyRetryAfterMs,
    },
  );
  Reflect.set(Error, 'stackTraceLimit', stackTraceLimit);
  return error;
}

export function cancelledError<Token>(call: Call<Token>, why: string): HoldfastError {
  return new HoldfastError('cancelled', why, { mayHaveExecuted: call.attempts > 0 });
}

export function deadlineExceededError<Token>(service: string, call: Call<Token>): HoldfastError {
  const options = { cause: call.lastError, mayHaveExecuted: call.attempts > 0 };
  return new HoldfastError('deadline_exceeded', whyLate(service, call), options);
}

function whyLate<Token>(service: string, call: Call<Token>): string {
  const { inheritedDeadlineMs, startedAtMs } = call;
  const inherited = 'the deadline inherited from the incoming request';
  if (inheritedDeadlineMs !== undefined && inheritedDeadlineMs <= startedAtMs) {
    const agoMs = Math.round(startedAtMs - inheritedDeadlineMs);
    return `${service} was not called: ${inherited} expired ${agoMs} ms earlier.`;
  }
  const allowedMs = Math.max(1, Math.round(call.deadlineMs - startedAtMs));
  const where = call.first === undefined ? service : placeOf(call.first.endpoint);
  const what = call.state === 'looking-up' ? 'could not be looked up' : 'did not respond';
  const cause = inheritedDeadlineMs === undefined ? '' : `, when ${inherited} expired`;
  return `${where} ${what} within ${allowedMs} ms${cause}.`;
}

export function attemptTimeoutError<Token>(attempt: CallAttempt<Token>, nowMs: number): HoldfastError {
  const waitedMs = Math.round(nowMs - attempt.sentAtMs);
  const text = `${placeOf(attempt.endpoint)} did not respond within ${waitedMs} ms.`;
  return new HoldfastError('deadline_exceeded', text, { cause: attempt.call.lastError });
}

/**
 * Returns an "outcome unknown" error in place of a refusal, because another attempt of the same write may
 * have succeeded and caused the refusal.
 */
export function unknownWriteOutcomeError<Token>(
  { call, endpoint }: CallAttempt<Token>,
  status: number,
): HoldfastError {
  const code = call.lastError?.code === 'deadline_exceeded' ? 'deadline_exceeded' : 'unavailable';
  const text =
    `The outcome is unknown: ${placeOf(endpoint)} refused the request with status ${status}, ` +
    'but another attempt of it may have succeeded.';
  return new HoldfastError(code, text, { cause: call.lastError, mayHaveExecuted: true });
}

/** Returns the error marked as possibly executed, because an earlier attempt may have taken effect. */
export function markMayHaveExecuted(error: HoldfastError): HoldfastError {
  if (error.mayHaveExecuted) return error;
  const { code, message, retryable, answered, retryAfterMs } = error;
  const options = { cause: error, retryable, answered, mayHaveExecuted: true };
  return new HoldfastError(code, message, {
    ...options,
    ...(retryAfterMs === undefined ? {} : { retryAfterMs }),
  });
}

const placeOf = ({ instance }: UpstreamEndpoint): string => `${instance.id} at ${authorityOf(instance)}`;
