import { refusal } from '../../../application/service/index.ts';
import { addressKey, HoldfastError, must } from '../../../foundation/std/index.ts';
import { isHttpsClient } from '../../../foundation/tls/index.ts';
import { currentContext, type GrpcConnections, runInContext } from '../../../network/calls/index.ts';
import type { ServerCall } from '../../../network/grpc/index.ts';
import { identityHeader } from '../../../network/identity/index.ts';
import { type ActiveGatewayConfig, isServiceRouteMatch } from '../active-config.ts';
import { admitGatewayRequest } from '../admission.ts';
import type { ResolvedRouteConfig } from '../config/index.ts';
import { loadBalancerHashKeyOf } from '../core/client.ts';
import { droppedRequestHeaders, requestHeadersDroppedWithToken } from '../forward/headers.ts';
import { clientAddressFromProxyHeaders } from '../forwarded.ts';
import { type GatewayRefusal, invalidTokenRefusal, missingTokenRefusal } from '../refusals.ts';
import { type AuthenticatedUser, parseBearerToken, shouldDropBearerToken } from '../users.ts';
import { ForwardedGrpcCall } from './forwarded-call.ts';
import { forwardedGrpcRequestHeaders } from './headers.ts';

/** Matches only `/package.Service/Method`, so that an ambiguous path is never routed. */
const procedurePath = /^\/\w[\w.]*\/\w+$/;

/**
 * Forwards a gRPC call to the service of its path, after the route's authentication, rate limit and
 * concurrency limit. The path is never stripped, and the client sets the deadline.
 */
export async function forwardGrpc(
  client: ServerCall,
  activeConfig: ActiveGatewayConfig,
  connections: GrpcConnections,
): Promise<void> {
  const path = client.headers[':path'] ?? '';
  const found = procedurePath.test(path) ? activeConfig.table.find('POST', path) : undefined;
  if (found === undefined || !isServiceRouteMatch(found) || found.route.transaction !== undefined) {
    client.fail(new HoldfastError('unimplemented', `No route leads to ${path.slice(0, 200)}.`));
    return;
  }
  client.procedure = found.route.template.slice(1);
  try {
    const user = await userOf(client, found.route, activeConfig);
    // The stream may have been reset meanwhile, even in the same read that opened it.
    if (!client.stream.closed) passOn(client, found.route, user, activeConfig, connections);
  } catch (error) {
    client.fail(error);
  }
}

/** Returns undefined if the route needs no authentication. Throws `unauthenticated`. */
async function userOf(
  { headers }: ServerCall,
  { auth, service }: ResolvedRouteConfig,
  { users, options }: ActiveGatewayConfig,
): Promise<AuthenticatedUser | undefined> {
  if (auth === 'none' || options.isLab) return undefined;
  if (headers.authorization === undefined) {
    if (auth === 'optional') return undefined;
    throw errorOf(missingTokenRefusal);
  }
  const known = must(users, 'users where a route asks for them');
  const user = await known.recognise(parseBearerToken(headers.authorization), service);
  if (user === null) throw errorOf(invalidTokenRefusal);
  return user;
}

function passOn(
  client: ServerCall,
  route: ResolvedRouteConfig,
  user: AuthenticatedUser | undefined,
  activeConfig: ActiveGatewayConfig,
  connections: GrpcConnections,
): void {
  const { headers, stream, deadlineMs } = client;
  const path = must(headers[':path'], 'the path of a call');
  const { host, log, isLab, revocations } = activeConfig.options;
  const address = stream.session?.socket.remoteAddress ?? '';
  const forwardedValues = activeConfig.isTrusted(address)
    ? (name: string) => [headers[name] ?? []].flat()
    : undefined;
  const isSecure = isHttpsClient(stream.session?.socket ?? {});
  const origin = clientAddressFromProxyHeaders(
    address,
    headers[':authority'] ?? headers.host,
    isSecure,
    activeConfig.isTrusted,
    forwardedValues,
  );
  const who = { address: addressKey(origin.address), user: user?.identity.user };
  const known = { valueOf: (name: string) => [headers[name]].flat()[0] };
  const admitted = admitGatewayRequest(activeConfig, route, who, known);
  if (typeof admitted !== 'string') throw errorOf(admitted);
  const context = must(currentContext(), 'the context of a call');
  const dropped = shouldDropBearerToken(route, user)
    ? requestHeadersDroppedWithToken
    : droppedRequestHeaders;
  const fields = forwardedGrpcRequestHeaders(headers, client.rawHeaders, dropped);
  for (const line of origin.lines.trimEnd().split('\r\n')) fields.push(...line.split(/: (.*)/s, 2));
  if (user !== undefined) fields.push(identityHeader, user.pass);
  if (isLab && headers['x-user'] !== undefined) fields.push('x-user', String(headers['x-user']));
  const forwarded = new ForwardedGrpcCall(client, {
    context,
    connections,
    path,
    fields,
    key: loadBalancerHashKeyOf(route.hashBy, who, known),
    attemptsMax: route.attemptsMax,
    timeoutMs: deadlineMs === undefined ? undefined : deadlineMs - host.clock.nowMs(),
    responseTimeoutMs: route.ownTimeoutMs,
    messageBytesMax: route.bodyBytesMax,
    attemptBegins: (instance) => activeConfig.countSent(route, instance),
    failed: (error) =>
      runInContext(context, () => log.error({ procedure: path.slice(1), status: 'error', error })),
  });
  const load = activeConfig.loadOf(route);
  load.begin();
  // The latency is not recorded, because the call may have been a long-lived stream.
  stream.once('close', () => load.end());
  forwarded.start(load.upstream);
  if (user === undefined) return;

  const response = {
    hasBegun: () => stream.headersSent,
    cut: () => forwarded.refuse(errorOf(invalidTokenRefusal)),
  };
  revocations.watch(response, user.identity);
  stream.once('close', () => revocations.forget(response));
}

/**
 * Converts an HTTP refusal to a gRPC error, since the gateway refuses requests for the same reasons in both
 * protocols.
 */
function errorOf({ status, message, retryAfterS }: GatewayRefusal): HoldfastError {
  const options = retryAfterS === undefined ? {} : { retryAfterMs: retryAfterS * 1_000 };
  return new HoldfastError(refusal(status, message).code, message, options);
}
