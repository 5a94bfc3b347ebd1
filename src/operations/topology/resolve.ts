import { didYouMean, HoldfastError } from '../../foundation/std/index.ts';
import { operatorIdentity } from '../../foundation/tls/index.ts';
import { type AnyConfig, expandApp } from './app.ts';
import type { Config } from './config.ts';
import { apisOf } from './contracts.ts';
import type { GatewayConfig, GatewaySettings, Route, ServicePolicy } from './gateway.ts';
import { layOut, portClashes } from './layout.ts';
import { networkOf } from './network.ts';
import { type DataPath, type Problem, pathText } from './problem.ts';
import { authProblems, type PlacedRoute, pageProblems, routeProblems } from './route-problems.ts';
import { checkShape } from './schema.ts';
import type { ResolvedSystem, Topology } from './topology.ts';

/** @internal */
export interface ResolveOptions {
  /** Selects these systems, or all if none is given. */
  readonly systems?: readonly string[] | undefined;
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
  const checked = checkShape(value);
  if (!checked.ok) return checked;
  const { config, writtenPath } = expandApp(checked.config);
  const resolution = resolve(config, options);
  if (resolution.ok) return resolution;
  return {
    ok: false,
    problems: resolution.problems.map((each) => ({ ...each, path: writtenPath(each.path) })),
  };
}

function resolve(config: Config, options: ResolveOptions): Resolution {
  const problems = [
    ...unknownChoices(config, options.systems ?? []),
    ...nameProblems(config),
    ...referenceProblems(config),
    ...faultProblems(config),
    ...identityProblems(config),
    ...gatewayRouteProblems(config),
  ];
  if (problems.length > 0) return { ok: false, problems };

  // All systems are laid out, even unselected ones, so that a conflict is found before they are used.
  const chosen = new Set(
    options.systems?.length ? options.systems : config.systems.map(({ name }) => name),
  );
  const laid = layOut(config);
  const clashes = [...laid.flatMap(({ problem }) => problem ?? []), ...portClashes(laid)];
  if (clashes.length > 0) return { ok: false, problems: clashes };
  const systems = config.systems.filter(({ name }) => chosen.has(name));
  return {
    ok: true,
    topology: {
      production: config.production ?? false,
      faults: config.faults,
      ...networkOf(config),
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
  const apis = apisOf(system);
  return {
    name,
    summary,
    services: Object.keys(services),
    ...(apis.length > 0 && { apis }),
    commands,
    load,
    drill,
    ...(scenario && { scenario }),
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
function nameProblems(config: Config): Problem[] {
  const problems: Problem[] = [];
  const systems = new Set<string>();
  const owners = new Map<string, string>();
  config.systems.forEach((system, index) => {
    const path: DataPath = ['systems', index];
    if (systems.has(system.name)) {
      problems.push({ path: [...path, 'name'], message: `two systems are called ${system.name}` });
    }
    systems.add(system.name);
    for (const [service, { api }] of Object.entries(system.services)) {
      if (api !== undefined && api.name !== service) {
        const message = `is the contract of ${api.name}: callers use that name, so the service needs it too`;
        problems.push({ path: [...path, 'services', service, 'api'], message });
      }
      const owner = owners.get(service);
      if (owner !== undefined) {
        const message = `the systems ${owner} and ${system.name} both define it: give one another name`;
        problems.push({ path: [...path, 'services', service], atKey: true, message });
      }
      owners.set(service, system.name);
    }
    const commands = system.commands?.map(({ name }) => name) ?? [];
    commands.forEach((name, position) => {
      if (commands.indexOf(name) === position) return;
      const message = `two commands are called ${name}`;
      problems.push({ path: [...path, 'commands', position, 'name'], message });
    });
    const options = system.load?.options?.map(([flags]) => optionName(flags)) ?? [];
    options.forEach((name, position) => {
      if (options.indexOf(name) === position) return;
      const message = `two options are called --${name}`;
      problems.push({ path: [...path, 'load', 'options', position], message });
    });
  });
  return problems;
}

/** `clients` for `--clients <count>`. */
function optionName(flags: string): string {
  return flags.slice(2).split(' ', 1)[0] as string;
}

function referenceProblems(config: Config): Problem[] {
  const services = config.systems.flatMap((system) => Object.keys(system.services));
  const missing = (name: string): string => {
    const known =
      services.length === 0 ? ' No system defines a service.' : ` There are: ${services.join(', ')}.`;
    return `there is no service ${name}.${didYouMean(name, services) || known}`;
  };
  const problems: Problem[] = [];
  const refer = (name: string, path: DataPath, atKey?: boolean): void => {
    if (!services.includes(name)) problems.push({ path, atKey, message: missing(name) });
  };
  for (const name of Object.keys(config.services ?? {})) refer(name, ['services', name], true);
  const policies = gatewaySettings(config).flatMap(({ settings }) =>
    Object.entries(settings.services ?? {}),
  );
  const external = policies.filter(([, policy]) => policy?.url !== undefined).map(([name]) => name);
  for (const { settings, at } of gatewaySettings(config)) {
    for (const name of Object.keys(settings.services ?? {})) {
      if (!external.includes(name)) refer(name, [...at, 'services', name], true);
    }
    const issuer = settings.auth?.service;
    if (issuer !== undefined) refer(issuer, [...at, 'auth', 'service']);
  }
  config.systems.forEach((system, index) => {
    system.routes?.forEach(({ service }, position) => {
      if (service === undefined || external.includes(service)) return;
      refer(service, ['systems', index, 'routes', position, 'service']);
    });
    const { stores = [], outages = {}, transactions } = system.drill ?? {};
    transactions?.participants.forEach((service, position) => {
      refer(service, ['systems', index, 'drill', 'transactions', 'participants', position]);
    });
    stores.forEach((service, position) => {
      refer(service, ['systems', index, 'drill', 'stores', position]);
    });
    for (const [name, service] of Object.entries(outages)) {
      refer(service, ['systems', index, 'drill', 'outages', name]);
    }
  });
  return problems;
}

/** The sources of gateway settings: the systems, then the config. */
function gatewaySettings(config: Config): { readonly settings: GatewaySettings; readonly at: DataPath }[] {
  return [
    ...config.systems.map(({ gateway }, index) => ({
      settings: gateway ?? {},
      at: ['systems', index, 'gateway'],
    })),
    { settings: config.gateway || {}, at: ['gateway'] },
  ];
}

function faultProblems(config: Config): Problem[] {
  if (config.production !== true || config.faults !== true) return [];
  const message = 'cannot be true together with production: a production topology refuses faults';
  return [{ path: ['faults'], message }];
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
      routes.map((route): Route => ({ ...gateway?.defaults, ...route })),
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
    routes.map((_, position): DataPath => ['systems', index, 'routes', position]),
  );
  const placed = gateway.routes.map(
    (route, index): PlacedRoute => ({ route: { ...gateway.defaults, ...route }, at: places[index] ?? [] }),
  );
  const pages = config.systems.flatMap(({ pages = [] }, index) =>
    pages.map((page, position) => ({ page, at: ['systems', index, 'pages', position] })),
  );
  const settings = gatewaySettings(config);
  const [, second] = settings.filter((each) => each.settings.auth !== undefined);
  const isAmbiguous = second !== undefined && settings.at(-1)?.settings.auth === undefined;
  const message = "two systems say whose tokens are believed: say it in the config's gateway";
  return [
    ...settings.flatMap((each) => authProblems(each.settings.auth, each.at)),
    ...(isAmbiguous ? [{ path: [...second.at, 'auth'], message }] : []),
    ...routeProblems(placed, gateway),
    ...pageProblems(pages, gateway.routes),
  ];
}

function identityProblems({ serviceIdentity, tls, systems }: Config): Problem[] {
  if (serviceIdentity !== true) return [];
  const messages = [
    tls !== undefined && 'gives each service its own certificate: remove tls, which names a shared one.',
    systems.some(({ services }) => Object.hasOwn(services, operatorIdentity)) &&
      `reserves the name ${operatorIdentity} for the CLI and the console: rename that service.`,
  ];
  return messages.flatMap((message) => (message ? [{ path: ['serviceIdentity'], message }] : []));
}
