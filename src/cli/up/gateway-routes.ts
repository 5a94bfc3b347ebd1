import { join } from 'node:path';
import type { GatewayConfig, ProcessSpec } from '../../operations/topology/index.ts';
import { replaceFile } from '../replace-file.ts';
import type { ExtraLaunchOptions } from './driver/launch.ts';
import type { UpCommandOptions } from './options.ts';

const fileVariable = 'HOLDFAST_GATEWAY_CONFIG';

/**
 * The routes with which `up` starts each instance of the gateway. An instance that has crashed gets the ones
 * that it had. Under `--watch`, all instances read one file, and apply a change without a restart.
 */
export class GatewayRoutes {
  readonly #byInstance: Map<string, GatewayConfig>;
  readonly #file: string | undefined;
  #fileText = '';

  /** Returns undefined if there is no gateway, or if the user has given it a config file. */
  static open(specs: readonly ProcessSpec[], options: UpCommandOptions): GatewayRoutes | undefined {
    const gateways = specs.filter(({ role, env }) => role === 'gateway' && !env[fileVariable]);
    if (gateways.length === 0 || options.environment[fileVariable]) return undefined;
    return new GatewayRoutes(gateways, options);
  }

  private constructor(gateways: readonly ProcessSpec[], { topology, watch, dataFolder }: UpCommandOptions) {
    this.#byInstance = new Map(gateways.map(({ instance }) => [instance, topology.gateway]));
    this.#file = watch ? join(dataFolder, 'watched-gateway.json') : undefined;
    this.writeFile(topology.gateway);
  }

  /** Returns undefined for a process that is not a gateway. */
  get({ instance }: ProcessSpec): GatewayConfig | undefined {
    return this.#byInstance.get(instance);
  }

  /** Sets the routes for this instance's next start. */
  set({ instance }: ProcessSpec, gateway: GatewayConfig): void {
    this.#byInstance.set(instance, gateway);
    this.writeFile(gateway);
  }

  /** Gives the routes to the running instances under `--watch`, and returns whether they have changed. */
  writeFile(gateway: GatewayConfig): boolean {
    const text = JSON.stringify(gateway, undefined, 2);
    if (this.#file === undefined || text === this.#fileText) return false;

    replaceFile(this.#file, text, 0o600);
    this.#fileText = text;
    for (const instance of this.#byInstance.keys()) this.#byInstance.set(instance, gateway);
    return true;
  }

  extrasFor({ role }: ProcessSpec): ExtraLaunchOptions {
    const readsFile = role === 'gateway' && this.#file !== undefined;
    return readsFile ? { variables: { [fileVariable]: this.#file } } : {};
  }
}

/** Returns the modules that the gateway loads for its routes. */
export function transactionModulesOf(gateway: GatewayConfig | undefined): string[] {
  return gateway?.routes.flatMap(({ transaction }) => transaction ?? []) ?? [];
}
