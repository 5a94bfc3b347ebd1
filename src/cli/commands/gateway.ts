import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { decodeTextFile, describeError, HoldfastError } from '../../foundation/std/index.ts';
import { type GatewayConfig, gatewayJsonSchema, loadTopology } from '../../operations/topology/index.ts';
import {
  explainRoute,
  fileVariable,
  gatewayDefaults,
  gatewayRules,
  parseGatewayConfig,
  problemLine,
} from '../../servers/gateway/config/index.ts';
import { exitCodes, type Invocation, type RunCommand } from '../invocation.ts';
import { upstreamLines } from '../terminal/upstream-table.ts';
import { findRunning } from '../up/driver/control-client.ts';
import { readClusterKey } from '../up/driver/data-folder.ts';
import { findWorkspace, noConfigText } from '../workspace.ts';
import { explainUpstreams } from './explained.ts';

/** `holdfast gateway validate [file]`, `explain <url>` and `schema`. */
export const run: RunCommand = async (invocation) => {
  const { args, err, out } = invocation;
  const [what, subject, ...rest] = args;
  if (what === 'schema' && subject === undefined) {
    out.exact(JSON.stringify(gatewayJsonSchema(), undefined, 2));
    return exitCodes.fine;
  }
  if (what === 'validate' && rest.length === 0) return validate(subject, invocation);
  if (what === 'explain' && subject !== undefined && rest.length === 0) {
    return explain(subject, invocation);
  }
  err.line('Name a subcommand: validate [file], explain <url> or schema. See: npx holdfast gateway --help');
  return exitCodes.usage;
};

async function validate(file: string | undefined, invocation: Invocation): Promise<number> {
  const { config, from } = await configOf(file, invocation);
  const services = new Set(config.routes.map(({ service }) => service)).size;
  const count = (number: number, what: string) => `${number} ${what}${number === 1 ? '' : 's'}`;
  invocation.out.line(
    `${from} is right: ${count(config.routes.length, 'route')} to ${count(services, 'service')}.`,
  );
  return exitCodes.fine;
}

async function explain(url: string, invocation: Invocation): Promise<number> {
  const { options, environment, out } = invocation;
  const { config, variables } = await configOf(options.file, invocation);
  const rules = gatewayRules(config, gatewayDefaults({ ...environment, ...variables }));
  const { route, lines } = explainRoute(rules, (options.method ?? 'GET').toUpperCase(), url);
  for (const line of lines) out.line(line);
  if (route !== undefined) await showInstances(route.service, invocation);
  return exitCodes.fine;
}

/** Prints the running gateway's view of the service's instances. */
async function showInstances(service: string, invocation: Invocation): Promise<void> {
  const { options, folder, out, err } = invocation;
  const { dataFolder } = findWorkspace(options, folder);
  const found = await findRunning(dataFolder);
  const gateway = found.kind === 'running' && found.list.processes.find((row) => row.service === 'gateway');
  if (!gateway || gateway.pid === null) {
    err.line('The gateway does not run here: the instances cannot be listed.');
    return;
  }
  const response = await explainUpstreams(gateway, service, readClusterKey(dataFolder), invocation);
  for (const upstream of response?.upstreams ?? []) {
    for (const line of upstreamLines(out, gateway.instance, upstream)) out.line(line);
  }
}

interface FoundConfig {
  readonly config: GatewayConfig;
  /** The config's location, formatted for display. */
  readonly from: string;
  /** What the topology puts into the gateway's environment. */
  readonly variables: Readonly<Record<string, string>>;
}

/** Loads the config from the given file, else the topology's gateway file, else the topology's routes. */
async function configOf(file: string | undefined, { options, folder }: Invocation): Promise<FoundConfig> {
  if (file !== undefined)
    return { config: readConfig(resolve(folder, file), file), from: file, variables: {} };
  const workspace = findWorkspace(options, folder);
  const { configFile } = workspace;
  if (configFile === undefined) throw new HoldfastError('not_found', noConfigText(workspace, options));
  const loaded = await loadTopology(configFile, { from: folder });
  if (!loaded.ok) throw new HoldfastError('invalid_argument', loaded.lines.join('\n'));
  const { processes, gateway } = loaded.topology;
  const variables = processes.find(({ role }) => role === 'gateway')?.env ?? {};
  const own = variables[fileVariable];
  if (own === undefined) return { config: gateway, from: workspace.config, variables };
  return { config: readConfig(resolve(configFile, '..', own), own), from: own, variables };
}

function readConfig(file: string, shown: string): GatewayConfig {
  let text: string;
  try {
    text = decodeTextFile(readFileSync(file)).text;
  } catch (error) {
    throw new HoldfastError('not_found', `${shown} cannot be read: ${describeError(error)}`);
  }
  const parsed = parseGatewayConfig(text);
  if (parsed.ok) return parsed.config;
  const lines = parsed.problems.map((problem) => problemLine(shown, problem));
  throw new HoldfastError('invalid_argument', lines.join('\n'));
}
