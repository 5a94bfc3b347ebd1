import { existsSync, mkdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { requestJson } from '../../operations/control/index.ts';
import {
  type GatewayConfig,
  gatewayProblems,
  type ProcessSpec,
  type Route,
} from '../../operations/topology/index.ts';
import type { ConfigFileState } from '../../servers/gateway/config/index.ts';
import { limits } from '../limits.ts';
import { replaceFile } from '../replace-file.ts';
import type { ExtraLaunchOptions } from './driver/launch.ts';
import type { UpCommandOptions } from './options.ts';

const fileVariable = 'HOLDFAST_GATEWAY_CONFIG';

/** The gateway's config. All instances read it from one file, and apply a change without a restart. */
export class GatewayRoutes {
  readonly #file: string;
  #text: string;

  /** Returns undefined if there is no gateway, or if the user has given it a config file. */
  static open(specs: readonly ProcessSpec[], options: UpCommandOptions): GatewayRoutes | undefined {
    const hasGateway = specs.some(({ role, env }) => role === 'gateway' && !env[fileVariable]);
    return hasGateway && !options.environment[fileVariable] ? new GatewayRoutes(options) : undefined;
  }

  private constructor({ topology, dataFolder }: UpCommandOptions) {
    this.#file = join(dataFolder, 'gateway-routes.json');
    this.#text = textOf(topology.gateway);
    this.#write(this.#text);
  }

  get config(): GatewayConfig {
    return JSON.parse(this.#text);
  }

  /** Returns whether the config has changed. */
  set(gateway: GatewayConfig): boolean {
    const text = textOf(gateway);
    if (text === this.#text) return false;

    this.#write(text);
    this.#text = text;
    return true;
  }

  /**
   * Takes the routes of these services from `next`. Returns false, and changes nothing, if they would not
   * mean the same among the gateway's other routes and settings.
   */
  setRoutesOf(services: readonly string[], next: GatewayConfig): boolean {
    const { config } = this;
    const isTaken = ({ service }: Route): boolean => service !== undefined && services.includes(service);
    const routes = [...config.routes.filter((route) => !isTaken(route)), ...next.routes.filter(isTaken)];
    const merged = { ...config, routes };

    const hasSameSettings = isDeepStrictEqual([config.defaults, config.auth], [next.defaults, next.auth]);
    if (!hasSameSettings || gatewayProblems(merged).length > 0) return false;

    this.set(merged);
    return true;
  }

  /** Resolves to whether the gateway at this port has applied the config in time. */
  async isAppliedAt(port: number, key: string): Promise<boolean> {
    const request = { port, key, path: '/_holdfast/gateway', waitMs: limits.listedWaitMaxMs };
    const endMs = performance.now() + limits.listedWaitMaxMs;
    while (performance.now() < endMs) {
      await setTimeout(limits.watchPropagationMs);
      const state = await requestJson<{ file: ConfigFileState | null }>(request).catch(() => undefined);
      if (state?.file?.inForce === this.#text) return true;
    }
    return false;
  }

  extrasFor({ role }: ProcessSpec): ExtraLaunchOptions {
    if (role !== 'gateway') return {};
    if (!existsSync(this.#file)) this.#write(this.#text);
    return { variables: { [fileVariable]: this.#file } };
  }

  #write(text: string): void {
    mkdirSync(dirname(this.#file), { recursive: true, mode: 0o700 });
    replaceFile(this.#file, text, 0o600);
  }
}

const textOf = (gateway: GatewayConfig): string => JSON.stringify(gateway, undefined, 2);

export function routesOf({ routes }: GatewayConfig, service: string): Route[] {
  return routes.filter((route) => route.service === service);
}

/** Returns the modules that the gateway loads for its routes. */
export function transactionModulesOf(gateway: GatewayConfig | undefined): string[] {
  return gateway?.routes.flatMap(({ transaction }) => transaction ?? []) ?? [];
}
