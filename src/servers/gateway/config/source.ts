import type { GatewayConfig } from '../../../operations/topology/index.ts';
import { type ConfigFileState, type ConfigWatchOptions, WatchedGatewayConfigFile } from './config-file.ts';
import {
  type EnvironmentVariables,
  gatewayDefaultsFromEnv,
  gatewayIdleTimeoutMsFromEnv,
  gatewayTlsFilesFromEnv,
} from './environment.ts';
import { parseGatewayConfig } from './parse.ts';
import { type GatewayRules, resolveGatewayRules } from './rules.ts';

/** Names a file with the config, which may change while the gateway runs. */
export const gatewayConfigFileEnvName = 'HOLDFAST_GATEWAY_CONFIG';
/** Holds the config text, as `holdfast up` passes it. The file takes precedence. */
export const gatewayConfigTextEnvName = 'HOLDFAST_ROUTES';

/** The gateway's configuration, as found through its environment. */
export interface GatewayConfigSource {
  /** The rules at the time of opening. */
  readonly rules: GatewayRules;
  /** The files with which the gateway terminates TLS. */
  readonly tls?: ReturnType<typeof gatewayTlsFilesFromEnv>;
  /** How long a client's connection may be idle between requests. */
  readonly idleTimeoutMs: number;
  /** Watches the file, and reports new rules or why the old ones stay active. */
  watch(watch: ConfigWatchOptions<GatewayRules>): void;
  /** The state of the config file, if there is one. */
  readonly file?: ConfigFileState | undefined;
  close(): void;
}

/** Returns a source whose rules never change. */
export function fixedConfigSource(
  config: GatewayConfig,
  variables: EnvironmentVariables = {},
): GatewayConfigSource {
  const rules = resolveGatewayRules(config, gatewayDefaultsFromEnv(variables));
  return {
    rules,
    tls: gatewayTlsFilesFromEnv(variables),
    idleTimeoutMs: gatewayIdleTimeoutMsFromEnv(variables),
    watch: () => {},
    close: () => {},
  };
}

/** Rejects with `invalid_argument` when something in the environment cannot be used. */
export async function openGatewayConfigSource(
  variables: EnvironmentVariables,
): Promise<GatewayConfigSource> {
  const given = gatewayDefaultsFromEnv(variables);
  const path = variables[gatewayConfigFileEnvName];
  if (path) {
    const file = await WatchedGatewayConfigFile.open(path);
    return {
      rules: resolveGatewayRules(file.config, given),
      tls: gatewayTlsFilesFromEnv(variables),
      idleTimeoutMs: gatewayIdleTimeoutMsFromEnv(variables),
      watch: (watch) =>
        file.watch({ ...watch, changed: (config) => watch.changed(resolveGatewayRules(config, given)) }),
      get file() {
        return file.state;
      },
      close: () => file.close(),
    };
  }
  return fixedConfigSource(
    parseGatewayConfig(variables[gatewayConfigTextEnvName] || '[]', gatewayConfigTextEnvName),
    variables,
  );
}
