import type { Api } from '../../application/api/index.ts';
import type { CommandContext } from './command-context.ts';
import type { ScenarioSource, SystemDrill } from './drill.ts';
import type { GatewaySettings, Page, Route } from './gateway.ts';
import type { ClusterNetworkConfig, GatewayNetworkConfig } from './network.ts';
import type { ServeConfig, SystemServeConfig } from './serve.ts';

/** The types of a user's config. It is pure data: nothing runs until `holdfast` reads it. */

/** A system: a group of services, with their routes and commands. */
export interface System<Name extends string = string> {
  /** Small letters, digits and dashes. Its commands are called `holdfast <name> ...`. */
  readonly name: string;
  /** One line for `holdfast --help`. */
  readonly summary?: string | undefined;
  readonly services: Readonly<Record<Name, Service>>;
  /** Maps paths of the gateway to services. */
  readonly routes?: readonly Route<NoInfer<Name>>[] | undefined;
  /** Static web pages that the gateway serves for the system. */
  readonly pages?: readonly Page[] | undefined;
  /** Settings for all of these routes, and for the gateway's calls to the services. */
  readonly gateway?: GatewaySettings<NoInfer<Name>> | undefined;
  /** How `holdfast serve <name>` runs the system in one process. Other commands ignore it. */
  readonly serve?: SystemServeConfig<NoInfer<Name>> | undefined;
  readonly commands?: readonly SystemCommand[] | undefined;
  /** Clients that use the system and check what they get: `holdfast load <name> ...`. */
  readonly load?: SystemLoad | undefined;
  /** Support for `holdfast drill`: clients that check their responses while faults are injected. */
  readonly drill?: SystemDrill<NoInfer<Name>> | undefined;
  /** The scenario for `holdfast simulate`. If `drill` is not set, `holdfast drill` runs this scenario too. */
  readonly scenario?: ScenarioSource | undefined;
  /**
   * Fills a new system with demo data, and must not change a system that already has real data. `up` calls it
   * once all processes are ready, except with `--no-demo` or `production`. It is called at every start until
   * it has succeeded once, so it must be able to resume after a failure. An error is logged.
   * If it resolves to a text, such as a name and a password, every start prints that as the demo's login.
   */
  readonly demo?: ((context: DemoContext) => Promise<unknown>) | undefined;
  /**
   * A module whose default export is a `Showcase`: the system's introduction and live experiment on the
   * console's front page. The console imports it when that page is first opened.
   */
  readonly showcase?: URL | undefined;
  /**
   * Suggested command lines, which `up` prints under its table. `{echo-b}` stands for the address of that
   * service's first instance (`localhost:8081`). `{gateway}`, `{registry}`, `{collector}` and `{console}`
   * work the same way.
   */
  readonly try?: readonly string[] | undefined;
}

export interface Service {
  /** The service's entry file: `new URL('./service-a/main.ts', import.meta.url)`. */
  readonly main: URL;
  /** The service's API contract. The gateway gets a route for each public operation. */
  readonly api?: Api | undefined;
  /** The port of the first instance. Further instances use consecutive ports. 0 picks a free port. */
  readonly port?: number | undefined;
  /** One port for each instance, when they are not consecutive. There may be more of them than instances. */
  readonly ports?: readonly number[] | undefined;
  /** The number of instances; 1 by default. */
  readonly instances?: number | undefined;
  /** The share of the traffic that each instance gets, 0 to 1000; 1 by default, 0 takes none. */
  readonly weight?: number | undefined;
  /** The instances' zone. Callers prefer instances in their own zone. */
  readonly zone?: string | undefined;
  /** One zone for each instance, when they differ. There may be more of them than instances. */
  readonly zones?: readonly string[] | undefined;
  /**
   * Environment variables. In a value, `{address}` is the instance's address, `{addresses}` those of all
   * instances of the service, `{gateway}` the gateway's, and `{data}` a folder that the instances share.
   * `{postgres}` and `{redis}` are URLs under `holdfast up --engines`. Otherwise their variable is omitted.
   */
  readonly env?: Readonly<Record<string, string>> | undefined;
  readonly args?: readonly string[] | undefined;
  readonly deploy?: DeployOptions | undefined;
}

/** Options for `holdfast render` and `holdfast run`. `holdfast up` ignores them. */
export interface DeployOptions {
  /** Gives each instance a volume of this size as its data folder. Without one it has no data folder. */
  readonly volumeGiB?: number | undefined;
  /** Kubernetes: the cores that each instance requests; 0.1 by default. */
  readonly cpu?: number | undefined;
  /** Kubernetes: the memory request and limit of each instance; 512 by default. */
  readonly memoryMiB?: number | undefined;
  /** Kubernetes: the autoscaler's upper bound. By default three times `instances`, if that is 2 or more. */
  readonly instancesMax?: number | undefined;
  /** Variables that replace those of `env` in a deployment. */
  readonly env?: Readonly<Record<string, string>> | undefined;
  /** Names of variables that come from a Kubernetes Secret, or from the environment of Compose. */
  readonly secrets?: readonly string[] | undefined;
}

/** The properties of a system's service that a topology may override. */
export type ServiceOverride = Partial<Omit<Service, 'main' | 'api'>>;

/** A command that a system adds: `holdfast <system> <name> ...`. */
export interface SystemCommand {
  readonly name: string;
  readonly summary: string;
  /** The arguments, as help shows them: `<message> [--via http|grpc]`. */
  readonly usage?: string | undefined;
  /**
   * Resolves to the exit code, where undefined means 0. A thrown error is printed in one line, with exit code
   * 1.
   */
  readonly run: (context: CommandContext) => Promise<number | undefined> | Promise<void>;
}

export interface DemoContext {
  /** The address of a service's first instance, or of the gateway: `http://127.0.0.1:8000`. */
  addressOf(service: string): string;
  /** The key for internal endpoints. It is a secret: never print it. */
  readonly clusterKey?: string | undefined;
  /** Prints a line in the output of `up`. */
  print(line: string): void;
}

/** A load test that checks whether a system keeps its guarantees. */
export interface SystemLoad {
  readonly summary: string;
  /** The options and their help texts: `['--clients <count>', 'how many at the same time (5)']`. */
  readonly options?: readonly (readonly [flags: string, meaning: string])[] | undefined;
  /**
   * Resolves to the exit code, which is 0 on success. A thrown error is printed in one line, with exit code
   * 1, or 2 for a HoldfastError with the code `invalid_argument`.
   */
  readonly run: (context: LoadContext) => Promise<number>;
}

export interface LoadContext extends CommandContext {
  /** The given options by name, without dashes: a string, or true for an option without a value. */
  readonly options: Readonly<Record<string, string | true>>;
  /** Aborted by Ctrl-C: stop soon, and report the results so far. */
  readonly interrupted: AbortSignal;
  /**
   * Kills an instance as `holdfast kill` does; it is restarted at once. Resolves when the process has exited.
   */
  kill(instance: string): Promise<void>;
}

/** One of the platform's own processes. */
export interface ServerConfig {
  readonly port?: number | undefined;
  readonly env?: Readonly<Record<string, string>> | undefined;
  /** A replacement program that implements the same protocol. */
  readonly main?: URL | undefined;
  readonly deploy?: DeployOptions | undefined;
}

/** Gateway options. These settings override those of the systems. */
export interface GatewayOptions<Name extends string = string>
  extends ServerConfig,
    GatewayNetworkConfig,
    GatewaySettings<Name> {
  /** The gateway's zone. It prefers instances in the same zone. */
  readonly zone?: string | undefined;
  /** Addresses and CIDRs of proxies in front of the gateway, whose forwarded headers are trusted. */
  readonly trustedPeers?: readonly string[] | undefined;
}

export interface Config<Systems extends readonly System[] = readonly System[]>
  extends ClusterNetworkConfig {
  readonly systems: Systems;
  /** Overrides for the systems' services: instances, ports, environment, arguments. */
  readonly services?:
    | { readonly [Name in ServiceNameOf<Systems[number]>]?: ServiceOverride | undefined }
    | undefined;
  /** The service registry. Port 8500 by default; false disables it. */
  readonly registry?: ServerConfig | false | undefined;
  /** The gateway. Port 8000 by default; false disables it. */
  readonly gateway?: GatewayOptions<ServiceNameOf<Systems[number]>> | false | undefined;
  /** Ingests the services' telemetry. Port 4318 by default; false runs without one. */
  readonly collector?: ServerConfig | false | undefined;
  /** The web console, for observing and controlling the topology. Port 8600 by default; false disables it. */
  readonly console?: ServerConfig | false | undefined;
  /** Moves services out of the one process of `holdfast serve`. */
  readonly serve?: ServeConfig | undefined;
  /** Whether drills may inject faults into the services: they may by default, but never in production. */
  readonly faults?: boolean | undefined;
  readonly production?: boolean | undefined;
}

/** Describes a system. The argument is returned unchanged, and checked when `holdfast` reads the topology. */
export function defineSystem<const Name extends string>(system: System<Name>): System<Name> {
  return system;
}

/** The names of the services of a system, or of all systems in a union. */
export type ServiceNameOf<Each> = Each extends System<infer Name> ? Name : never;
