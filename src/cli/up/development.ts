import type { ChildProcess } from 'node:child_process';
import { frontPageVariables } from '../../operations/control/index.ts';
import { identityOf, type LaunchSettings, type ProcessSpec } from '../../operations/topology/index.ts';
import type { ProcessFleet } from './driver/fleet.ts';
import { launchProcess } from './driver/launch.ts';
import { InspectorSession } from './inspect/inspection.ts';
import { serviceCertificateVariables } from './network.ts';
import type { UpCommandOptions } from './options.ts';
import { GatewayRoutesFile } from './watch/routes-file.ts';

/** What `--inspect` and `--watch` change about a run. */
export interface DevelopmentMode {
  /** The processes to run. */
  readonly specs: readonly ProcessSpec[];
  readonly inspection: InspectorSession | undefined;
  /** The modules that the gateway's routes name. They are unknown if the user gives it a config file. */
  transactionModules(): string[];
  launch(spec: ProcessSpec, settings: LaunchSettings): ChildProcess;
  watch(fleet: ProcessFleet, say: (text: string) => void, isStopping: () => boolean): Promise<void>;
}

export async function prepareDevelopmentMode(
  options: UpCommandOptions,
  specs: readonly ProcessSpec[],
): Promise<DevelopmentMode> {
  const { inspect, watch, environment, dataFolder, topology } = options;
  const inspection =
    inspect === undefined ? undefined : await InspectorSession.open(inspect, specs, dataFolder);
  const knowsRoutes = GatewayRoutesFile.isNeeded(specs, environment);
  const routes = watch && knowsRoutes ? new GatewayRoutesFile(dataFolder) : undefined;
  routes?.write(topology.gateway);
  const identities = new Map(
    specs.map((spec) => [spec.service, serviceCertificateVariables(options, identityOf(spec))]),
  );
  const runsSources = watch || inspect !== undefined;
  return {
    specs: inspection?.specs ?? specs,
    inspection,
    transactionModules() {
      const gateway = routes?.gateway ?? topology.gateway;
      return knowsRoutes ? gateway.routes.flatMap(({ transaction }) => transaction ?? []) : [];
    },
    launch(spec, settings) {
      const child = launchProcess(spec, settings, [
        { variables: runsSources ? { HOLDFAST_BUILD: 'off' } : {} },
        inspection?.extrasFor(spec) ?? {},
        routes?.extrasFor(spec) ?? {},
        { variables: identities.get(spec.service) ?? {} },
        { variables: frontPageVariables(spec, { ...topology, processes: specs }, dataFolder) },
      ]);
      inspection?.launched(spec, child);
      return child;
    },
    async watch(fleet, say, isStopping) {
      if (!watch) return;
      const { SourceWatcher } = await import('./watch/watcher.ts');
      new SourceWatcher(fleet, { ...options, routes, say, isStopping }).start();
    },
  };
}
