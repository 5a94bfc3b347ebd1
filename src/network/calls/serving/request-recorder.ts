import {
  type MessageDescription,
  type MessageRecord,
  responseIdOf,
} from '../../../foundation/host/index.ts';
import { currentContext } from '../context.ts';
import { parseTraceparent } from '../trace.ts';

// The receiver's part of the message record. A request is known by the span id that its caller sent.

/** Returns the request's id, or undefined if its caller sent none. See `MessageEvent` for `traceId`. */
export function recordRequestArrival(
  record: MessageRecord,
  traceparent: unknown,
  traceId?: string,
): string | undefined {
  const id = parseTraceparent(traceparent, undefined)?.spanId;
  if (id !== undefined) record.add({ type: 'received', id, traceId });
  return id;
}

/** `status` is the response's status as a reader knows it, and `route` the template of the request's path. */
export function recordResponse(record: MessageRecord, id: string, status: string, route?: string): void {
  if (route !== undefined) record.add({ type: 'routed', id, route });

  const description = { label: status, text: `responds ${status} to {to}` };
  record.add({ type: 'sent', id: responseIdOf(id), description });
}

/** Records a status that the server has written without its handler, as it does at a deadline. */
export function recordEarlyEnd(record: MessageRecord, id: string, status: string): void {
  const description = { label: status, text: `reports ${status} to {to}, without waiting for its handler` };
  record.add({ type: 'sent', id: responseIdOf(id), description });
}

/** Notes state that is read too slowly to be tracked, as a change that the current request has made. */
export function noteStateOfCurrentResponse(record: MessageRecord, topic: string, state: unknown): void {
  const id = currentContext()?.callerSpanId;
  record.add({ type: 'state', topic, state, id: id && responseIdOf(id) });
}

/** Lets the handler of the current request say what its response means. */
export function describeCurrentResponse(record: MessageRecord, description: MessageDescription): void {
  const id = currentContext()?.callerSpanId;
  if (id !== undefined) record.add({ type: 'described', id: responseIdOf(id), description });
}
