import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { keyHeaders } from '../../foundation/cluster-key/index.ts';
import { HoldfastError } from '../../foundation/std/index.ts';
import {
  crossSiteCredentialsError,
  hasUnapprovedCredentials,
  type ServiceContext,
} from '../service/index.ts';
import type { CoordinatorOptions, TransactionCoordinator } from './coordinator/coordinator.ts';
import { hashTransactionKey, routeKeyOf, transactionNotFoundError } from './coordinator/log.ts';
import { prepareCoordinator, serveTransactionCoordinator } from './coordinator/open.ts';
import { type TransactionStatus, transactionDetailsOf, transactionStatusOf } from './coordinator/status.ts';
import type { TransactionDefinition } from './define.ts';
import { transactionApiMisuseError } from './errors.ts';
import { limits } from './limits.ts';
import { isTransactionId, transactionEndpointPaths } from './wire.ts';

/** The sender of a request, as verified by the gateway. */
export interface RouteCaller {
  /** Undefined if the route does not look at tokens, or the request has none. */
  readonly user: { readonly id: string; readonly claims: Readonly<Record<string, unknown>> } | undefined;
  /** With `AUTH=lab` nothing is verified, and `user` is what the header X-User says. */
  readonly isLab: boolean;
}

export interface RouteRequest extends RouteCaller {
  readonly params: Readonly<Record<string, string>>;
  readonly query: Readonly<Record<string, string | string[] | undefined>>;
  readonly body: unknown;
}

/** The default export of a module that a gateway route names as its `transaction`. */
export interface TransactionRoute {
  /** Every transaction that `start` may choose, or that may still be unfinished. */
  readonly transactions: readonly TransactionDefinition[];
  /** Authorizes a request and chooses its transaction. It rejects one by throwing a `HoldfastError`. */
  start(request: RouteRequest, context: ServiceContext): Started | Promise<Started>;
  /** Returns whether a caller other than the user who started the transaction may cancel it. */
  mayCancel?(caller: RouteCaller): boolean;
  /** Services with coordinators of their own, whose transactions `GET /transactions/<id>` shows too. */
  readonly alsoShow?: readonly string[] | undefined;
}

interface Started {
  readonly transaction: TransactionDefinition;
  readonly input: unknown;
}

/** Declares what a gateway route does. It responds 204 to a two-phase commit, and 202 to a saga. */
export const defineTransactionRoute = (route: TransactionRoute): TransactionRoute => route;

/** @internal A request as routed by the gateway. `target` is a module, `status` or `cancel`. */
export interface RoutedRequest extends RouteCaller, Pick<RouteRequest, 'params'> {
  readonly target: string;
  /**
   * The user's id, if the request's token is revoked. The request is then accepted only as a repeat of a
   * request that this user has sent before.
   */
  readonly revokedUser?: string | undefined;
}

/**
 * Serves the requests that a gateway passes to its coordinator. `routedOf` throws for any other request.
 * @internal
 */
export async function serveTransactionRoutes(
  app: FastifyInstance,
  context: ServiceContext,
  routes: ReadonlyMap<string, TransactionRoute>,
  { routedOf, ...options }: CoordinatorOptions & { routedOf(request: FastifyRequest): RoutedRequest },
): Promise<void> {
  const all = [...routes.values()];
  const definitions = Object.fromEntries(all.flatMap(({ transactions }) => transactions).entries());
  const { coordinator } = serveTransactionCoordinator(
    app,
    context,
    await prepareCoordinator(context, definitions, options),
  );
  const others = [...new Set(all.flatMap(({ alsoShow = [] }) => alsoShow))];

  app.all('/*', async (request, reply) => {
    const routed = routedOf(request);
    // A proxy or an embedding server may have admitted the request because of a cookie.
    if (hasUnapprovedCredentials(request.raw)) throw crossSiteCredentialsError();

    const { target } = routed;
    const { id = '' } = routed.params;
    const targetRoute = routes.get(target);

    if (routed.revokedUser !== undefined) return repeat(coordinator, targetRoute, routed, request, reply);
    if (target === 'status') return findStatus(context, coordinator, others, id);
    if (target !== 'cancel') return start(context, coordinator, targetRoute, routed, request, reply);

    const { name, startedBy } = await coordinator.log.get(id);
    reply.header('x-transaction-id', id);

    const own = all.filter(({ transactions }) => transactions.some((each) => each.name === name));
    const isOwner = startedBy === undefined || startedBy === routed.user?.id;
    if (!isOwner && !own.some((route) => route.mayCancel?.(routed) === true)) {
      const code = routed.user === undefined ? 'unauthenticated' : 'permission_denied';
      throw new HoldfastError(code, 'Only the user who started a transaction may cancel it.');
    }

    if (await coordinator.cancel(id)) return accepted(reply, id);
    throw new HoldfastError('aborted', 'The transaction can no longer be cancelled.');
  });
}

async function start(
  context: ServiceContext,
  coordinator: TransactionCoordinator,
  route: TransactionRoute | undefined,
  { user, isLab, params }: RoutedRequest,
  { query, body, headers }: FastifyRequest,
  reply: FastifyReply,
): Promise<FastifyReply> {
  if (route === undefined) throw new HoldfastError('unavailable', 'The route is being loaded: try again.');

  const request = { user, isLab, params, query: query as RouteRequest['query'], body };
  const { transaction, input } = await route.start(request, context);
  if (!route.transactions.includes(transaction)) {
    throw transactionApiMisuseError(
      `The route chose ${transaction?.name}, which is not among its transactions.`,
    );
  }

  const options = { key: keyOf(user?.id, headers), startedBy: user?.id };
  const id = await coordinator.clientOf(transaction).start(input, options);
  return respond(coordinator, transaction, id, reply);
}

async function repeat(
  coordinator: TransactionCoordinator,
  route: TransactionRoute | undefined,
  { revokedUser }: RoutedRequest,
  { headers }: FastifyRequest,
  reply: FastifyReply,
): Promise<FastifyReply> {
  const key = keyOf(revokedUser, headers) ?? '';
  for (const transaction of route?.transactions ?? []) {
    const first = await coordinator.log.findByKey(hashTransactionKey(transaction.name, key));
    if (first !== undefined) return respond(coordinator, transaction, first.id, reply);
  }
  reply.header('www-authenticate', 'Bearer error="invalid_token"');
  throw new HoldfastError('unauthenticated', 'Invalid auth. credentials.');
}

/**
 * The idempotency key is scoped to the user, so that one user's key can never refer to another user's
 * transaction.
 */
function keyOf(user: string | undefined, headers: FastifyRequest['headers']): string | undefined {
  const given = headers['idempotency-key'];
  return given ? routeKeyOf(user, given) : undefined;
}

async function respond(
  coordinator: TransactionCoordinator,
  transaction: TransactionDefinition,
  id: string,
  reply: FastifyReply,
): Promise<FastifyReply> {
  reply.header('x-transaction-id', id);
  if (transaction.kind === 'saga') return accepted(reply, id);
  await coordinator.clientOf(transaction).wait(id);
  return reply.code(204).send();
}

const accepted = (reply: FastifyReply, id: string): FastifyReply =>
  reply.code(202).header('location', `/transactions/${id}`).send({ transaction_id: id });

async function findStatus(
  { calls, env }: ServiceContext,
  coordinator: TransactionCoordinator,
  others: readonly string[],
  id: string,
): Promise<TransactionStatus> {
  if (!isTransactionId(id)) throw transactionNotFoundError(id);
  const [record] = await coordinator.log.find([id]);
  if (record !== undefined) return transactionStatusOf(transactionDetailsOf(record));

  const headers = keyHeaders(env.clusterKey);
  const request = {
    path: `${transactionEndpointPaths.transactions}/${id}`,
    headers,
    timeoutMs: limits.participantTimeoutMs,
  };
  const responses = await Promise.all(
    others.map((name) => calls.request(name, request).catch(() => undefined)),
  );

  const found = responses.find((response) => response?.status === 200);
  if (found !== undefined) return transactionStatusOf(found.json() as TransactionStatus);
  if (responses.every((response) => response?.status === 404)) throw transactionNotFoundError(id);

  const text = 'A service that may have this transaction is unavailable: try again in a moment.';
  throw new HoldfastError('unavailable', text, { retryAfterMs: 1_000 });
}
