import {
  defaultErrorBody,
  parseEnvironment,
  readVariables,
  type ServiceContext,
  type ServiceDefinition,
  toErrorResponse,
  type Variables,
} from '../../application/service/index.ts';
import { AssertionFailure, describeError, HoldfastError, keyHeader } from '../../foundation/std/index.ts';
import { createLogger, Meter } from '../../foundation/telemetry/index.ts';
import { CallContext, runInContext } from '../../network/calls/index.ts';
import { type Engine, openDatabaseOn, openEngine } from '../../storage/database/engines/index.ts';
import type { AnyTables, Database } from '../../storage/database/index.ts';
import { connect } from './engine.ts';
import { leave } from './escapes.ts';
import { limits } from './limits.ts';
import { Network, type Server } from './network.ts';
import { Process } from './process.ts';
import { only, Router } from './router.ts';
import type { World } from './world.ts';

export const clusterKey = 'simulated-cluster-key';

export interface ServicesOptions {
  /** Services made with `implement`, or with `defineService` and plain JSON routes. */
  readonly services: readonly ServiceDefinition[];
  /** Instances of each service; 2 by default. */
  readonly instances?: number | undefined;
  /** Environment variables for all services. */
  readonly env?: Variables | undefined;
}

/** The services of one run, each with a database in memory that its instances share. */
export class Services {
  readonly network: Network;
  readonly client: Process;
  readonly #world: World;
  readonly #options: ServicesOptions;
  readonly #databases = new Map<string, Database<AnyTables>>();

  constructor(world: World, options: ServicesOptions) {
    this.#world = world;
    this.#options = options;
    this.network = new Network(
      world,
      options.services.map(({ name }) => name),
    );
    this.client = new Process(world, 'client', world.simulation.host('client'));
  }

  /** Resolves when every instance has started for the first time. */
  async start(): Promise<void> {
    const { services, instances = limits.instances } = this.#options;
    const { host } = this.client;
    const starts: Promise<void>[] = [];
    for (const definition of services) {
      const { name, database } = definition;
      const engine = database && (await openEngine({ file: ':memory:' }, { host }));
      if (engine !== undefined) {
        const schema = { owner: name, migrations: database?.migrations ?? [] };
        this.#databases.set(name, await openDatabaseOn(engine, { ...database, schema, host }));
      }
      for (let number = 1; number <= instances; number++) {
        const machine = this.#world.simulation.host(`${name}-${number}`);
        let isFirst = true;
        machine.boot((own) => {
          const process = new Process(this.#world, machine.name, own, machine);
          if (isFirst) starts.push(this.#start(definition, process, engine));
          else void this.#restart(definition, process, engine);
          isFirst = false;
        });
      }
    }
    await Promise.all(starts);
  }

  database(name: string): Database<AnyTables> {
    const database = this.#databases.get(name);
    if (database !== undefined) return database;
    throw new HoldfastError('invalid_argument', `No simulated service named ${name} has a database.`);
  }

  async close(): Promise<void> {
    for (const database of this.#databases.values()) await database.destroy();
  }

  /** An instance that a fault keeps from starting exits, and is started again. */
  async #restart(
    definition: ServiceDefinition,
    process: Process,
    engine: Engine | undefined,
  ): Promise<void> {
    this.#world.tell(process.name, 'restarts');
    await this.#start(definition, process, engine).catch((error: unknown) => {
      if (!(error instanceof HoldfastError && error.mayHaveExecuted)) this.#world.fail(error);
      this.#world.tell(process.name, `cannot start: ${describeError(error)}`);
      process.crash();
    });
  }

  async #start(definition: ServiceDefinition, process: Process, engine: Engine | undefined): Promise<void> {
    const world = this.#world;
    const { host } = process;
    const own = { HOLDFAST_REGISTRY: 'none', HOLDFAST_INSTANCE: process.name, CLUSTER_KEY: clusterKey };
    const variables = { ...this.#options.env, ...own };
    const write = (line: string): void => {
      if (process.isAlive) world.tell(process.name, line.replace(/^\d{4}-\S+ \S+ /, '').trim());
    };
    const requireKey = (): void => {};
    const calls = this.network.callsOf(process, limits.callTimeoutMs);
    const context = {
      ...{ name: definition.name, host, calls, requireKey, meter: new Meter(), onDrain() {} },
      log: createLogger({ format: 'text', level: 'warn', write }),
      handleMessage: async (_message: unknown, handle: () => unknown) => handle(),
      env: parseEnvironment(variables),
      config: readVariables(definition.env ?? {}, variables),
      discovery: only(world, 'discovery', {}, 'call services by name'),
      ...(engine && {
        database: await openDatabaseOn(connect(engine, process), { ...definition.database, host }),
      }),
    };
    const router = new Router(world, requireKey);
    await definition.http?.(router.app, completed(world, context));
    const serve: Server['serve'] = async (request, timeoutMs) => {
      const response = { status: 200, headers: {}, text: '' };
      const call = new CallContext({ random: host.random, deadlineMs: host.clock.nowMs() + timeoutMs });
      const hasKey = request.headers[keyHeader] === clusterKey;
      await runInContext(call, () => router.handle(request, hasKey, response)).catch((error: unknown) => {
        if (error instanceof AssertionFailure) world.fail(error);
        const answer = toErrorResponse(error);
        if (answer.status === 500) write(describeError(error));
        response.status = answer.status;
        response.text = JSON.stringify((definition.errorBody ?? defaultErrorBody)(answer));
      });
      call.endsWith({ headersSent: true });
      return response;
    };
    if (process.isAlive) this.network.listen(definition.name, { process, serve });
  }
}

/**
 * Adds the parts of a context that cannot be simulated. They are not enumerable, so it can still be spread.
 */
function completed(world: World, context: object): ServiceContext {
  const missing = ['database', 'callsBy', 'acceptConnections', 'acceptWebSockets', 'serveWith'];
  for (const name of missing.filter((each) => !(each in context))) {
    const instead = name === 'database' ? 'declare a database' : 'use JSON requests only';
    Object.defineProperty(context, name, { get: () => leave(world, `used context.${name}`, instead) });
  }
  return context as ServiceContext;
}
