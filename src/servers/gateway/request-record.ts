import type { MessageRecord } from '../../foundation/host/index.ts';
import type { Calls } from '../../network/calls/index.ts';
import { recordRequestArrival } from '../../network/calls/serving/index.ts';
import type { ClientConnection } from './forward/client.ts';

/** Adds a client's request to the message record. Returns its id, if the client sent a `traceparent`. */
export function recordClientRequest(
  record: MessageRecord,
  { reader }: ClientConnection,
  traceId: string,
): string | undefined {
  const { head } = reader;
  for (let index = 0; index < head.fieldCount; index++) {
    if (head.nameAt(index) === 'traceparent')
      return recordRequestArrival(record, head.valueAt(index), traceId);
  }
  return undefined;
}

/** Returns the task limit of each service, and the breaker and the requests in flight of each instance. */
export function notedUpstreamsOf(calls: Calls): unknown {
  return calls.explain().map(({ service, inFlightMax, instances }) => ({
    service,
    inFlightMax,
    instances: instances.map(({ id, breaker, inFlight }) => ({ id, breaker, inFlight })),
  }));
}
