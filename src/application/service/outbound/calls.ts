import type { FastifyInstance, onRequestHookHandler } from 'fastify';
import { describeError, HoldfastError } from '../../../foundation/std/index.ts';
import type { Logger } from '../../../foundation/telemetry/index.ts';
import type { Calls, CallsEvent, UpstreamPolicy } from '../../../network/calls/index.ts';
import { internalPrefix } from '../paths.ts';

/** The services that this one calls: a list of names, or a policy for each name. */
export type Upstreams = readonly string[] | Readonly<Record<string, UpstreamPolicy>>;

export function upstreamPoliciesOf(upstreams: Upstreams): Readonly<Record<string, UpstreamPolicy>> {
  return Array.isArray(upstreams) ? {} : (upstreams as Readonly<Record<string, UpstreamPolicy>>);
}

export function upstreamNamesOf(upstreams: Upstreams): readonly string[] {
  return Array.isArray(upstreams) ? upstreams : Object.keys(upstreams);
}

/**
 * GET `/_holdfast/calls?service=echo-a` reports this process's view of the services that it calls, and its
 * routing decisions.
 */
export const upstreamStatusPath = `${internalPrefix}calls`;

export function addUpstreamStatusRoute(
  app: FastifyInstance,
  all: readonly Calls[],
  requireKey: onRequestHookHandler,
): void {
  app.get<{ Querystring: { service?: unknown } }>(
    upstreamStatusPath,
    { onRequest: requireKey },
    (request) => {
      const { service } = request.query;
      if (service === undefined) return { upstreams: all.flatMap((calls) => calls.explain()) };
      if (typeof service === 'string') return { upstreams: all.flatMap((calls) => calls.explain(service)) };
      throw new HoldfastError('invalid_argument', 'Name one service: ?service=echo-a');
    },
  );
}

/** Logs state changes of upstream instances. */
export function logUpstreamChanges(event: CallsEvent, log: Logger): void {
  switch (event.type) {
    case 'attempt-ended': {
      if (!log.enables('debug')) return;
      const { service, instance, attempt, by, passedOver, result, latencyMs, error } = event;
      const passed = passedOver?.map((each) => `${each.instance} (${each.why})`).join(', ');
      const fields = { of: service, instance, attempt, by, passed_over: passed, result };
      const why = error === undefined ? {} : { error: describeError(error) };
      log.debug('attempt', { ...fields, latency_ms: Math.round(latencyMs), ...why });
      return;
    }
    case 'ejected': {
      const { service, instance, address, why, forMs } = event;
      const seconds = (forMs / 1_000).toFixed(1);
      const error = `Tripped the circuit for ${service} at ${address} for ${seconds} s: ${why}.`;
      log.warn({ status: 'ejected', instance, error });
      return;
    }
    case 'probing':
      log.info('probing', { of: event.service, instance: event.instance });
      return;
    case 'restored':
      log.info('restored', { of: event.service, instance: event.instance, why: event.why });
      return;
    default:
  }
}

/** Base URLs by service: `{ 'echo-a': 'http://127.0.0.1:8080' }`. Undefined uses the registry. */
export type Addresses = Readonly<Record<string, string | undefined>>;

/** The base addresses of each service's instances. */
export type DefaultAddresses = Readonly<Record<string, readonly string[]>>;
