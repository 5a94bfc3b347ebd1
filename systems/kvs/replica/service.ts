import type { FastifyInstance } from 'fastify';
import { openStore } from 'holdfast/replicas';
import { defineService, type ServiceContext, type ServiceDefinition } from 'holdfast/service';
import { mainInstanceName } from './address.ts';
import { addKvsBodyParser } from './body.ts';
import type { KvsEnvironment, KvsInstanceMode } from './environment.ts';
import { addKeyValueRoutes } from './key-routes.ts';
import { addStatelessRoutes } from './plain-routes.ts';
import { bytesPerMiB, defaultQuotaBytes } from './quota.ts';
import { KvsResponseSender } from './responses.ts';
import { addKvsKeyVersionRoute } from './version-route.ts';
import { addMembershipRoutes } from './view-routes.ts';

export interface KvsOptions {
  readonly environment: KvsEnvironment;
  /** Ends the process at once, because no further write may be acknowledged. */
  readonly end: () => void;
}

/** The key-value store: by itself, as one of several replicas, or as a proxy of another instance. */
export function kvsService({ environment, end }: KvsOptions): ServiceDefinition {
  const { mode } = environment;
  const definition = { name: 'kvs', errorBody: ({ message }: { message: string }) => ({ error: message }) };
  if (mode.kind === 'proxy') {
    return defineService({
      ...definition,
      // There is only one upstream instance, so ejecting it from load balancing gains nothing.
      upstreams: { [mainInstanceName]: { eject: false } },
      addresses: () => ({ [mainInstanceName]: `http://${mode.to}` }),
      async http(app, { calls, log }) {
        const { addProxyRoutes } = await import('./proxy-routes.ts');
        addProxyRoutes(app, calls);
        log.info('this proxy passes every request on', { to: mode.to });
      },
    });
  }
  return defineService({
    ...definition,
    calls: false,
    async http(app, context) {
      app.register(async (scope) => addStatelessRoutes(scope));
      await addStore(app, context, { environment, end, mode });
    },
  });
}

/** The specification's replicas have no key, and accept each other on any address. */
const specifiedEnvironmentOf = ({ env }: ServiceContext): ServiceContext['env'] =>
  env.hasMadeUpKey ? { ...env, clusterKey: undefined, hasMadeUpKey: false } : env;

async function addStore(
  app: FastifyInstance,
  context: ServiceContext,
  options: KvsOptions & { readonly mode: Exclude<KvsInstanceMode, { kind: 'proxy' }> },
): Promise<void> {
  const { environment, mode, end } = options;
  const isReplicated = mode.kind === 'replica';
  const { folder, causalWaitMs, antiEntropyMs, quotaMiB } = environment;
  const quotaBytes = quotaMiB === undefined ? defaultQuotaBytes() : quotaMiB * bytesPerMiB;
  const place = { address: mode.address, members: isReplicated ? mode.members : [], folder };
  const env = specifiedEnvironmentOf(context);
  const store = await openStore(
    app,
    { ...context, env },
    {
      ...place,
      name: environment.storeName,
      causalWaitMs,
      antiEntropyMs,
      quotaBytes,
      onFatal: end,
    },
  );
  app.register(async (scope) => {
    addKvsBodyParser(scope);
    const routes = addKeyValueRoutes(scope, store, new KvsResponseSender({ isReplicated }));
    await context.serveDirectly?.(routes);
    if (isReplicated) addMembershipRoutes(scope, store, context);
    addKvsKeyVersionRoute(scope, store, context);
  });
  if (!isReplicated) return;
  const { log } = context;
  if (mode.isAdded) log.info('its own address was added to VIEW', { address: mode.address });
  if (env.clusterKey === undefined) {
    log.warn({ error: 'CLUSTER_KEY is not set: peers are accepted without authentication.' });
  }
}
