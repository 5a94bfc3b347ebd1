import { fileURLToPath } from 'node:url';
import type { Config, Service, ServiceNameOf, ServiceOverride, System } from './config.ts';
import { withContractRoutes } from './contracts.ts';
import type { Clients, DrillContext, SystemDrill } from './drill.ts';
import type { Route } from './gateway.ts';
import type { ConfigPath } from './problem.ts';

/** A service that runs the default export of a file, made with `defineService`. */
export interface ModuleService extends ServiceOverride, Pick<Service, 'api'> {
  /** The file, relative to the config: `./orders.ts`. */
  readonly module: string | URL;
  readonly command?: undefined;
}

/** Any program that serves HTTP on the port in `PORT`. It is health-checked and registered on its behalf. */
export interface CommandService extends ServiceOverride {
  /** A shell command, run in the config's folder: `node dist/server.js`. */
  readonly command: string;
  /** A path that responds 2xx or 3xx when it is healthy. By default any status below 500 for `/` counts. */
  readonly health?: string | undefined;
  /**
   * Globs of the files whose changes restart the service under `up --watch`. By default they are derived from
   * the command.
   */
  readonly watch?: readonly string[] | undefined;
  readonly module?: undefined;
}

/**
 * A service that the config lists directly, without a system. It listens on free ports unless it specifies
 * its ports.
 */
export type AppService = ModuleService | CommandService;

/** The contents of `holdfast.config.ts`. */
export interface AppConfig<Systems extends readonly System[] = readonly [], Name extends string = string>
  extends Omit<Config, 'systems' | 'services' | 'gateway'> {
  readonly systems?: Systems | undefined;
  /** The application's own services, and overrides for those of the systems. */
  readonly services?:
    | {
        readonly [Each in Name]?:
          | (Each extends ServiceNameOf<Systems[number]> ? ServiceOverride : AppService)
          | undefined;
      }
    | undefined;
  /**
   * Routes to the application's own services. By default each service without an `api` contract is routed at
   * `/<name>`.
   */
  readonly routes?: readonly Route<NoInfer<Name>>[] | undefined;
  /** Built web pages that the gateway serves: `[{ prefix: '/', files: './web/dist' }]`. */
  readonly pages?: System['pages'];
  /** Clients for drills of the application's own services. By default they request each health path. */
  readonly drill?: SystemDrill<NoInfer<Name>> | undefined;
  /** The scenario for `holdfast simulate`. If `drill` is not set, `holdfast drill` runs this scenario too. */
  readonly scenario?: System['scenario'];
  /** Command lines that `up` suggests, as in a system. By default they request each health path. */
  readonly try?: System['try'];
  readonly gateway?: Config<readonly [...Systems, System<NoInfer<Name>>]>['gateway'];
}

/**
 * Describes the topology of `holdfast.config.ts`. The argument is returned unchanged, and checked on loading.
 *
 * @example
 * export default defineConfig({
 *   services: { orders: { module: './orders.ts', instances: 2 }, legacy: { command: 'node app.js' } },
 * });
 */
export function defineConfig<
  const Systems extends readonly System[] = readonly [],
  Name extends string = ServiceNameOf<Systems[number]>,
>(config: AppConfig<Systems, Name>): AppConfig<Systems, Name> & WithSystems<Systems> {
  return config as AppConfig<Systems, Name> & WithSystems<Systems>;
}

type WithSystems<Systems> = Systems extends readonly [] ? unknown : { readonly systems: Systems };

/** A config of any systems and services. */
export type AnyConfig = AppConfig<readonly System[], string>;

/** A service with the program that runs it, as `planServiceProcesses` receives it. */
export interface PlannedService extends Service {
  readonly program?: ServiceProgram | undefined;
}

/**
 * What a service runs: a module, which `src/servers/module` loads, or a command, which `src/servers/command`
 * starts.
 */
export type ServiceProgram =
  | { readonly module: string; readonly command?: undefined }
  | Pick<CommandService, 'command' | 'health' | 'watch' | 'module'>;

const runners = {
  module: new URL('../../servers/module/main.ts', import.meta.url),
  command: new URL('../../servers/command/main.ts', import.meta.url),
};

export interface ExpandedConfig {
  readonly config: Config;
  /** Maps a path in the expanded config to the path that the user wrote. */
  writtenPath(path: ConfigPath): ConfigPath;
}

/** Turns the services that a config lists directly into one more system, called `app`. */
export function expandAppConfig(written: AnyConfig): ExpandedConfig {
  const { config, writtenPath } = withApp(written);
  const systems = config.systems.map(withContractRoutes);
  return {
    config: { ...config, systems },
    writtenPath(path) {
      const [root, index, key, position] = path as readonly [unknown, number, unknown, number];
      const isAdded = root === 'systems' && key === 'routes' && !config.systems[index]?.routes?.[position];
      const service = isAdded ? systems[index]?.routes?.[position]?.service : undefined;
      return writtenPath(service === undefined ? path : ['systems', index, 'services', service, 'api']);
    },
  };
}

function withApp(config: AnyConfig): ExpandedConfig {
  const { systems = [], services = {}, routes, pages, drill, scenario, try: tries, ...rest } = config;
  const entries = Object.entries(services);
  const own = entries.filter((entry): entry is [string, AppService] => isAppService(entry[1]));
  const overrides = Object.fromEntries(entries.filter(([, service]) => !isAppService(service)));
  if (own.length === 0) return { config: { ...rest, systems, services }, writtenPath: (path) => path };

  let name = 'app';
  while (systems.some((system) => system.name === name)) name = `my-${name}`;

  // A service with a contract exposes only its operations, plus its health endpoint, which the default drill
  // uses.
  const defaults = own.map(([service, options]): Route => {
    if (options.command !== undefined || options.api === undefined)
      return { prefix: `/${service}`, service };
    return { prefix: `/_services/${service}`, path: '/health', service };
  });

  // Listed routes replace the default ones. A service with a contract keeps the routes of its operations and
  // its health path regardless.
  const isReached = (name: string): boolean =>
    routes?.some((route) => route.service === name && isPlain(route)) ?? false;
  const healths = defaults.filter(({ path, prefix, service = '' }) => {
    return path !== undefined && !isReached(service) && !routes?.some((route) => route.prefix === prefix);
  });
  const routed = routes === undefined ? defaults : [...routes, ...healths];

  const probes = own.map(([name, service]) => ({
    service: name,
    prefix: routed.find((route) => route.service === name && (defaults.includes(route) || isPlain(route)))
      ?.prefix,
    health: service.command === undefined ? '/health' : service.health,
  }));
  const startClients = async (context: DrillContext): Promise<Clients> =>
    (await import('./health-drill.ts')).startHealthProbeClients(probes, context);

  const app: System = {
    name,
    summary: 'the services that the config lists',
    services: Object.fromEntries(own.map(([name, service]) => [name, planned(service)])),
    routes: routed,
    pages,
    scenario,
    drill: drill ?? (scenario ? undefined : { clients: async () => ({ startClients }) }),
    try:
      tries ??
      probes.slice(0, 5).flatMap(({ prefix, health = '/' }) => {
        return prefix === undefined ? [] : `curl {gateway}${prefix.replace(/\/$/, '')}${health}`;
      }),
  };

  return {
    config: { ...rest, systems: [...systems, app], services: overrides },
    writtenPath: (path) => (path[0] === 'systems' && path[1] === systems.length ? path.slice(2) : path),
  };
}

/** A module's routes keep late attempts, as its operations do, so a slow handler gets the whole timeout. */
export function withModuleDefaults(route: Route, systems: readonly System[]): Route {
  const { service: name = '' } = route;
  const services: PlannedService[] = systems.flatMap((system) => system.services[name] ?? []);
  const leadsToModule = services.some(({ program }) => program?.module !== undefined);
  return leadsToModule ? { ...route, keepLateAttempts: route.keepLateAttempts ?? true } : route;
}

export function isAppService(service: object | undefined): service is AppService {
  const { module, command } = (service ?? {}) as Partial<Record<'module' | 'command', unknown>>;
  return module !== undefined || command !== undefined;
}

/** Whether a route passes every request under its prefix on, with no conditions. */
function isPlain(route: Route): boolean {
  return Object.keys(route).every((key) => key === 'prefix' || key === 'service');
}

function planned(service: AppService): PlannedService {
  const port = service.port ?? (service.ports === undefined ? 0 : undefined);
  if (service.command !== undefined) {
    const { command, health, watch } = service;
    return { ...service, port, main: runners.command, program: { command, health, watch } };
  }
  const module = service.module instanceof URL ? fileURLToPath(service.module) : service.module;
  return { ...service, port, main: runners.module, program: { module } };
}
