import { createHash, timingSafeEqual } from 'node:crypto';
import type { IncomingHttpHeaders } from 'node:http';
import type { onRequestHookHandler } from 'fastify';
import { HoldfastError, keyHeader } from '../../foundation/std/index.ts';
import { refuseCrossSite } from './cross-site.ts';

/**
 * Guards internal endpoints, as a route's `onRequest` hook: `app.put('/internal', { onRequest: requireKey },
 * ...)`. Without a cluster key all requests pass except cross-origin browser requests. The comparison takes
 * constant time.
 */
export function keyGuard(clusterKey: string | undefined): onRequestHookHandler {
  if (clusterKey === undefined) return refuseCrossSite;
  const isAllowed = keyCheck(clusterKey);
  return (request, _reply, done) => {
    if (isAllowed(request.headers)) {
      done();
      return;
    }
    const text = `This endpoint is internal: send the cluster key in the header ${keyHeader}.`;
    done(new HoldfastError('unauthenticated', text));
  };
}

/** Like `keyGuard`, but also accepts the key as `Authorization: Bearer <key>`, for metrics scrapers. */
export function scraperGuard(clusterKey: string | undefined): onRequestHookHandler {
  const guard = keyGuard(clusterKey);
  return function (request, reply, done) {
    const { headers } = request;
    const bearer = /^Bearer +(\S+)$/i.exec(headers.authorization ?? '')?.[1];
    if (bearer !== undefined) headers[keyHeader] ??= bearer;
    guard.call(this, request, reply, done);
  };
}

/** Whether a request, over HTTP or gRPC, brings the cluster key. Without one every request passes. */
export function keyCheck(clusterKey: string | undefined): (headers: IncomingHttpHeaders) => boolean {
  if (clusterKey === undefined) return () => true;
  const expected = digest(clusterKey);
  return (headers) => {
    const given = headers[keyHeader];
    return typeof given === 'string' && timingSafeEqual(digest(given), expected);
  };
}

/** Hashing gives equal lengths, which the constant-time comparison needs. */
function digest(key: string): Buffer {
  return createHash('sha256').update(key).digest();
}
