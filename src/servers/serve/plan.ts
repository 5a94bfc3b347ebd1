import { isLoopback, type Variables } from '../../application/service/index.ts';
import { HoldfastError } from '../../foundation/std/index.ts';
import { tlsEnvVariableNames } from '../../foundation/tls/index.ts';
import type { ProcessSpec, Topology } from '../../operations/topology/index.ts';
import { gatewayCoordinatorServiceName } from '../gateway/config/index.ts';

/** Which services this process runs, and where it finds the others. */
export interface ServicePlacementPlan {
  /** The first instance of each service that runs here. */
  readonly local: readonly ProcessSpec[];
  /**
   * Whether this process serves the gateway's routes. A process that runs only services listed in
   * `serve.separate` does not.
   */
  readonly hasRoutes: boolean;
  /** The modules of the transactions that the gateway of this process coordinates. */
  readonly transactions: readonly string[];
  /** The base URLs of other `holdfast serve` processes, by the services that they run. */
  readonly remote: ReadonlyMap<string, readonly string[]>;
  /** Programs that the config reaches at a fixed URL. */
  readonly external: ReadonlyMap<string, string>;
}

const useUp = 'or use holdfast up or holdfast run';

/**
 * Plans the main process or, with `only`, a process that runs only those services from `serve.separate`.
 * Throws `failed_precondition` with a line for everything in the config that cannot run this way.
 */
export function planServicePlacement(
  topology: Topology,
  only: readonly string[],
  environment: Variables,
): ServicePlacementPlan {
  const { separate = {}, url = [] } = topology.serve ?? {};
  const policies = Object.entries(topology.gateway.services ?? {});
  const external = new Map(policies.flatMap(([name, policy]) => (policy?.url ? [[name, policy.url]] : [])));

  const services = topology.processes.filter(
    ({ role, service }) => role === 'service' && !external.has(service),
  );
  const firsts = [...Map.groupBy(services, ({ service }) => service).values()].flatMap(
    ([first]) => first ?? [],
  );
  const hasRoutes = only.length === 0;
  const isLocal = (name: string): boolean =>
    hasRoutes ? !Object.hasOwn(separate, name) : only.includes(name);

  const others = [...firsts.map(({ service }) => service).filter((name) => !isLocal(name))];
  const routed = new Set(topology.gateway.routes.flatMap(({ transaction }) => transaction ?? []));
  const transactions = hasRoutes ? [...routed] : [];
  if (!hasRoutes) others.push('gateway');
  if (!hasRoutes && routed.size > 0) others.push(gatewayCoordinatorServiceName);
  const remote = new Map(others.map((name) => [name, [separate[name] ?? url].flat()]));
  const plan = {
    local: firsts.filter(({ service }) => isLocal(service)),
    hasRoutes,
    transactions,
    remote,
    external,
  };

  const problems = [
    ...only.filter((name) => !Object.hasOwn(separate, name)).map(notSeparate),
    ...plan.local.flatMap(serviceProblems),
    ...(hasRoutes ? gatewayProblems(topology) : []),
    ...networkProblems(topology, plan, environment),
  ];
  if (problems.length === 0) return plan;

  const lines = problems.map((problem) => `- ${problem}`);
  throw new HoldfastError('failed_precondition', ['This cannot run in one process:', ...lines].join('\n'));
}

const notSeparate = (name: string): string =>
  `${name} is not listed under serve.separate in the config, so the main process runs it.`;

function serviceProblems({ service, program, args, env, deploy }: ProcessSpec): string[] {
  if (program === undefined) {
    return [`${service} is a program with a main file: list it as a module, ${useUp}.`];
  }
  if (program.command !== undefined) {
    return [
      `${service} is a command: start it yourself and set gateway.services.${service}.url, ${useUp}.`,
    ];
  }

  const problems = args.length === 0 ? [] : [`${service} has args, which belong to a process: use env.`];
  for (const [name, value] of Object.entries({ ...env, ...deploy?.env })) {
    if (!/\{address(es)?\}/.test(value)) continue;
    problems.push(`${name} of ${service} needs the addresses of its instances: remove it, ${useUp}.`);
  }
  return problems;
}

function gatewayProblems({ processes }: Topology): string[] {
  const main = processes.find(({ role }) => role === 'gateway')?.main;
  const isReplaced = main !== undefined && !/\/servers\/gateway\/main\.[jt]s$/.test(main.pathname);
  return isReplaced ? [`The gateway is replaced by another program: remove its main, ${useUp}.`] : [];
}

function networkProblems(
  topology: Topology,
  { remote }: ServicePlacementPlan,
  environment: Variables,
): string[] {
  const { network, production } = topology;
  const problems: string[] = [];
  if (tlsEnvVariableNames.some((name) => environment[name])) {
    problems.push(
      `Mutual TLS connects processes of their own: unset ${tlsEnvVariableNames.join(', ')}, ${useUp}.`,
    );
  }
  if (remote.size === 0) return problems;

  if (!environment.CLUSTER_KEY) {
    problems.push('Separate services need a key: give CLUSTER_KEY the same value in every process.');
  }
  if (network?.serviceIdentity || network?.tls) {
    problems.push(`Separate services have no certificates: remove serviceIdentity and tls, ${useUp}.`);
  }

  const isTrusted = network?.trustedNetwork === true || environment.HOLDFAST_TRUSTED_NETWORK === 'true';
  const exposed = [...remote.values()].flat().find(crossesNetworkUnencrypted);
  if (production && !isTrusted && exposed !== undefined) {
    problems.push(`The cluster key would travel unencrypted to ${exposed}: use https, or trustedNetwork.`);
  }
  return problems;
}

function crossesNetworkUnencrypted(url: string): boolean {
  const { protocol, hostname } = new URL(url);
  return protocol === 'http:' && !isLoopback(hostname.replace(/^\[|\]$/g, ''));
}
