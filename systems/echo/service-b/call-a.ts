import { createClient } from '@connectrpc/connect';
import type { Calls } from 'holdfast/calls';
import { describeError, HoldfastError, jsonOrUndefined } from 'holdfast/std';
import { ServiceA } from '../gen/service_a_pb.js';
import type { CallProtocol } from './via.ts';

/** The maximum duration of a call to service A, regardless of the incoming request's deadline. */
export const callTimeoutMs = 1_000;

/** Returns a function that calls A over HTTP or gRPC, with the same results and errors for both. */
export function createEchoServiceAClient(
  calls: Calls,
  via: CallProtocol,
): (msg: string) => Promise<string> {
  if (via === 'grpc') {
    const client = createClient(ServiceA, calls.transport('echo-a'));
    return async (msg) => echoIn((await client.echo({ msg }, { timeoutMs: callTimeoutMs })).msg);
  }
  return async (msg) => {
    const path = `/echo?msg=${encodeURIComponent(msg)}`;
    const response = await calls.request('echo-a', { path, timeoutMs: callTimeoutMs });
    if (response.status >= 200 && response.status <= 299) return echoIn(response.text());
    throw badResponse(`status ${response.status}`, response.text());
  };
}

function echoIn(text: string): string {
  const value = jsonOrUndefined(text) as { echo?: unknown } | null | undefined;
  if (typeof value?.echo === 'string') return value.echo;
  throw badResponse('something that is not an echo', text);
}

function badResponse(what: string, text: string): HoldfastError {
  const excerpt = JSON.stringify(text.length > 80 ? `${text.slice(0, 80)}...` : text);
  return new HoldfastError('unknown', `Provider responded with ${what}: ${excerpt}`);
}

/** Returns the message that B sends to its client when a call to A fails. */
export function clientErrorMessageOf(failure: unknown): string {
  if (!(failure instanceof HoldfastError)) throw failure;
  if (failure.code === 'deadline_exceeded') return 'Request timed out';
  if (failure.code === 'unavailable') return 'Provider is down or unreachable';
  return failure.message.startsWith('Provider responded')
    ? failure.message
    : `Provider responded with an error: ${failure.message}`;
}

/** Returns the message that B logs, which includes the cause that is hidden from the client. */
export function logErrorMessageOf(failure: unknown): string {
  const detail = clientErrorMessageOf(failure);
  const cause = describeError(failure);
  return cause === detail ? detail : `${detail}: ${cause}`;
}
