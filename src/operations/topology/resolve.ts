import { didYouMean, HoldfastError } from '../../foundation/std/index.ts';
import { operatorIdentity } from '../../foundation/tls/index.ts';
import { type AnyConfig, expandAppConfig, withModuleDefaults } from './app.ts';
import type { Config } from './config.ts';
import { apiContractsOfSystem, hiddenOperationProblems } from './contracts.ts';
import type { GatewayConfig, GatewaySettings, ServicePolicy } from './gateway.ts';
import { planServiceProcesses, portClashes } from './layout.ts';
import { type ConfigPath, type Problem, pathText } from './problem.ts';
import { authConfigProblems, routeConfigProblems, staticPageConfigProblems } from './route-problems.ts';
import { configShapeProblems } from './schema.ts';
import { withServeConfig } from './serve.ts';
import type { ResolvedSystem, Topology } from './topology.ts';

/** @internal */
export interface ResolveOptions {
  /** Selects these systems, or all if none is given. */
  readonly systems?: readonly string[] | undefined;
  /** Resolves each system as `holdfast serve` runs it. */
  readonly isServed?: boolean | undefined;
}

/** @internal */
export type Resolution =
  | { readonly ok: true; readonly topology: Topology }
  | { readonly ok: false; readonly problems: readonly Problem[] };

/**
 * Resolves a config. Throws `invalid_argument` with all problems, one per line.
 * @internal
 */
export function resolveTopology(config: AnyConfig, options: ResolveOptions = {}): Topology {
  const resolution = checkTopology(config, options);
  if (resolution.ok) return resolution.topology;
  const lines = resolution.problems.map(({ path, message }) => `${pathText(path)}: ${message}`);
  throw new HoldfastError('invalid_argument', lines.join('\n'));
}

/** @internal Validates and resolves a value of unknown shape, and returns the problems as data. */
export function checkTopology(value: unknown, options: ResolveOptions = {}): Resolution {
  const problems = configShapeProblems(value);
  if (problems.length > 0) return { ok: false, problems };
  // The value itself is used, because zod's copy would lose the identity of functions and URLs.
  const given = value as AnyConfig;
  const systems = options.isServed ? given.systems?.map(withServeConfig) : given.systems;
  const { config, writtenPath } = expandAppConfig({ ...given, systems });
  const resolution = resolve(config, options);
  if (resolution.ok) return resolution;
  const written = resolution.problems.map((each) => ({ ...each, path: writtenPath(each.path) }));
  return { ok: false, problems: written };
}

function resolve(config: Config, options: ResolveOptions): Resolution {
  const problems = [
    ...unknownChoices(config, options.systems ?? []),
    ...nameProblems(config),
    ...referenceProblems(config),
    ...settingConflicts(config),
    ...gatewayRouteProblems(config),
  ];
  if (problems.length > 0) return { ok: false, problems };

  // All systems are laid out, even unselected ones, so that a conflict is found before they are used.
  const chosen = new Set(
    options.systems?.length ? options.systems : config.systems.map(({ name }) => name),
  );
  const laid = planServiceProcesses(config);
  const clashes = [...laid.flatMap(({ problem }) => problem ?? []), ...portClashes(laid)];
  if (clashes.length > 0) return { ok: false, problems: clashes };
  const systems = config.systems.filter(({ name }) => chosen.has(name));
  const { production = false, faults, host, tls, serviceIdentity, trustedNetwork } = config;
  return {
    ok: true,
    topology: {
      production,
      faults,
      network: { host, tls, serviceIdentity, trustedNetwork, gateway: config.gateway || undefined },
      ...(config.serve && { serve: config.serve }),
      systems: systems.map(resolvedSystem),
      processes: laid
        .filter(({ system }) => system === undefined || chosen.has(system))
        .flatMap(({ specs }) => specs),
      gateway: gatewayOf(config, systems),
    },
  };
}

function resolvedSystem(system: Config['systems'][number]): ResolvedSystem {
  const { name, summary, services, commands = [], load, drill, scenario, demo, try: tries = [] } = system;
  const apis = apiContractsOfSystem(system);
  return {
    name,
    summary,
    services: Object.keys(services),
    ...(apis.length > 0 && { apis }),
    commands,
    load,
    drill,
    ...(scenario && { scenario }),
    ...(system.serve && { serve: system.serve }),
    ...(system.showcase && { showcase: system.showcase }),
    demo,
    try: tries,
  };
}

function unknownChoices(config: Config, chosen: readonly string[]): Problem[] {
  const names = config.systems.map(({ name }) => name);
  return chosen
    .filter((name) => !names.includes(name))
    .map((name) => ({
      path: ['systems'],
      asked: true,
      message: `There is no system ${name}.${didYouMean(name, names) || ` There are: ${names.join(', ')}.`}`,
    }));
}

/** Names that would make `holdfast stop <name>` or a route ambiguous. */
function* nameProblems({ systems }: Config): Iterable<Problem> {
  const owners = new Map<string, string>();
  for (const [index, { name: system, services, commands = [], load }] of systems.entries()) {
    const path: ConfigPath = ['systems', index];
    if (systems.findIndex(({ name }) => name === system) !== index)
      yield { path: [...path, 'name'], message: `two systems are called ${system}` };
    for (const [service, { api }] of Object.entries(services)) {
      if (api !== undefined && api.name !== service) {
        const message = `is the contract of ${api.name}: callers use that name, so the service needs it too`;
        yield { path: [...path, 'services', service, 'api'], message };
      }
      const owner = owners.get(service);
      if (owner !== undefined) {
        const message = `the systems ${owner} and ${system} both define it: give one another name`;
        yield { path: [...path, 'services', service], atKey: true, message };
      }
      owners.set(service, system);
    }
    for (const [position, name] of repeated(commands.map(({ name }) => name)))
      yield { path: [...path, 'commands', position, 'name'], message: `two commands are called ${name}` };
    for (const [position, name] of repeated(load?.options?.map(([flags]) => flags.split(' ')[0]) ?? []))
      yield { path: [...path, 'load', 'options', position], message: `two options are called ${name}` };
  }
}

/** Returns the position and the value of each item that occurs earlier too. */
function repeated<T>(items: readonly T[]): [number, T][] {
  return [...items.entries()].filter(([position, item]) => items.indexOf(item) !== position);
}

function referenceProblems(config: Config): Problem[] {
  const services = config.systems.flatMap((system) => Object.keys(system.services));
  const known =
    services.length === 0 ? ' No system defines a service.' : ` There are: ${services.join(', ')}.`;

  const problems: Problem[] = [];
  const refer = (name: string | undefined, path: ConfigPath, atKey?: boolean): void => {
    if (name === undefined || services.includes(name)) return;
    problems.push({
      path,
      atKey,
      message: `there is no service ${name}.${didYouMean(name, services) || known}`,
    });
  };

  for (const name of Object.keys(config.services ?? {})) refer(name, ['services', name], true);
  for (const name of Object.keys(config.serve?.separate ?? {}))
    refer(name, ['serve', 'separate', name], true);

  const sources = gatewaySettings(config);
  const policies = sources.flatMap(({ settings }) => Object.entries(settings.services ?? {}));
  const external = policies.filter(([, policy]) => policy?.url !== undefined).map(([name]) => name);
  for (const { settings, at } of sources) {
    for (const name of Object.keys(settings.services ?? {})) {
      if (!external.includes(name)) refer(name, [...at, 'services', name], true);
    }
    refer(settings.auth?.service, [...at, 'auth', 'service']);
  }

  for (const [index, { routes = [], drill }] of config.systems.entries()) {
    for (const [position, { service }] of routes.entries()) {
      if (!external.includes(service ?? ''))
        refer(service, ['systems', index, 'routes', position, 'service']);
    }
    const at = ['systems', index, 'drill'];
    for (const [position, service] of drill?.transactions?.participants.entries() ?? [])
      refer(service, [...at, 'transactions', 'participants', position]);
    for (const [position, service] of drill?.stores?.entries() ?? [])
      refer(service, [...at, 'stores', position]);
    for (const [name, service] of Object.entries(drill?.outages ?? {}))
      refer(service, [...at, 'outages', name]);
  }

  return problems;
}

/** The sources of gateway settings: the systems, then the config. */
function gatewaySettings(
  config: Config,
): { readonly settings: GatewaySettings; readonly at: ConfigPath }[] {
  return [
    ...config.systems.map(({ gateway }, index) => ({
      settings: gateway ?? {},
      at: ['systems', index, 'gateway'],
    })),
    { settings: config.gateway || {}, at: ['gateway'] },
  ];
}

/** Builds the gateway's config for these systems. The config's own settings take precedence. */
function gatewayOf(config: Config, systems: Config['systems']): GatewayConfig {
  const { defaults, services, auth, trustedPeers } = config.gateway || {};
  const policies = [...systems.map(({ gateway }) => gateway?.services ?? {}), services ?? {}];
  const merged: Record<string, ServicePolicy> = {};
  for (const [name, policy] of policies.flatMap((each) => Object.entries(each))) {
    merged[name] = { ...merged[name], ...policy };
  }
  return {
    routes: systems.flatMap(({ routes = [], gateway }) =>
      routes.map((route) => withModuleDefaults({ ...gateway?.defaults, ...route }, systems)),
    ),
    pages: systems.some(({ pages }) => pages !== undefined)
      ? systems.flatMap(({ pages = [] }) => pages)
      : undefined,
    defaults,
    services: Object.keys(merged).length === 0 ? undefined : merged,
    auth: auth ?? systems.find(({ gateway }) => gateway?.auth !== undefined)?.gateway?.auth,
    trustedPeers,
  };
}

function gatewayRouteProblems(config: Config): Problem[] {
  const gateway = gatewayOf(config, config.systems);
  const places = config.systems.flatMap(({ routes = [] }, index) =>
    routes.map((_, position): ConfigPath => ['systems', index, 'routes', position]),
  );
  const placed = gateway.routes.map((route, index) => ({ route, at: places[index] ?? [] }));
  const pages = config.systems.flatMap(({ pages = [] }, index) =>
    pages.map((page, position) => ({ page, at: ['systems', index, 'pages', position] })),
  );
  const settings = gatewaySettings(config);
  const [, second] = settings.filter((each) => each.settings.auth !== undefined);
  const isAmbiguous = second !== undefined && settings.at(-1)?.settings.auth === undefined;
  const message = "two systems say whose tokens are believed: say it in the config's gateway";
  return [
    ...settings.flatMap((each) => authConfigProblems(each.settings.auth, each.at)),
    ...(isAmbiguous ? [{ path: [...second.at, 'auth'], message }] : []),
    ...routeConfigProblems(placed, gateway),
    ...config.systems.flatMap((system, index) => hiddenOperationProblems(system, ['systems', index])),
    ...staticPageConfigProblems(pages, gateway.routes),
  ];
}

function* settingConflicts({
  production,
  faults,
  serviceIdentity,
  tls,
  systems,
}: Config): Iterable<Problem> {
  if (production && faults) {
    const message = 'cannot be true together with production: a production topology refuses faults';
    yield { path: ['faults'], message };
  }
  if (serviceIdentity && tls !== undefined) {
    const message = 'gives each service its own certificate: remove tls, which names a shared one.';
    yield { path: ['serviceIdentity'], message };
  }
  if (serviceIdentity && systems.some(({ services }) => Object.hasOwn(services, operatorIdentity))) {
    const message = `reserves the name ${operatorIdentity} for the CLI and the console: rename that service.`;
    yield { path: ['serviceIdentity'], message };
  }
}
