import {
  type ColocatedService,
  type Colocation,
  parseEnvironment,
  refuseShortKey,
  type ServiceDefinition,
  type StartOptions,
  serviceLogger,
  startColocated,
  type Variables,
  within,
} from '../../application/service/index.ts';
import type { Host } from '../../foundation/host/index.ts';
import { describeError, HoldfastError, must } from '../../foundation/std/index.ts';
import type { Logger, Metric } from '../../foundation/telemetry/index.ts';
import type { ProcessSpec, Topology } from '../../operations/topology/index.ts';
import { claimData, dataDirOf } from '../../storage/data-folder/index.ts';
import { databasePlace, ProcessConnections } from '../../storage/database/index.ts';
import type { DatabaseRevocationStore } from '../gateway/revocations/store.ts';
import { CoordinationTables, coordinationMigrationOwner } from './coordination-tables.ts';
import { refuseUndeclaredVariables } from './differing-variables.ts';
import { ServiceDirectory } from './directory.ts';
import {
  configuredEnvVariables,
  exportToProcessEnv,
  type ProcessSettings,
  refuseAbandonedSystemData,
  serviceEnvVariables,
  splitEnvVariablesByConflict,
} from './environment.ts';
import { defineEmbeddedGateway } from './front.ts';
import { limits } from './limits.ts';
import { mergeMetricsWithServiceLabel } from './metrics.ts';
import { loadCoordinatorDefinition, loadServiceDefinition } from './modules.ts';
import { DatabaseNotificationBus } from './notifications.ts';
import { OperatorEndpoint } from './operator-endpoint.ts';
import { planServicePlacement, type ServicePlacementPlan } from './plan.ts';

export interface MultiServiceProcessOptions extends Pick<StartOptions, 'onBug'> {
  readonly topology: Topology;
  /** The config's folder, and the folder for data. */
  readonly folder: string;
  readonly dataFolder: string;
  readonly host: Host;
  readonly environment: Variables;
  /**
   * The services from the config's `serve.separate` to run. By default the process runs all services that are
   * not listed there, and the gateway's routes.
   */
  readonly only?: readonly string[] | undefined;
  /** Where the gateway listens. Without it, the process opens no port. */
  readonly address?:
    | { readonly host: string; readonly port: number; readonly isHeldByParent?: boolean }
    | undefined;
  /** Is awaited when the services' modules have loaded, before any service starts. */
  readonly afterLoad?: (() => Promise<void>) | undefined;
  /** Services that are imported already, by name. */
  readonly definitions?: ReadonlyMap<string, ServiceDefinition> | undefined;
  /** For tests: each service also opens a port, and gets these variables in place of its database. */
  readonly databaseFor?: ((definition: ServiceDefinition) => Promise<Variables>) | undefined;
}

/** The services of a config and their gateway, running in this process. */
export class MultiServiceProcess {
  readonly directory: ServiceDirectory;
  readonly clusterKey: string;
  readonly #options: MultiServiceProcessOptions;
  readonly #plan: ServicePlacementPlan;
  readonly #settings: ProcessSettings;
  readonly #gatewaySpec: ProcessSpec;
  readonly #log: Logger;
  readonly #connections: ProcessConnections;
  readonly #tables: CoordinationTables;
  readonly #notifications: DatabaseNotificationBus;
  readonly #revocations: DatabaseRevocationStore;
  readonly #services: ColocatedService[] = [];
  #front: ColocatedService | undefined;
  #operatorEndpoint: OperatorEndpoint | undefined;
  #releaseData: (() => void) | undefined;
  #unexport: (() => void) | undefined;
  #drained: Promise<void> | undefined;

  /** Resolves when every service is ready and the port is open. After a failure nothing is left running. */
  static async start(options: MultiServiceProcessOptions): Promise<MultiServiceProcess> {
    const served = new MultiServiceProcess(options);
    try {
      await served.#claimData();
      await served.#startServices();
      await served.#startFront();
      return served;
    } catch (error) {
      await served.drain();
      throw error;
    }
  }

  private constructor(options: MultiServiceProcessOptions) {
    const { topology, host, dataFolder, address } = options;
    this.#options = options;
    this.#plan = planServicePlacement(topology, options.only ?? [], options.environment);

    // Without a configured cluster key, a random one is used. No client can know it, so the internal
    // endpoints refuse all clients.
    const given = parseEnvironment(options.environment);
    // The address of an embedding server is unknown, so it counts as public.
    refuseShortKey({ ...given, host: address?.host ?? '0.0.0.0' });
    this.clusterKey = given.clusterKey ?? Buffer.from(host.random.bytes(32)).toString('hex');
    const environment: Variables = { ...options.environment, CLUSTER_KEY: this.clusterKey };
    this.#settings = {
      environment,
      dataFolder,
      gateway: address?.port ? `127.0.0.1:${address.port}` : undefined,
    };
    this.#gatewaySpec = topology.processes.find(({ role }) => role === 'gateway') ?? absentGateway;
    this.#log = serviceLogger({ name: coordinationMigrationOwner }, host, given);

    const hasIdentity = topology.network?.serviceIdentity === true;
    this.directory = new ServiceDirectory({ plan: this.#plan, clusterKey: this.clusterKey, hasIdentity });
    this.#connections = new ProcessConnections(environment.DATABASE_URL?.trim() || undefined);

    const place = databasePlace(coordinationMigrationOwner, this.#sharedVariables());
    this.#tables = new CoordinationTables({ place, host, log: this.#log, connections: this.#connections });
    this.#notifications = new DatabaseNotificationBus(this.#tables);
    this.#revocations = this.#tables.revocationStore();
  }

  /** The gateway. */
  get front(): ColocatedService {
    return must(this.#front, 'the gateway of a process that has started');
  }

  get services(): readonly ColocatedService[] {
    return this.#services;
  }

  /** Finishes the requests and the background work in flight, and stops. Two calls share one drain. */
  drain(timeoutMs?: number): Promise<void> {
    this.#drained ??= this.#drain(timeoutMs);
    return this.#drained;
  }

  async #claimData(): Promise<void> {
    const { dataFolder, host, databaseFor } = this.#options;
    if (databaseFor !== undefined) return;

    const { environment } = this.#settings;
    this.#operatorEndpoint = new OperatorEndpoint({ host, environment, directory: this.directory });
    this.#releaseData = claimData(dataFolder, {
      command: 'serve',
      dataDir: dataDirOf(environment, process.cwd()),
      operatorAddress: await this.#operatorEndpoint.listen(),
    });
  }

  async #startServices(): Promise<void> {
    const { local } = this.#plan;
    const { topology, databaseFor } = this.#options;
    if (databaseFor === undefined) refuseAbandonedSystemData(topology, local, this.#settings);

    const loaded = await this.#loadServices();
    await this.#options.afterLoad?.();

    // The services start concurrently, because one service may call another during its startup.
    const outcomes = await Promise.allSettled(loaded.map((each) => this.#startService(...each)));
    const failures = outcomes.flatMap((outcome, index) =>
      outcome.status === 'rejected' ? [startFailure(must(local[index], 'a service'), outcome.reason)] : [],
    );
    if (failures.length === 1) throw failures[0];
    if (failures.length > 1) {
      const text = failures.map(({ message }) => message).join('\n');
      throw new HoldfastError('failed_precondition', text, { cause: failures[0] });
    }
  }

  async #loadServices(): Promise<[ProcessSpec, ServiceDefinition][]> {
    const { local } = this.#plan;
    const { folder, definitions } = this.#options;
    const settings = this.#settings;
    const { common, conflicting } = splitEnvVariablesByConflict(
      local.map((spec) => configuredEnvVariables(spec, settings)),
    );

    // The environment overrides the config, so all services agree on a variable that it sets.
    const shared = new Map(common);
    for (const name of conflicting) {
      const value = this.#options.environment[name];
      if (value !== undefined) shared.set(name, value);
    }

    // A module may read `process.env` as it loads.
    this.#unexport = exportToProcessEnv(shared);
    const loaded: [ProcessSpec, ServiceDefinition][] = [];
    for (const spec of local) {
      loaded.push([spec, definitions?.get(spec.service) ?? (await loadServiceDefinition(spec, folder))]);
    }

    refuseUndeclaredVariables(
      conflicting.filter((name) => !shared.has(name)),
      loaded.map(([spec, definition]) => ({
        definition,
        configured: configuredEnvVariables(spec, settings),
        variables: serviceEnvVariables(spec, settings),
      })),
    );
    return loaded;
  }

  async #startService(spec: ProcessSpec, definition: ServiceDefinition): Promise<void> {
    const { host, onBug, databaseFor } = this.#options;
    const { name } = definition;
    const ofTest = databaseFor && {
      ...(await databaseFor(definition)),
      HOLDFAST_DATA_FOLDER: undefined,
      HOLDFAST_PLACES: 'off',
    };
    const env = { ...serviceEnvVariables(spec, this.#settings), ...ofTest };

    const discovery = this.directory.discoveryFor(spec.service);
    const service = await startColocated(
      { ...definition, announce: false },
      { host, env, onBug, discovery, isAuxiliary: true },
      {
        hasPort: databaseFor !== undefined,
        connections: this.#connections,
        notificationRelay: this.#notifications.relayFor(name),
      },
    );
    this.#services.push(service);
    this.directory.add(service);
  }

  /** Starts the coordinator of the routes' transactions, if any. Returns the secret for its gateway. */
  async #startCoordinator(): Promise<string> {
    const { host, folder } = this.#options;
    const secret = Buffer.from(host.random.bytes(16)).toString('hex');
    const modules = this.#plan.transactions;
    if (modules.length === 0) return secret;

    // It has the gateway's data folder and identity, as under `holdfast up`.
    const definition = await loadCoordinatorDefinition({ modules, secret }, folder);
    await this.#startService({ ...this.#gatewaySpec, role: 'service' }, definition);
    return secret;
  }

  async #startFront(): Promise<void> {
    const { topology, folder, host, onBug, address } = this.#options;
    const { directory, clusterKey } = this;
    const hasPort = address !== undefined;
    const isPortHeldByParent = address?.isHeldByParent;
    const place = { PORT: String(address?.port ?? 0), HOST: address?.host };
    const variables = { ...serviceEnvVariables(this.#gatewaySpec, this.#settings), ...place };

    const coordinatorSecret = await this.#startCoordinator();

    const definition = await defineEmbeddedGateway({
      coordinatorSecret,
      ...{ topology, folder, hasPort, isPortHeldByParent, variables, clusterKey, directory },
      hasRoutes: this.#plan.hasRoutes,
      revocations: this.#revocations,
      onDrain: () => this.#finishWork(),
    });
    const front: Colocation['front'] = {
      areOthersReady: () => this.#services.every(({ isDatabaseReady }) => isDatabaseReady),
      withOthers: (own) => this.#metrics(own),
    };

    this.#front = await startColocated(
      { ...definition, announce: false },
      { host, env: variables, onBug, discovery: directory.discoveryFor('gateway'), isAuxiliary: !hasPort },
      { hasPort, isPortHeldByParent, connections: this.#connections, front },
    );
    for (const { drainDeadline } of this.#services) this.#front.drainDeadline.allowFor(drainDeadline);
    if (this.#plan.hasRoutes) directory.add(this.#front);
  }

  /**
   * The shared tables are in PostgreSQL if any service uses it, since the `holdfast serve` processes may then
   * be on several hosts.
   */
  #sharedVariables(): Variables {
    if (this.#options.databaseFor !== undefined) return { HOLDFAST_DATA: ':memory:' };

    const spec = {
      ...absentGateway,
      service: coordinationMigrationOwner,
      instance: coordinationMigrationOwner,
    };
    const variables = serviceEnvVariables(spec, this.#settings);
    const urls = this.#plan.local.map((each) => serviceEnvVariables(each, this.#settings).DATABASE_URL);
    return { ...variables, DATABASE_URL: [variables.DATABASE_URL, ...urls].find(Boolean) };
  }

  async #metrics(ofGateway: readonly Metric[]): Promise<Metric[]> {
    const metricsBy = new Map([['gateway', ofGateway]]);
    for (const { name, context } of this.#services) metricsBy.set(name, await context.meter.collectAll());
    return mergeMetricsWithServiceLabel(metricsBy);
  }

  #finishWork(): Promise<unknown> {
    const finished = Promise.all(this.#services.map((service) => service.finishWork()));
    return within(this.#options.host.clock, limits.finishWorkMs, finished);
  }

  /**
   * The services keep serving each other until all of them have finished their requests and background work.
   */
  async #drain(timeoutMs: number | undefined): Promise<void> {
    const detached = this.#operatorEndpoint?.close();
    if (this.#front === undefined) await this.#finishWork();
    else await this.#drainFront(this.#front, timeoutMs);
    await Promise.all(this.#services.map((service) => service.drain(timeoutMs)));

    this.#revocations.close();
    await this.#notifications.close();
    await this.#tables.close();
    this.directory.close();
    await detached;
    this.#releaseData?.();
    this.#unexport?.();
  }

  /** The services get only what the gateway leaves of the time for the requests in flight. */
  async #drainFront(front: ColocatedService, timeoutMs: number | undefined): Promise<void> {
    await front.drain(timeoutMs);
    for (const { drainDeadline } of this.#services) drainDeadline.follow(front.drainDeadline);
  }
}

/** A config with `gateway: false` still needs the port, for health checks. */
const absentGateway: ProcessSpec = {
  ...{ role: 'gateway', service: 'gateway', instance: 'gateway' },
  ...{ main: new URL(import.meta.url), port: 0, env: {}, args: [] },
};

function startFailure({ service }: ProcessSpec, cause: unknown): Error {
  const text = `${service} cannot start: ${describeError(cause)}`;
  return cause instanceof HoldfastError
    ? new HoldfastError(cause.code, text, { cause })
    : new Error(text, { cause });
}
