import type { Span } from '../../../foundation/telemetry/index.ts';
import type { AttemptEnded, CallEnded } from '../../../network/calls/index.ts';
import { grpcStatusName } from './status.ts';

interface Place {
  readonly traceId: string;
  readonly parent: string | undefined;
  /** The offset from this host's monotonic time to wall-clock time. */
  readonly offsetMs: number;
}

/** The span of a whole call, with its outcome, which is the parent of its attempts. */
export function traceSpanOfCall(call: CallEnded, place: Place & { readonly spanId: string }): Span {
  const { service, operation, attempts, endedAtMs, latencyMs, error } = call;
  return {
    traceId: place.traceId,
    spanId: place.spanId,
    parentSpanId: place.parent,
    name: `call ${service}`,
    kind: 'internal',
    startMs: place.offsetMs + endedAtMs - latencyMs,
    endMs: place.offsetMs + endedAtMs,
    attributes: {
      'holdfast.upstream': service,
      'holdfast.operation': operation,
      'holdfast.attempts': attempts,
      ...(error === undefined ? {} : { 'error.type': error.code }),
    },
    error: error?.message,
  };
}

/** The span of one attempt: its instance, why that was chosen, which were skipped, and the outcome. */
export function traceSpanOfAttempt(attempt: AttemptEnded, { traceId, parent, offsetMs }: Place): Span {
  const { service, instance, host, port, operation, by, passedOver, endedAtMs, latencyMs } = attempt;
  const { result, error, spanId } = attempt;
  // A call to one named instance, such as a leader, leaves the balancer nothing to choose.
  const isAddressed = service === instance;
  const passed = passedOver?.map((each) => `${each.instance} (${each.why})`).join(', ');
  return {
    traceId,
    spanId,
    parentSpanId: parent,
    name: `${operation} ${service}`,
    kind: 'client',
    startMs: offsetMs + endedAtMs - latencyMs,
    endMs: offsetMs + endedAtMs,
    attributes: {
      ...protocolOf(attempt),
      'server.address': host,
      'server.port': port,
      'holdfast.upstream': service,
      'holdfast.instance': instance,
      'holdfast.attempt': attempt.attempt,
      ...(isAddressed ? {} : { 'holdfast.chosen_by': by }),
      ...(passed === undefined ? {} : { 'holdfast.passed_over': passed }),
      'holdfast.result': result,
      ...(result === 'ok' ? {} : { 'error.type': error?.code ?? result }),
    },
    error: result === 'ok' ? undefined : (error?.message ?? ''),
  };
}

function protocolOf({ operation, status }: AttemptEnded): Record<string, string | number> {
  if (operation.includes('/')) {
    const outcome = status === undefined ? {} : { 'rpc.response.status_code': grpcStatusName(status) };
    return { 'rpc.system.name': 'grpc', 'rpc.method': operation, ...outcome };
  }
  const outcome = status === undefined ? {} : { 'http.response.status_code': status };
  return { 'http.request.method': operation, ...outcome };
}
