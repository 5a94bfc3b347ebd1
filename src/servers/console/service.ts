import { defineService, type ServiceDefinition } from '../../application/service/index.ts';
import { clusterTls, useMutualTlsFor } from '../../foundation/tls/index.ts';
import { consoleTokenOf } from '../../operations/control/index.ts';
import { requireConsoleToken } from './access.ts';
import { createAuditLogRecorder } from './audit.ts';
import { addServiceContractRoutes } from './contracts.ts';
import { readOnlyConsoleBackend } from './deployed.ts';
import { DrillEventFeed } from './drill-feed.ts';
import { addEffectiveConfigRoute } from './effective.ts';
import { InstanceClient } from './instance-client.ts';
import { addJobRoutes } from './jobs.ts';
import { addPageRoutes } from './page-files.ts';
import { SupervisorBackend } from './platform.ts';
import { InstancePoller } from './poller.ts';
import { addConsoleActionRoutes, addConsoleReadRoutes } from './routes.ts';
import { addApiFormRequestRoute } from './sending.ts';
import { consoleSettings } from './settings.ts';
import { addFrontPageRoutes } from './showcase/routes.ts';
import { addSlowStatementRoute } from './statements.ts';
import { addTelemetryProxyRoutes } from './telemetry.ts';
import { addTransactionRoutes } from './transactions.ts';
import { addKeyVersionRoute } from './versions.ts';
import { ConsoleEventStreams } from './viewers.ts';

/** Serves a web page that shows a running topology, and lets a user with its token act on it. */
export function consoleService(): ServiceDefinition {
  return defineService({
    name: 'console',
    announce: false,
    // The token protects the console instead of mutual TLS, because a browser has no client certificate.
    public: {},
    http(app, { host: { clock }, log, env, onDrain }) {
      const { token, control, reports, frontPage } = consoleSettings(env.variables);
      const { clusterKey } = env;
      if (clusterTls()) useMutualTlsFor(({ port }) => port !== control?.port);
      const collector = env.variables.HOLDFAST_COLLECTOR || undefined;
      const served = env.variables.HOLDFAST_SERVE?.trim() || undefined;
      const place = { registries: env.registries, served, collector, key: clusterKey ?? '' };
      const platform =
        control === undefined ? readOnlyConsoleBackend(place, clock) : new SupervisorBackend(control);
      const viewers = new ConsoleEventStreams();
      const poller = new InstancePoller({
        platform,
        clock,
        clusterKey,
        hasViewers: () => viewers.size > 0,
        changed: (delta) => viewers.broadcast('delta', delta),
        platformThere: (isThere) => viewers.broadcast('platform', { isThere }),
      });
      const drills = new DrillEventFeed({
        platform,
        clock,
        onEvent: (update) => {
          for (const event of update.events) poller.noteDrill(event);
          viewers.broadcast('drill', update);
        },
      });
      const audit = createAuditLogRecorder(env.dataFolder, log, clock);
      // In a deployment, a token derived from the cluster key changes when that key is rotated.
      const isDerived = control === undefined && token === consoleTokenOf(env.variables.CLUSTER_KEY ?? '');
      const currentToken = (): string => (isDerived ? consoleTokenOf(env.clusterKey ?? '') : token);
      const hasToken = requireConsoleToken(app, { token: currentToken, host: env.host, port: env.port });
      app.addHook('preHandler', () => poller.attend());
      addConsoleReadRoutes(app, { platform, poller, viewers, drills, reports });
      addConsoleActionRoutes(app, platform, audit);
      const endTails = addTelemetryProxyRoutes(app, {
        collector: () => poller.addressOf('collector'),
        clusterKey,
      });
      const instanceClient = new InstanceClient({ poller, clusterKey, isReadOnly: !control });
      addEffectiveConfigRoute(app, instanceClient);
      addKeyVersionRoute(app, instanceClient);
      addServiceContractRoutes(app, instanceClient);
      addTransactionRoutes(app, instanceClient, audit);
      addJobRoutes(app, instanceClient, audit);
      addSlowStatementRoute(app, instanceClient);
      addApiFormRequestRoute(app, instanceClient, audit);
      addPageRoutes(app);
      const parts = { platform, control, poller, audit, log, onDrain, hasToken, clusterKey: place.key };
      const startedAs = env.variables.HOLDFAST_STARTED_AS;
      addFrontPageRoutes(app, frontPage && { ...frontPage, ...parts, drills, startedAs });

      poller.start();
      drills.follow();
      onDrain(() => {
        drills.close();
        poller.close();
        viewers.close();
        endTails();
      });
    },
  });
}
