import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { describeError, HoldfastError } from '../../foundation/std/index.ts';
import { decodeTextFile } from '../../foundation/text-files/index.ts';
import { type GatewayConfig, gatewayJsonSchema } from '../../operations/topology/index.ts';
import {
  explainRoute,
  gatewayConfigFileEnvName,
  gatewayConfigWarnings,
  gatewayDefaultsFromEnv,
  parseGatewayConfig,
  resolveGatewayRules,
} from '../../servers/gateway/config/index.ts';
import { type CliCommandHandler, type CommandInvocation, UsageError } from '../invocation.ts';
import { requireProject } from '../project.ts';
import { plural } from '../terminal/text.ts';
import { formatUpstreamTable } from '../terminal/upstream-table.ts';
import { findRunningSupervisor } from '../up/driver/control-client.ts';
import { readClusterKey } from '../up/driver/data-folder.ts';
import { fetchCallerUpstreamsView } from './explained.ts';

/** `holdfast gateway validate [file]`, `explain <url>` and `schema`. */
export const runGatewayCommand: CliCommandHandler = async (invocation) => {
  const [what, subject, ...rest] = invocation.args;
  if (what === 'schema' && subject === undefined) return invocation.out.json(gatewayJsonSchema());
  if (what === 'validate' && rest.length === 0) return validate(subject, invocation);
  if (what === 'explain' && subject !== undefined && rest.length === 0) return explain(subject, invocation);
  const usage = 'Name a subcommand: validate [file], explain <url> or schema.';
  throw new UsageError(`${usage} See: npx holdfast gateway --help`);
};

async function validate(file: string | undefined, invocation: CommandInvocation): Promise<void> {
  const { config, from } = await configOf(file, invocation);
  const services = plural(new Set(config.routes.map(({ service }) => service)).size, 'service');
  const warnings = gatewayConfigWarnings(config);
  for (const warning of warnings) invocation.err.line(`${from}: ${warning}`);

  const verdict = warnings.length === 0 ? 'is right' : `loads with ${plural(warnings.length, 'warning')}`;
  invocation.out.line(`${from} ${verdict}: ${plural(config.routes.length, 'route')} to ${services}.`);
}

async function explain(url: string, invocation: CommandInvocation): Promise<void> {
  const { options, environment, out } = invocation;
  const { config, variables } = await configOf(options.file, invocation);
  const rules = resolveGatewayRules(config, gatewayDefaultsFromEnv({ ...environment, ...variables }));
  const { route, lines } = explainRoute(rules, (options.method ?? 'GET').toUpperCase(), url);
  out.lines(lines);
  if (route !== undefined) await showInstances(route.service, invocation);
}

/** Prints the running gateway's view of the service's instances. */
async function showInstances(service: string, invocation: CommandInvocation): Promise<void> {
  const { dataFolder, out, err } = invocation;
  const found = await findRunningSupervisor(dataFolder);
  const gateway = found.kind === 'running' && found.list.processes.find((row) => row.service === 'gateway');
  if (!gateway || gateway.pid === null)
    return err.line('The gateway does not run here: the instances cannot be listed.');
  const response = await fetchCallerUpstreamsView(gateway, service, readClusterKey(dataFolder), invocation);
  for (const upstream of response?.upstreams ?? [])
    out.lines(formatUpstreamTable(out, gateway.instance, upstream));
}

interface FoundConfig {
  readonly config: GatewayConfig;
  /** The config's location, formatted for display. */
  readonly from: string;
  /** What the topology puts into the gateway's environment. */
  readonly variables: Readonly<Record<string, string>>;
}

/** Loads the config from the given file, else the topology's gateway file, else the topology's routes. */
async function configOf(file: string | undefined, invocation: CommandInvocation): Promise<FoundConfig> {
  if (file !== undefined)
    return { config: readConfig(resolve(invocation.folder, file), file), from: file, variables: {} };
  const { topology, configFile } = await requireProject(invocation);
  const { processes, gateway } = topology;
  const variables = processes.find(({ role }) => role === 'gateway')?.env ?? {};
  const own = variables[gatewayConfigFileEnvName];
  if (own === undefined) return { config: gateway, from: invocation.config, variables };
  return { config: readConfig(resolve(configFile, '..', own), own), from: own, variables };
}

function readConfig(file: string, shown: string): GatewayConfig {
  let text: string;
  try {
    text = decodeTextFile(readFileSync(file));
  } catch (error) {
    throw new HoldfastError('not_found', `${shown} cannot be read: ${describeError(error)}`);
  }
  return parseGatewayConfig(text, shown);
}
