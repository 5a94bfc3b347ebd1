import { hash, timingSafeEqual } from 'node:crypto';
import type { IncomingHttpHeaders } from 'node:http';
import type { onRequestHookHandler } from 'fastify';
import { acceptedClusterKeys } from '../../../foundation/cluster-key/index.ts';
import type { Host } from '../../../foundation/host/index.ts';
import { HoldfastError, keyHeader } from '../../../foundation/std/index.ts';
import type { ServiceEnvironment } from '../settings/environment.ts';
import { type AllowedCallers, callerCheck } from './callers.ts';
import { refuseCrossSite } from './cross-site.ts';

/** The part of a service's context that its guards need. */
export interface GuardContext {
  readonly env: Pick<ServiceEnvironment, 'clusterKey' | 'hasMadeUpKey' | 'metricsToken'>;
  readonly host: Pick<Host, 'serviceName'>;
}

/**
 * Guards internal endpoints, as a route's `onRequest` hook: `app.put('/internal', { onRequest: requireKey },
 * ...)`. On loopback without a cluster key, all requests pass except cross-origin browser requests. The
 * caller must also be one of `callers`.
 */
export function clusterKeyGuard(
  { env: { clusterKey, hasMadeUpKey }, host }: GuardContext,
  callers?: AllowedCallers,
  list?: string,
): onRequestHookHandler {
  const hasKey = keyCheck(clusterKey);
  const checkCaller = callerCheck(host, callers, list);
  const refusal = hasMadeUpKey
    ? 'This endpoint is internal, and closed because the service listens beyond loopback without CLUSTER_KEY.'
    : `This endpoint is internal: send the cluster key in the header ${keyHeader}.`;

  return function (request, reply, done) {
    try {
      if (!hasKey(request.headers)) throw new HoldfastError('unauthenticated', refusal);
      checkCaller(request);
    } catch (error) {
      return done(error as HoldfastError);
    }
    if (clusterKey === undefined) refuseCrossSite.call(this, request, reply, done);
    else done();
  };
}

const bearerOf = ({ authorization = '' }: IncomingHttpHeaders): string | undefined =>
  /^Bearer +(\S+)$/i.exec(authorization)?.[1];

export function hasMetricsToken(headers: IncomingHttpHeaders, token: string | undefined): boolean {
  return token !== undefined && timingSafeEqual(digest(bearerOf(headers) ?? ''), digest(token));
}

/** Guards the metrics. A scraper sends the metrics token, or the cluster key, as `Authorization: Bearer`. */
export function metricsScraperGuard(context: GuardContext): onRequestHookHandler {
  const { metricsToken } = context.env;
  const list = 'the readers of its metrics: send HOLDFAST_METRICS_TOKEN';
  const guard = clusterKeyGuard(context, undefined, list);
  return function (request, reply, done) {
    const { headers } = request;
    if (hasMetricsToken(headers, metricsToken)) return done();
    const bearer = bearerOf(headers);
    if (bearer !== undefined) headers[keyHeader] ??= bearer;
    guard.call(this, request, reply, done);
  };
}

/**
 * Whether a request, over HTTP or gRPC, carries the cluster key. If no key is configured, every request
 * passes. The comparison takes constant time.
 */
export function keyCheck(clusterKey: string | undefined): (headers: IncomingHttpHeaders) => boolean {
  if (clusterKey === undefined) return () => true;
  const only = [digest(clusterKey)];
  return (headers) => {
    const given = headers[keyHeader];
    if (typeof given !== 'string') return false;
    const sent = digest(given);
    return (acceptedClusterKeys(clusterKey)?.map(digest) ?? only).some((each) =>
      timingSafeEqual(sent, each),
    );
  };
}

/** Hashing gives equal lengths, which the constant-time comparison needs. */
const digest = (key: string): Buffer => hash('sha256', key, 'buffer');
