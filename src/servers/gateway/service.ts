import type { FastifyInstance, FastifyRequest } from 'fastify';
import { settlesWithin } from '../../application/background/index.ts';
import {
  admitsLabClients,
  defineService,
  isLabMode,
  type ServiceContext,
  type ServiceDefinition,
} from '../../application/service/index.ts';
import type { Clock } from '../../foundation/host/index.ts';
import { must } from '../../foundation/std/index.ts';
import type { Logger } from '../../foundation/telemetry/index.ts';
import type { ServerCall } from '../../network/grpc/index.ts';
import { KeySet } from '../../network/identity/index.ts';
import { type ActiveConfigOptions, ActiveGatewayConfig, isServiceRouteMatch } from './active-config.ts';
import type { GatewayConfigSource, GatewayRules } from './config/index.ts';
import { TransactionCoordinatorThread } from './coordinator/thread.ts';
import { ConnectionPool } from './forward/pool.ts';
import { GatewayHttpServer } from './front.ts';
import { frontPageOf } from './front-page.ts';
import { limits } from './limits.ts';
import { Revocations } from './revocations/revocations.ts';
import { addRevocationRoute } from './revocations/route.ts';
import type { RevocationStore } from './revocations/store.ts';
import { gatewayState } from './state.ts';
import { identityKeysPath } from './users.ts';
import { type CrossWorkerState, createCrossWorkerState } from './workers/sharing.ts';
import { WorkerMetrics } from './workers/worker-metrics.ts';
import { GatewayWorkerPool } from './workers/workers.ts';

export interface GatewayOptions {
  /** The keys that sign identities. By default the gateway makes one of its own. */
  readonly keys?: KeySet | undefined;
  /** Returns where revocations are stored. By default they are kept in memory only. */
  readonly revocations?: ((app: FastifyInstance, context: ServiceContext) => RevocationStore) | undefined;
  /** The secret of a transaction coordinator that runs in this process already. */
  readonly coordinatorSecret?: string | undefined;
  /** How often connections are checked. Tests shorten it. */
  readonly checkEveryMs?: number | undefined;
  /** Whether every response has `Connection: close`, as it otherwise has only during a drain. */
  readonly closesConnections?: boolean | undefined;
  /** The shared state, if this gateway is one of several workers. */
  readonly sharing?: CrossWorkerState | undefined;
  /** An additional worker shares the first worker's port and keys, and therefore its registration. */
  readonly isFurtherWorker?: boolean | undefined;
  /** The port on which this gateway starts additional workers. */
  readonly workersAt?: number | undefined;
}

/** Defines the gateway service, which forwards requests to services by path. */
export function gatewayService(
  source: GatewayConfigSource,
  options: GatewayOptions = {},
): ServiceDefinition {
  const { rules, idleTimeoutMs } = source;
  const { checkEveryMs, closesConnections, workersAt } = options;
  let current: ActiveGatewayConfig | undefined;
  return defineService({
    name: 'gateway',
    // The gateway registers in the service registry, so that services can fetch its keys and send it
    // revocations.
    announce: options.isFurtherWorker !== true,
    // While draining, the gateway waits longer than a service before it closes idle connections, because its
    // clients are further away and are not notified of the drain.
    limits: { drainQuietMs: 300 },
    upstreams: rules.upstreams,
    addresses: () => rules.addresses,
    public: { tls: source.tls },
    async forwardGrpc({ calls }) {
      const { forwardGrpc } = await import('./grpc/forward.ts');
      const connections = await calls.grpcConnections();
      const activeConfig = (): ActiveGatewayConfig => must(current, 'rules, once the port is open');
      return Object.assign((call: ServerCall) => forwardGrpc(call, activeConfig(), connections), {
        routes: (path: string) => isServiceRouteMatch(activeConfig().table.find('POST', path)),
      });
    },
    async http(app, context) {
      const { calls, host, log, env, meter, requireKey, serveWith } = context;
      const coordinator = new TransactionCoordinatorThread(context, options.coordinatorSecret);
      app.addHook('onClose', () => coordinator.close());
      coordinator.addRoutes(app);
      await coordinator.adopt(rules.transactions);
      const sharing = options.sharing ?? (await createCrossWorkerState(1, host.random));
      const keys = options.keys ?? new KeySet([sharing.signingKey]);
      const isLab = isLabMode(env);
      warnAtStart(rules, isLab, log);

      const pool = new ConnectionPool(host.clock);
      const store = options.revocations?.(app, context);
      const revocations = new Revocations(host.clock, sharing.revocations, store);
      const parts = { host, calls, log, keys, isLab, sharing, coordinator, pool, revocations };
      const activeConfig = new ActiveGatewayConfig({ ...parts, ...localClientOptionsOf(env) }, rules);
      current = activeConfig;
      const metrics = new WorkerMetrics(host.clock, meter, sharing);
      serveWith((port) => {
        const connections = { idleTimeoutMs, checkEveryMs, closesConnections };
        const front = new GatewayHttpServer({ activeConfig, port, ...connections });
        if (workersAt === undefined) return front;
        return new GatewayWorkerPool({ clock: host.clock, log, sharing, port: workersAt }).join(front);
      });
      const rulesNow = followRules(source, activeConfig, context);
      app.get('/_holdfast/gateway', { onRequest: requireKey }, () => gatewayState(rulesNow(), source.file));
      app.addHook('onClose', async () => {
        source.close();
        revocations.close();
        metrics.close();
      });
      app.get('/status', status);
      app.get(identityKeysPath, () => keys.publicKeys);
      addRevocationRoute(app, context, revocations, rulesNow);
      if (rules.auth !== undefined) await readRevocationsAtStart(host.clock, revocations, store);
    },
  });
}

/** Rejects if the store is refused. During an outage the gateway starts, and serves its public routes. */
async function readRevocationsAtStart(
  clock: Clock,
  revocations: Revocations,
  store: RevocationStore | undefined,
): Promise<void> {
  const read = Promise.all([store?.check?.(), revocations.follow()]);
  if (await settlesWithin(clock, read, limits.revocationsAwaitedMs)) await read;
}

/** Adopts every change of the rules, and returns a function that gives the current ones. */
function followRules(
  source: GatewayConfigSource,
  activeConfig: ActiveGatewayConfig,
  context: ServiceContext,
): () => GatewayRules {
  const { coordinator, host, log } = activeConfig.options;
  const atStart = source.rules;
  let now = atStart;
  allowTimeOfRoutes(atStart, context);

  source.watch({
    clock: host.clock,
    changed(next) {
      now = next;
      warnAfterChange(atStart, next, log);
      allowTimeOfRoutes(next, context);
      activeConfig.adopt(next);
      coordinator.adopt(next.transactions).catch((error) => log.error({ status: 'error', error }));
      log.info('rules changed', { routes: next.routes.length });
    },
    refused: (why) => log.error({ status: 'rules not changed', error: why }),
  });
  return () => now;
}

function allowTimeOfRoutes({ routes }: GatewayRules, context: ServiceContext): void {
  for (const { timeoutMs } of routes) context.allowRequestTime?.(timeoutMs);
}

/** What depends on whether a client calls the gateway by a local name. */
function localClientOptionsOf(
  env: ServiceContext['env'],
): Pick<ActiveConfigOptions, 'refusesForeignHosts' | 'frontPage'> {
  return { refusesForeignHosts: admitsLabClients(env), frontPage: frontPageOf(env) };
}

const status = ({ host }: FastifyRequest) => ({
  message: `API Gateway running at http://${host} is alive!`,
});

function warnAtStart(rules: GatewayRules, isLab: boolean, log: Logger): void {
  if (isLab) log.warn('AUTH=lab: any client may use every route, and say who they are.');
  for (const warning of rules.warnings) log.warn(warning);
}

function warnAfterChange(atStart: GatewayRules, next: GatewayRules, log: Logger): void {
  const hasUrlChanged = JSON.stringify(next.addresses) !== JSON.stringify(atStart.addresses);
  if (hasUrlChanged)
    log.warn({ error: "A change to a service's url takes effect when the gateway restarts." });
  for (const warning of next.warnings) log.warn(warning);
}
