import type { FastifyInstance, FastifyRequest } from 'fastify';
import {
  admitsLabClients,
  callerCheck,
  callerOf,
  defineService,
  everyService,
  isLabMode,
  type ServiceContext,
  type ServiceDefinition,
} from '../../application/service/index.ts';
import type { Clock } from '../../foundation/host/index.ts';
import { HoldfastError, must } from '../../foundation/std/index.ts';
import type { Logger } from '../../foundation/telemetry/index.ts';
import type { ServerCall } from '../../network/grpc/index.ts';
import { KeySet } from '../../network/identity/index.ts';
import { type ActiveConfigOptions, ActiveGatewayConfig, isServiceRouteMatch } from './active-config.ts';
import type { GatewayConfigSource, GatewayRules } from './config/index.ts';
import { TransactionCoordinatorThread } from './coordinator/thread.ts';
import { ConnectionPool } from './forward/pool.ts';
import { GatewayHttpServer } from './front.ts';
import { frontPageOf } from './front-page.ts';
import { forwardGrpc } from './grpc/forward.ts';
import { gatewayState } from './state.ts';
import { identityKeysPath } from './users.ts';
import { type CrossWorkerState, createCrossWorkerState } from './workers/sharing.ts';
import { WorkerMetrics } from './workers/worker-metrics.ts';
import { GatewayWorkerPool } from './workers/workers.ts';

/** Stores revocations outside the gateway, so that its other instances see them and they survive restarts. */
export interface RevocationStore {
  /** Resolves when the other gateway instances have had time to read the revocation. */
  add(user: string, untilMs: number): Promise<void>;
  /**
   * Passes all stored revocations to `apply`, and then resolves. Revocations that are added later are passed
   * to `apply` too.
   */
  follow(apply: (user: string, untilMs: number) => void): Promise<void>;
}

export interface GatewayOptions {
  /** The keys that sign identities. By default the gateway makes one of its own. */
  readonly keys?: KeySet | undefined;
  readonly revocations?: RevocationStore | undefined;
  /** The secret of a transaction coordinator that runs in this process already. */
  readonly coordinatorSecret?: string | undefined;
  /** How often connections are checked. Tests shorten it. */
  readonly checkEveryMs?: number | undefined;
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
  const { rules } = source;
  const { checkEveryMs, workersAt } = options;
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
      const parts = { host, calls, log, keys, isLab, sharing, coordinator, pool };
      const activeConfig = new ActiveGatewayConfig({ ...parts, ...localClientOptionsOf(env) }, rules);
      current = activeConfig;
      const metrics = new WorkerMetrics(host.clock, meter, sharing);
      serveWith((port) => {
        const front = new GatewayHttpServer({ activeConfig, port, checkEveryMs });
        if (workersAt === undefined) return front;
        return new GatewayWorkerPool({ clock: host.clock, log, sharing, port: workersAt }).join(front);
      });
      let now = rules;
      app.get('/_holdfast/gateway', { onRequest: requireKey }, () => gatewayState(now, source.file));
      source.watch({
        clock: host.clock,
        changed(next) {
          now = next;
          warnAfterChange(rules, next, log);
          activeConfig.adopt(next);
          coordinator.adopt(next.transactions).catch((error) => log.error({ status: 'error', error }));
          log.info('rules changed', { routes: next.routes.length });
        },
        refused: (why) => log.error({ status: 'rules not changed', error: why }),
      });
      app.addHook('onClose', async () => {
        source.close();
        activeConfig.close();
        metrics.close();
      });
      app.get('/status', status);
      app.get(identityKeysPath, () => keys.publicKeys);
      await addRevocations(app, context, { activeConfig, rules: () => now, store: options.revocations });
    },
  });
}

/** What depends on whether a client calls the gateway by a local name. */
function localClientOptionsOf(
  env: ServiceContext['env'],
): Pick<ActiveConfigOptions, 'refusesForeignHosts' | 'frontPage'> {
  return { refusesForeignHosts: admitsLabClients(env), frontPage: frontPageOf(env) };
}

interface RevocationParts {
  readonly activeConfig: ActiveGatewayConfig;
  readonly store: RevocationStore | undefined;
  rules(): GatewayRules;
}

async function addRevocations(
  app: FastifyInstance,
  context: ServiceContext,
  { activeConfig, store, rules }: RevocationParts,
): Promise<void> {
  await store?.follow((user, untilMs) => activeConfig.revoke(user, untilMs));

  app.post<{ Params: { user: string }; Querystring: { until_ms?: unknown } }>(
    '/_holdfast/revocations/:user',
    { onRequest: context.requireCaller('*') },
    async ({ params, query, socket }, reply) => {
      const hasIdentity = callerOf({ socket }) !== undefined;
      if (hasIdentity)
        callerCheck(context.host, issuersOf(rules()), 'the services that issue its tokens')({ socket });

      const untilMs = revokedUntilMs(query.until_ms, context.host.clock);
      activeConfig.revoke(params.user, untilMs);
      await store?.add(params.user, untilMs);
      return reply.code(204).send();
    },
  );
}

/**
 * Returns the services that may revoke tokens: the issuer or, for an outside provider's tokens, any service.
 */
const issuersOf = ({ auth }: GatewayRules): readonly string[] =>
  auth !== undefined && 'service' in auth.keysAt ? [auth.keysAt.service] : everyService;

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

/**
 * Returns the issue time up to which tokens are revoked: the given time if it is in the past, and otherwise
 * now. Tokens issued later stay valid.
 */
function revokedUntilMs(given: unknown, clock: Clock): number {
  if (given === undefined) return clock.wallMs();
  if (typeof given === 'string' && /^\d{1,15}$/.test(given)) return Math.min(Number(given), clock.wallMs());
  throw new HoldfastError('invalid_argument', 'until_ms must be a time in milliseconds since 1970.');
}
