import { defineService, type ServiceDefinition } from '../../application/service/index.ts';
import { clusterTls, secureConnectionsTo } from '../../foundation/tls/index.ts';
import { consoleTokenOf } from '../../operations/control/index.ts';
import { requireConsoleToken } from './access.ts';
import { createAudit } from './audit.ts';
import { addContracts } from './contracts.ts';
import { deploymentBackend } from './deployed.ts';
import { DrillFeed } from './drill-feed.ts';
import { addEffectiveConfig } from './effective.ts';
import { InstanceClient } from './instance-client.ts';
import { addJobs } from './jobs.ts';
import { addPage } from './page-files.ts';
import { SupervisorBackend } from './platform.ts';
import { Poller } from './poller.ts';
import { addActionRoutes, addReadRoutes } from './routes.ts';
import { addSendRequestRoute } from './sending.ts';
import { consoleSettings } from './settings.ts';
import { addStatements } from './statements.ts';
import { addTelemetry } from './telemetry.ts';
import { addTransactions } from './transactions.ts';
import { addKeyVersions } from './versions.ts';
import { ViewerStreams } from './viewers.ts';

/** Serves a web page that shows a running topology, and lets a user with its token act on it. */
export function consoleService(): ServiceDefinition {
  return defineService({
    name: 'console',
    announce: false,
    // The token protects the console instead of mutual TLS, because a browser has no client certificate.
    public: {},
    http(app, { host: { clock }, log, env, onDrain }) {
      const { token, control, reports } = consoleSettings(env.variables);
      const { clusterKey } = env;
      if (clusterTls()) secureConnectionsTo(({ port }) => port !== control?.port);
      const collector = env.variables.HOLDFAST_COLLECTOR || undefined;
      const served = env.variables.HOLDFAST_SERVE?.trim() || undefined;
      const place = { registries: env.registries, served, collector, key: clusterKey ?? '' };
      const platform =
        control === undefined ? deploymentBackend(place, clock) : new SupervisorBackend(control);
      const viewers = new ViewerStreams();
      const poller = new Poller({
        platform,
        clock,
        clusterKey,
        changed: (delta) => viewers.broadcast('delta', delta),
        platformThere: (isThere) => viewers.broadcast('platform', { isThere }),
      });
      const drills = new DrillFeed({
        platform,
        clock,
        onEvent: (update) => {
          for (const event of update.events) poller.noteDrill(event);
          viewers.broadcast('drill', update);
        },
      });
      const audit = createAudit(env.dataFolder, log, clock);
      // In a deployment, a token derived from the cluster key changes when that key is rotated.
      const isDerived = control === undefined && token === consoleTokenOf(env.variables.CLUSTER_KEY ?? '');
      const currentToken = (): string => (isDerived ? consoleTokenOf(env.clusterKey ?? '') : token);
      requireConsoleToken(app, { token: currentToken, host: env.host, port: env.port });
      addReadRoutes(app, { platform, poller, viewers, drills, reports });
      addActionRoutes(app, platform, audit);
      const endTails = addTelemetry(app, { collector: () => poller.addressOf('collector'), clusterKey });
      const instanceClient = new InstanceClient({ poller, clusterKey, isReadOnly: !control });
      addEffectiveConfig(app, instanceClient);
      addKeyVersions(app, instanceClient);
      addContracts(app, instanceClient);
      addTransactions(app, instanceClient, audit);
      addJobs(app, instanceClient, audit);
      addStatements(app, instanceClient);
      addSendRequestRoute(app, instanceClient, audit);
      addPage(app);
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
