import type { Clock } from '../../../foundation/host/index.ts';
import type { Observe } from '../../../foundation/std/index.ts';
import type { Meter } from '../../../foundation/telemetry/index.ts';
import type {
  AttemptEnded,
  CallEnded,
  Calls,
  CallsEvent,
  UpstreamState,
} from '../../../network/calls/index.ts';
import { grpcStatusName } from './status.ts';

/** Records the rate, errors and duration of outgoing calls, by service name. */
export function callMetrics(meter: Meter): Observe<CallsEvent> {
  const overHttp = meter.histogram(
    {
      name: 'http.client.request.duration',
      unit: 's',
      description: 'Attempts over HTTP, until their response.',
    },
    ['http.request.method', 'server.address', 'http.response.status_code', 'error.type'],
  );
  const overGrpc = meter.histogram(
    {
      name: 'rpc.client.call.duration',
      unit: 's',
      description: 'Attempts over gRPC, until their response.',
    },
    ['rpc.system.name', 'rpc.method', 'server.address', 'rpc.response.status_code', 'error.type'],
  );
  const attempts = meter.counter(
    { name: 'holdfast.call.attempts', unit: '{attempt}', description: 'Attempts, by how they ended.' },
    ['holdfast.upstream', 'holdfast.instance', 'holdfast.result'],
  );
  const calls = meter.histogram(
    { name: 'holdfast.call.duration', unit: 's', description: 'Calls, with all their attempts.' },
    ['holdfast.upstream', 'error.type'],
  );
  const retries = meter.counter(
    {
      name: 'holdfast.call.retries',
      unit: '{attempt}',
      description: 'Attempts after the first of a call.',
    },
    ['holdfast.upstream'],
  );
  const seriesOf = (service: string, operation: string, status?: number, error?: string) =>
    operation.includes('/')
      ? overGrpc.of(
          'grpc',
          operation,
          service,
          status === undefined ? undefined : grpcStatusName(status),
          error,
        )
      : overHttp.of(operation, service, status, error);
  const attemptEnded = ({ service, instance, operation, status, result, waitedMs }: AttemptEnded): void => {
    seriesOf(service, operation, status, result === 'ok' ? undefined : result).record(waitedMs / 1e3);
    attempts.of(service, instance, result).add();
  };
  const callEnded = ({ service, operation, attempts: count, latencyMs, error }: CallEnded): void => {
    calls.of(service, error?.code).record(latencyMs / 1e3);
    // A call that made no attempt is recorded too. Otherwise a service without instances would look like one
    // without traffic.
    if (count === 0) seriesOf(service, operation, undefined, error?.code).record(latencyMs / 1e3);
    if (count > 1) retries.of(service).add(count - 1);
  };
  return (event) => {
    if (event.type === 'attempt-ended') attemptEnded(event);
    else if (event.type === 'call-ended') callEnded(event);
  };
}

/** Registers metrics of the upstreams' state, which are read at collection time. */
export function registerUpstreamMetrics(meter: Meter, calls: Calls, clock: Clock): void {
  const upstreams = explained(calls, clock);
  const ofService = (
    name: string,
    unit: string,
    description: string,
    read: (of: UpstreamState) => number,
  ) =>
    meter.gauge({ name: `holdfast.call.${name}`, unit, description }, ['holdfast.upstream'], (report) => {
      for (const upstream of upstreams()) report(read(upstream), upstream.service);
    });
  type InstanceState = UpstreamState['instances'][number];
  const ofInstance = (
    name: string,
    unit: string,
    description: string,
    read: (of: InstanceState) => number,
  ) =>
    meter.gauge(
      { name: `holdfast.instance.${name}`, unit, description },
      ['holdfast.upstream', 'holdfast.instance'],
      (report) => {
        for (const { service, instances } of upstreams()) {
          for (const instance of instances) report(read(instance), service, instance.id);
        }
      },
    );

  ofService('retries.left', '{attempt}', 'Retries that the budget allows now.', (of) => of.retriesLeft);
  ofService('queued', '{call}', 'Calls that wait for an instance with capacity.', (of) => of.queued);
  ofService(
    'in_flight.max',
    '{call}',
    'Calls that may be in flight at one instance.',
    (of) => of.inFlightMax,
  );
  ofInstance('in_flight', '{call}', 'Calls in flight at the instance.', (of) => of.inFlight + of.streams);
  ofInstance('latency', 's', 'What is expected of its next response.', (of) => of.latencyMs / 1e3);
  ofInstance('breaker', '1', 'Its circuit breaker: 0 closed, 1 half-open, 2 open.', (of) =>
    ['closed', 'half-open', 'open'].indexOf(of.breaker),
  );
}

/** Caches the snapshot, so that metrics that are collected together share one. */
function explained(calls: Calls, clock: Clock): () => readonly UpstreamState[] {
  let lookedAtMs = Number.NEGATIVE_INFINITY;
  let states: readonly UpstreamState[] = [];
  return () => {
    const nowMs = clock.nowMs();
    if (nowMs - lookedAtMs > 50) {
      lookedAtMs = nowMs;
      states = calls.explain();
    }
    return states;
  };
}
