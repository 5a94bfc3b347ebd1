import type { FastifyInstance } from 'fastify';
import { HoldfastError } from 'holdfast';
import type { ServiceContext } from 'holdfast/service';
import type { AccountLifecycle } from './accounts.ts';

/** Registers the route of `holdfast barbershop admin`. */
export function addGrantAdminRoute(
  app: FastifyInstance,
  accounts: AccountLifecycle,
  context: ServiceContext,
): void {
  const path = '/_holdfast/admins/:username';
  app.put<{ Params: { username: string } }>(path, { onRequest: context.requireKey }, async ({ params }) => {
    requireClusterKey(context);
    const admin = await accounts.makeAdmin(params.username);
    if (admin === undefined) throw new HoldfastError('not_found', 'User not found.');
    return { user_id: admin.id, username: admin.username };
  });
}

export function requireClusterKey({ env }: Pick<ServiceContext, 'env'>): void {
  if (env.clusterKey !== undefined) return;
  const text = 'Without a cluster key anyone could make admins: start the service with CLUSTER_KEY.';
  throw new HoldfastError('permission_denied', text);
}
