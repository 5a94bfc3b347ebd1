import { join } from 'node:path';
import { currentClusterKey } from '../../foundation/cluster-key/index.ts';
import type { Breakage } from '../../foundation/host/index.ts';
import type { GatewayConfig } from './gateway.ts';
import type { ProcessSpec } from './topology.ts';

/** How the console reaches this `up`, and how its users authenticate. */
export interface ConsoleSettings {
  readonly controlPort: number;
  readonly controlKey: string;
  readonly token: string;
}

/** What every process of one `up` is started with. */
export interface LaunchSettings {
  readonly host: string;
  /** Base addresses of the registries; empty without one. */
  readonly registries: readonly string[];
  /** Base address of the collector, when there is one. */
  readonly collector: string | undefined;
  /**
   * Returns the console's settings. It is called when the console starts, once the control server listens.
   */
  readonly console: () => ConsoleSettings | undefined;
  readonly clusterKey: string;
  readonly isProduction?: boolean | undefined;
  readonly faults: boolean;
  /** The deliberate bug to enable in the services. */
  readonly broken: Breakage | undefined;
  readonly dataFolder: string;
  readonly gateway: GatewayConfig;
  /** The folder of the config, against which relative paths in arguments and variables are resolved. */
  readonly workingFolder: string;
  readonly environment: NodeJS.ProcessEnv;
}

/** The variables of a service process; see docs of `holdfast/service` for their meaning. */
export function environmentOf(
  spec: ProcessSpec,
  settings: LaunchSettings,
): Record<string, string | undefined> {
  const registries = spec.role === 'registry' ? [] : settings.registries;
  return {
    ...telemetryVariables(settings),
    // The collector exports no telemetry, because every request that delivers telemetry would produce more.
    ...(spec.role === 'collector' ? { [endpointName]: undefined } : {}),
    // An inherited `REDIS_URL` is the application's, and the registry would refuse it.
    ...(spec.role === 'registry' && { REDIS_URL: undefined }),
    ...spec.env,
    CLUSTER_KEY: currentClusterKey(settings.clusterKey),
    PORT: String(spec.port),
    HOST: settings.host,
    // A process that is bound to a specific non-loopback address also listens on loopback, where `up`, the
    // other commands and the console reach it.
    ...(!['127.0.0.1', '0.0.0.0', '::'].includes(settings.host) && { HOLDFAST_ALSO_LOOPBACK: 'true' }),
    HOLDFAST_INSTANCE: spec.instance,
    ...programVariables(spec),
    // Undefined removes a value inherited from `up`, so that `ps` shows the effective one.
    HOLDFAST_WEIGHT: spec.weight?.toString(),
    HOLDFAST_ZONE: spec.zone,
    HOLDFAST_REGISTRY: registries.length === 0 ? 'none' : registries.join(','),
    ...(settings.isProduction && { HOLDFAST_PRODUCTION: 'true' }),
    HOLDFAST_FAULTS: settings.faults ? 'on' : 'off',
    HOLDFAST_BREAK: spec.role === 'service' ? settings.broken : undefined,
    // The console shows the variables that the topology sets for a service.
    HOLDFAST_VARIABLES: Object.keys(spec.env).join(',') || undefined,
    ...dataVariables(spec, settings.dataFolder),
    ...(spec.role === 'console' ? consoleVariables(settings) : {}),
    ...(spec.role === 'gateway' ? { HOLDFAST_ROUTES: gatewayText(settings.gateway) } : {}),
  };
}

/** Returns the variables that name the data folders of an instance and of its service. */
export function dataVariables(
  { instance, service }: ProcessSpec,
  dataFolder: string,
): Record<string, string> {
  const data = join(dataFolder, 'data', instance);
  return { HOLDFAST_DATA: data, DATA_DIR: data, HOLDFAST_SERVICE_DATA: join(dataFolder, 'data', service) };
}

/** Returns the variables that tell `src/servers/module` or `src/servers/command` what to run. */
export function programVariables({ service, program }: ProcessSpec): Record<string, string | undefined> {
  if (program === undefined) return {};
  if (program.command === undefined) return { HOLDFAST_SERVICE: service, HOLDFAST_MODULE: program.module };
  return { HOLDFAST_SERVICE: service, HOLDFAST_COMMAND: program.command, HOLDFAST_HEALTH: program.health };
}

/** Telemetry goes to the collector, unless another endpoint is configured. */
export function telemetryVariables({
  environment,
  collector,
}: Pick<LaunchSettings, 'environment' | 'collector'>): Record<string, string | undefined> {
  return { ...environment, [endpointName]: environment[endpointName] || collector };
}

const endpointName = 'OTEL_EXPORTER_OTLP_ENDPOINT';

function consoleVariables({ console, dataFolder }: LaunchSettings): Record<string, string> {
  const settings = console();
  if (settings === undefined) return {};
  const { controlPort, controlKey, token } = settings;
  return {
    CONSOLE_TOKEN: token,
    CONSOLE_CONTROL: `http://127.0.0.1:${controlPort}`,
    CONSOLE_CONTROL_KEY: controlKey,
    CONSOLE_REPORTS: join(dataFolder, 'drills'),
  };
}

/**
 * Adds the trusted proxies from the environment, because they depend on the deployment, whereas an image has
 * one config.
 * @internal
 */
export function withTrustedPeers(
  gateway: GatewayConfig,
  environment: Readonly<Record<string, string | undefined>>,
): GatewayConfig {
  const proxies = environment.HOLDFAST_TRUSTED_PEERS?.match(/[^,\s]+/g);
  return proxies ? { ...gateway, trustedPeers: [...(gateway.trustedPeers ?? []), ...proxies] } : gateway;
}

/**
 * Serialises the gateway's config. It uses the short form, a list of routes, if there are no other settings.
 */
export function gatewayText(gateway: GatewayConfig): string {
  const { routes, ...settings } = gateway;
  const isShort = Object.values(settings).every((setting) => setting === undefined);
  return JSON.stringify(isShort ? routes : gateway);
}
