import type { ControlActionResult } from '../../operations/control/index.ts';
import type { GatewayConfig, LaunchSettings, ProcessSpec } from '../../operations/topology/index.ts';
import { type ResolvedPath, resolveStartPaths, whyReleaseHasMoved } from './driver/moved-release.ts';
import { checkRestartable, linkProblemOf } from './driver/restart-check.ts';
import { type GatewayRoutes, transactionModulesOf } from './gateway-routes.ts';
import type { UpCommandOptions } from './options.ts';

export interface RestartPlan {
  /** Is called for each process just before it is restarted. */
  readonly onRestart: (spec: ProcessSpec) => void;
  readonly warnings: readonly string[];
  /** Why the restarted processes will not run the installed release. */
  readonly failures: readonly ControlActionResult[];
}

interface CurrentRoutes {
  /** Undefined if the gateway keeps the routes that it has. */
  readonly gateway?: GatewayConfig;
  readonly warnings: readonly string[];
}

/**
 * An operator's restart runs what is installed, or says that it cannot. A drill's restart changes no routes.
 */
export class RestartPlanner {
  readonly #options: UpCommandOptions;
  readonly #settings: LaunchSettings;
  readonly #routes: GatewayRoutes | undefined;
  readonly #startPaths: readonly ResolvedPath[];

  constructor(options: UpCommandOptions, settings: LaunchSettings, routes: GatewayRoutes | undefined) {
    this.#options = options;
    this.#settings = settings;
    this.#routes = routes;
    this.#startPaths = resolveStartPaths(options.configFile);
  }

  /** Throws `failed_precondition` if one of the processes could not start again. */
  async plan(specs: readonly ProcessSpec[], who: 'operator' | 'drill'): Promise<RestartPlan> {
    const routes = this.#routes;
    const gatewaySpec = specs.find((spec) => routes?.get(spec) !== undefined);
    const formerGateway = gatewaySpec && routes?.get(gatewaySpec);
    const takesRoutes = who === 'operator' && gatewaySpec !== undefined;
    const { gateway, warnings }: CurrentRoutes = takesRoutes
      ? await this.#loadRoutes(gatewaySpec)
      : { warnings: [] };

    await checkRestartable(specs, this.#settings, transactionModulesOf(gateway ?? formerGateway));

    const moved = who === 'operator' ? whyReleaseHasMoved(this.#startPaths) : undefined;
    return {
      onRestart(spec) {
        if (gateway !== undefined && routes?.get(spec) !== undefined) routes.set(spec, gateway);
      },
      warnings,
      failures: moved === undefined ? [] : [{ instance: 'holdfast up', ok: false, text: moved }],
    };
  }

  /** Routes that do not load refuse nothing, so that a hung gateway can always be restarted. */
  async #loadRoutes(spec: ProcessSpec): Promise<CurrentRoutes> {
    const { configFile, systems = [], topology } = this.#options;
    const { reloadConfig } = await import('./watch/sources.ts');

    const contents = await reloadConfig(configFile, systems);
    if (typeof contents === 'string') {
      return { warnings: [`The gateway keeps its routes, because the config does not load:\n${contents}`] };
    }

    const modules = transactionModulesOf(contents.gateway);
    const problem = modules.length > 0 ? await linkProblemOf(spec, modules, this.#settings) : undefined;
    if (problem !== undefined) {
      return { warnings: [`The gateway keeps its routes, because a module does not load:\n${problem}`] };
    }

    const hasSameProcesses = contents.processesText === JSON.stringify(topology.processes);
    const warning = 'The processes of the config have changed: restart holdfast up to apply that.';
    return { gateway: contents.gateway, warnings: hasSameProcesses ? [] : [warning] };
  }
}
