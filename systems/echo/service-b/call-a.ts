import { createClient } from '@connectrpc/connect';
import type { Calls } from 'holdfast/calls';
import { describeError, HoldfastError } from 'holdfast/std';
import { ServiceA } from '../gen/service_a_pb.js';
import type { Via } from './via.ts';

/** A call of A takes no longer than this, whatever deadline the request has. */
export const callTimeoutMs = 1_000;

export type CallA = (msg: string) => Promise<Echoed>;

export interface Echoed {
  readonly echo: string;
}

/** Calls A over HTTP or gRPC, with the same responses and errors for both. */
export function callA(calls: Calls, via: Via): CallA {
  return via === 'http' ? overHttp(calls) : overGrpc(calls);
}

function overHttp(calls: Calls): CallA {
  return async (msg) => {
    const path = `/echo?msg=${encodeURIComponent(msg)}`;
    const response = await calls.request('echo-a', { path, timeoutMs: callTimeoutMs });
    const text = response.text();
    if (response.status < 200 || response.status > 299) {
      throw new HoldfastError(
        'unknown',
        `Provider responded with status ${response.status}: ${excerpt(text)}`,
      );
    }
    return echoedIn(text);
  };
}

function overGrpc(calls: Calls): CallA {
  const client = createClient(ServiceA, calls.transport('echo-a'));
  return async (msg) => echoedIn((await client.echo({ msg }, { timeoutMs: callTimeoutMs })).msg);
}

function echoedIn(text: string): Echoed {
  const value = parsed(text);
  if (typeof value === 'object' && value !== null && 'echo' in value && typeof value.echo === 'string') {
    return { echo: value.echo };
  }
  throw new HoldfastError(
    'unknown',
    `Provider responded with something that is not an echo: ${excerpt(text)}`,
  );
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

function excerpt(text: string): string {
  return JSON.stringify(text.length > 80 ? `${text.slice(0, 80)}...` : text);
}

/** Returns the message that B sends to its client when a call to A fails. */
export function errorOf(failure: unknown): string {
  if (!(failure instanceof HoldfastError)) throw failure;
  if (failure.code === 'deadline_exceeded') return 'Request timed out';
  if (failure.code === 'unavailable') return 'Provider is down or unreachable';
  return failure.message.startsWith('Provider responded')
    ? failure.message
    : `Provider responded with an error: ${failure.message}`;
}

/** Returns the message that B logs, which includes the cause that is hidden from the client. */
export function loggedErrorOf(failure: unknown): string {
  const detail = errorOf(failure);
  const cause = describeError(failure);
  return cause === detail ? detail : `${detail}: ${cause}`;
}
