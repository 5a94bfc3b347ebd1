import { mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { ServiceDefinition } from '../../../application/service/index.ts';
import {
  describeError,
  HoldfastError,
  keyHeader,
  must,
  operationsPath,
} from '../../../foundation/std/index.ts';
import {
  currentVirtualProcess,
  type ServiceFiles,
  SimulationEscapeError,
  throwSimulationEscape,
  type VirtualCluster,
  type VirtualProcess,
} from '../../virtual-node/index.ts';
import { limits } from '../primitives/limits.ts';
import { CallOutcomeCounter } from '../primitives/outcomes.ts';
import { startSimulatedPrograms } from '../programs/programs.ts';
import { SimulatedDatabases } from '../stores/databases.ts';
import { PostgresServerUnusableError } from '../stores/postgres/errors.ts';
import { PlatformBackgroundWorkInspector } from '../stores/tables/platform-work.ts';
import { SnapshottableSqlStore } from '../stores/tables/sql-store.ts';
import type {
  BackgroundWorkInspector,
  RowsByTable,
  SnapshottableStore,
  StoredKey,
  UnfinishedWork,
} from '../stores/tables/store.ts';
import { SimulatedDiscovery } from '../world/directory.ts';
import { SimulatedExternalApi } from '../world/externals.ts';
import { JobSequencer } from '../world/jobs.ts';
import type { SimulatedProgram } from '../world/program.ts';
import type { SimulationRunContext } from '../world/world.ts';
import { type ApplicationTimerCatalog, ApplicationTimers } from './application-timers.ts';
import type { CallReply, SimulatedCall } from './call.ts';
import { createScenarioClient } from './client.ts';
import { type SimulationPlan, startTimeOf } from './plan.ts';
import type { ScenarioSettings, Simulated } from './scenario.ts';
import type { SimulatedServers, SimulatedServersState } from './servers.ts';
import { type UnsimulatedOperations, unsimulatedReply } from './unsimulated.ts';

const runs = new WeakMap<VirtualCluster, SimulationRun>();

export const simulationRunOf = (process: VirtualProcess): SimulationRun | undefined =>
  runs.get(process.universe);
export const currentSimulationRun = (): SimulationRun =>
  must(simulationRunOf(must(currentVirtualProcess(), 'a simulated process')), 'a run');

/** Whether an error says that the system cannot be simulated, as opposed to showing a bug in it. */
export const isFatalSimulationError = (error: unknown): boolean =>
  error instanceof SimulationEscapeError || error instanceof PostgresServerUnusableError;

const originOf = ({ port }: SimulatedProgram): string => `http://127.0.0.1:${port}`;

/** The instances of a program share one address. */
const serviceOriginOf = ({ port, standalone }: SimulatedProgram): string =>
  `http://127.0.0.1:${standalone?.servicePort ?? port}`;

/** One simulated run: the services, their client, and the faults that they get. */
export class SimulationRun {
  readonly world: SimulationRunContext;
  readonly plan: SimulationPlan;
  readonly outcomes = new CallOutcomeCounter();
  readonly databases: SimulatedDatabases;
  readonly serviceFiles: ServiceFiles;
  readonly client: VirtualProcess;
  /** The mocks of external APIs, by origin. */
  readonly externals = new Map<string, SimulatedExternalApi>();
  readonly stores: SnapshottableStore[] = [];
  readonly background: BackgroundWorkInspector[] = [];
  readonly jobs: JobSequencer;
  readonly applicationTimers = new ApplicationTimers((process) => this.serviceOf(process));
  /** The services that have an `authenticate` of their own. `findAuthenticators` fills it. */
  readonly selfAuthenticating = new Set<string>();
  /** The groups of expiring Redis keys that snapshots include. */
  expiringState: ReadonlySet<string> = new Set();
  lastCall: SimulatedCall | undefined;
  /** Sees each `fetch` of the client. */
  onFetch: ((request: Request, response: Promise<Response>) => void) | undefined;
  /** Lets a rollout hold each call of the client until the promise resolves. */
  beforeCall: (() => Promise<void> | undefined) | undefined;
  readonly #servers: SimulatedServers;
  readonly #unsimulated: UnsimulatedOperations;
  readonly #inFlight: SimulatedCall[] = [];
  #simulated: Simulated | undefined;
  #dormantCount = 0;

  constructor(
    world: SimulationRunContext,
    plan: SimulationPlan,
    servers: SimulatedServers,
    unsimulated: UnsimulatedOperations,
  ) {
    this.world = world;
    this.plan = plan;
    this.#servers = servers;
    this.#unsimulated = unsimulated;
    world.universe.epochMs = startTimeOf(plan);
    this.databases = new SimulatedDatabases(world);
    this.jobs = new JobSequencer(world);

    const { dataFolder } = plan;
    this.serviceFiles = { dataFolder, scratchFolder: join(dataFolder, '.scratch') };
    this.client = world.universe.spawn({
      name: 'client',
      env: { ...process.env },
      files: this.serviceFiles,
    });
    runs.set(world.universe, this);
  }

  get simulated(): Simulated {
    return must(this.#simulated, 'a started run');
  }

  /** Whether a table has changed that `stores` leave out. The next run's stores will have it. */
  get hasOutgrownStores(): boolean {
    return this.#servers.tableChanges.dormantTables.size < this.#dormantCount;
  }

  /** Puts the jobs and the application's timers under the explorer's control. Call it before `start`. */
  controlBackgroundWork(timers: ApplicationTimerCatalog): void {
    const { world } = this;
    this.applicationTimers.catalog = timers;
    world.isExplored = true;
    world.universe.adaptService = <Definition>(definition: Definition) =>
      this.jobs.control(definition as ServiceDefinition) as Definition;
    world.universe.onTimeout = (timeout) => {
      const isService = this.plan.programs.some(({ instance }) => instance === timeout.process.name);
      if (isService) this.applicationTimers.watch(timeout);
    };
  }

  /** Starts the system and runs the setup, without faults. The run must be closed even if this rejects. */
  async start({ externals = {}, setup }: ScenarioSettings): Promise<void> {
    const { world, client } = this;
    mkdirSync(this.plan.dataFolder, { recursive: true });
    const served = await this.#servers.serve(world);
    this.stores.push(served.redis);
    this.background.push(served.redis);
    for (const [origin, handle] of Object.entries(externals)) {
      this.externals.set(new URL(origin).origin, new SimulatedExternalApi(world, origin, handle));
    }

    this.outcomes.isRecording = false;
    const simulated = await world.complete(
      client,
      'The start of the services',
      () => this.#start(served),
      limits.startMsMax,
    );
    this.applicationTimers.hasBeenCalled = setup !== undefined;
    const given = setup && (await this.inClient('The setup', () => setup(simulated)));
    this.applicationTimers.hasBeenCalled = false;
    this.#simulated = { ...simulated, given };
    world.story.splice(0, Number.POSITIVE_INFINITY, ...world.story.filter(({ type }) => type === 'note'));
  }

  /** Runs the simulation until `work`, which runs in the client's process, has settled. */
  inClient<T>(what: string, work: () => T | Promise<T>): Promise<T> {
    return this.world.complete(this.client, what, work);
  }

  /** `beforeRemoval` may read the services' files. Rejects if a process has thrown an uncaught exception. */
  async close(beforeRemoval?: () => void): Promise<void> {
    this.#unsimulated.unansweredCalls = [...this.#inFlight];
    await this.world.universe.close();
    await this.databases.close();
    await this.#servers.release();
    beforeRemoval?.();
    rmSync(this.plan.dataFolder, { recursive: true, force: true });
    this.world.scheduler.throwIfFailed();
  }

  serviceOf({ name }: VirtualProcess): string {
    return this.plan.programs.find(({ instance }) => instance === name)?.service ?? name;
  }

  serviceAt(origin: string): string | undefined {
    return this.plan.programs.find((program) =>
      [originOf(program), serviceOriginOf(program)].includes(origin),
    )?.service;
  }

  /** The live process of a service's instance, counted from 0. */
  instanceOf(service: string, number: number): VirtualProcess | undefined {
    const instance = this.#programOf(service, number)?.instance;
    return [...this.world.fallible].find(({ name, isAlive }) => isAlive && name === instance);
  }

  // The remaining methods run in the client's process.

  /**
   * Sends a call directly to the instance with the given index. Without an index, it sends the call as an
   * ordinary client would.
   */
  async send(call: SimulatedCall, instance?: number): Promise<CallReply> {
    if (this.#unsimulated.names.has(call.operation.name)) return unsimulatedReply;

    const isDirect = instance !== undefined;
    const address = (service: string): string => {
      const program = isDirect ? this.#programOf(service, instance) : undefined;
      return program ? originOf(program) : this.simulated.address(service);
    };
    this.lastCall = call;
    this.applicationTimers.hasBeenCalled = true;
    this.#inFlight.push(call);
    try {
      return await call.operation.send(call, { run: this, isDirect, address });
    } catch (error) {
      return { status: 0, body: describeError(error) };
    } finally {
      this.#inFlight.splice(this.#inFlight.indexOf(call), 1);
    }
  }

  async findAuthenticators(): Promise<void> {
    const { apis, clusterKey } = this.plan;
    for (const { name, bindings, credentials } of apis) {
      if (credentials !== undefined) this.selfAuthenticating.add(name);
      if (credentials !== undefined || bindings.every(({ auth }) => auth === 'none')) continue;
      const response = await this.simulated.request(name, {
        path: operationsPath,
        headers: { [keyHeader]: clusterKey },
      });
      if (response.status === 200 && Object(response.json()).hasAuthenticate)
        this.selfAuthenticating.add(name);
    }
  }

  /** Adds the services' databases to `stores`. */
  async openStores(): Promise<void> {
    const { dormantTables, versions } = this.#servers.tableChanges;
    const changes = { dormantTables: new Set(dormantTables), versions };
    this.#dormantCount = dormantTables.size;
    for (const service of this.databases.services)
      this.stores.push(await SnapshottableSqlStore.open(service, this.databases.get(service), changes));
  }

  async snapshot(expiringState = this.expiringState): Promise<RowsByTable> {
    return Object.assign(
      {},
      ...(await Promise.all(this.stores.map((store) => store.snapshot(expiringState)))),
    );
  }

  async keys(): Promise<StoredKey[]> {
    return (await Promise.all(this.stores.map((store) => store.keys?.() ?? []))).flat();
  }

  /** From now on, a request to a host without a stand-in is refused, and does not end the simulation. */
  refuseUnknownHosts(): void {
    this.#servers.refuseUnknownHosts(this.world);
  }

  get usesRedis(): boolean {
    return this.#servers.hasStartedRedis;
  }

  async skipIds(count: number): Promise<void> {
    this.world.writeCount += 1;
    for (const store of this.stores) await store.skipIds?.(count);
  }

  async unfinished(): Promise<UnfinishedWork[]> {
    return (await Promise.all(this.background.map((work) => work.unfinished()))).flat();
  }

  async stuckRows(): Promise<RowsByTable> {
    return Object.assign({}, ...(await Promise.all(this.background.map((work) => work.stuckRows?.()))));
  }

  async timers(): Promise<string[]> {
    return (await Promise.all(this.background.map((work) => work.timers()))).flat();
  }

  async scheduleTimes(): Promise<number[]> {
    return (await Promise.all(this.background.map((work) => work.scheduleTimes?.() ?? []))).flat();
  }

  async fire(timer: string): Promise<void> {
    this.world.writeCount += 1;
    for (const work of this.background) await work.fire(timer);
  }

  #programOf(service: string, number: number): SimulatedProgram | undefined {
    const programs = this.plan.programs.filter((program) => program.service === service);
    return programs[number % programs.length];
  }

  async #start(served: SimulatedServersState): Promise<Simulated> {
    const { world, client, outcomes, databases } = this;
    const { programs } = this.plan;
    const directory = new SimulatedDiscovery(
      world,
      programs.map(({ service }) => service),
    );
    await startSimulatedPrograms(world, programs, directory, this.#servers.nativeCode, this.serviceFiles);
    await databases.openDirectly(served.databases);

    const skip = (byMs: number): void => {
      world.universe.epochMs += byMs;
      world.busy(limits.quietMs);
    };
    this.background.push(
      new PlatformBackgroundWorkInspector(
        new Map(databases.services.map((name) => [name, databases.get(name)])),
        skip,
      ),
    );

    const address = (name: string): string => {
      const found = programs.find(({ service, instance }) => service === name || instance === name);
      if (found?.service === name) return serviceOriginOf(found);
      return found
        ? originOf(found)
        : throwSimulationEscape(client, `called ${name}`, 'add it or a stand-in to the services');
    };
    const hasRegistry = programs.some(({ service }) => service === 'registry');
    const calls = createScenarioClient(
      hasRegistry ? [address('registry')] : directory,
      this.plan,
      outcomes,
    );
    // Give the gateway and the callers time to discover the last instance.
    await client.sleep(50);

    return {
      address,
      request: calls.request,
      client: calls.client,
      database: (name) => databases.get(name) as never,
      received: (origin) => this.#external(origin).received,
      mails: () => served.mails,
      random: client.random('workload'),
      sleep: (delayMs) => client.sleep(delayMs),
      skip,
    };
  }

  #external(origin: string): SimulatedExternalApi {
    const server = this.externals.get(URL.parse(origin)?.origin ?? '');
    if (server === undefined)
      throw new HoldfastError('invalid_argument', `externals has no stand-in for ${origin}.`);
    return server;
  }
}
