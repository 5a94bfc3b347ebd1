import {
  type MessageDescription,
  type MessageRecord,
  responseIdOf,
} from '../../../foundation/host/index.ts';
import { authorityOf, type HoldfastError } from '../../../foundation/std/index.ts';
import type { CallAttempt } from '../core/attempt.ts';
import type { Call } from '../core/call.ts';
import type { UpstreamReport } from '../core/events.ts';
import type { Instance } from '../discovery.ts';
import type { AttemptResult } from '../events.ts';
import type { Exchange, Target } from './exchange.ts';

// The caller's part of the message record. These functions are called only while the record is on.

/** The platform's own calls, such as polls for events, are bookkeeping unless they describe themselves. */
const platformPath = /^\/(_holdfast\/|health$|ready$)/;

export function recordRequest(record: MessageRecord, attempt: CallAttempt<Exchange>, target: Target): void {
  const exchange = attempt.call.token;
  const description = exchange.description ?? describeRequest(exchange);
  const text = attempt.number > 1 ? `${description.text} (attempt ${attempt.number})` : description.text;
  const to = authorityOf(target.instance);
  const traceId = exchange.description === undefined ? exchange.context?.traceId : undefined;
  record.add({ type: 'sent', id: target.spanId, to, description: { ...description, text }, traceId });
}

function describeRequest({ operation, path }: Exchange): MessageDescription {
  const isGrpc = operation.includes('/');
  const label = isGrpc ? `gRPC ${operation.split('/').at(-1)}` : `${operation}{route}`;
  return { label, text: `sends ${label} to {to}`, isRoutine: platformPath.test(path) };
}

const isRoutine = (exchange: Exchange): boolean =>
  (exchange.description ?? describeRequest(exchange)).isRoutine === true;

export function recordResponseArrival(record: MessageRecord, { spanId }: CallAttempt<Exchange>): void {
  record.add({ type: 'received', id: responseIdOf(spanId) });
}

export function recordAttemptEnd(
  record: MessageRecord,
  attempt: CallAttempt<Exchange>,
  result: AttemptResult,
  nowMs: number,
): void {
  const waitedMs = Math.round(nowMs - attempt.sentAtMs);
  const failures: Partial<Record<AttemptResult, string>> = {
    error: 'sees its call to {to} fail',
    'timed-out': `gives up waiting for {to} after ${waitedMs} ms`,
    abandoned: `stops waiting for {to} after ${waitedMs} ms`,
  };
  const text = failures[result];
  if (text === undefined) recordResponseArrival(record, attempt);
  else if (!isRoutine(attempt.call.token)) {
    record.add({ type: 'note', text, to: authorityOf(attempt.endpoint.instance) });
  }
}

/** A call without any attempt sends no message, so only this note explains its failure. */
export function recordFailedCall(
  record: MessageRecord,
  call: Call<Exchange>,
  service: string,
  { retryAfterMs }: HoldfastError,
): void {
  if (call.attempts > 0 || isRoutine(call.token)) return;

  const { description } = call.token;
  const what = description === undefined ? 'its request' : `"${description.label}"`;
  const reason =
    retryAfterMs === undefined
      ? `it knows no running instance of ${service}`
      : `every instance of ${service} is at its limit`;
  record.add({ type: 'note', text: `cannot send ${what}, because ${reason}` });
}

export function recordBreakerChange(
  record: MessageRecord,
  report: UpstreamReport,
  instance: Instance,
): void {
  const texts: Record<UpstreamReport['type'], string> = {
    ejected: 'opens its circuit breaker for {to}, and sends it no more requests',
    probing: 'lets one request through to {to}, as a probe',
    restored: 'closes its circuit breaker for {to}',
  };
  record.add({ type: 'note', text: texts[report.type], to: authorityOf(instance) });
}
