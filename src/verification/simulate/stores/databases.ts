import { nodeHost } from '../../../foundation/host/node/index.ts';
import { HoldfastError } from '../../../foundation/std/index.ts';
import {
  type DatabaseEngine,
  databaseEngineFactory,
  openDatabaseOnEngine,
} from '../../../storage/database/engines/index.ts';
import type { AnyTables, Database } from '../../../storage/database/index.ts';
import { runInVirtualThread, type VirtualProcess } from '../../virtual-node/index.ts';
import type { SimulationRunContext } from '../world/world.ts';
import { withDatabaseFaults } from './engine.ts';
import { enginePostgresApplicationName, simulatedDatabaseUrl } from './postgres/address.ts';
import { SqliteAccessInspector } from './tables/sqlite-access.ts';

type Open = typeof databaseEngineFactory.open;
type Opened = Parameters<Open>;

/** The databases of one run. The instances of a service share one SQLite engine, as they would a file. */
export class SimulatedDatabases {
  readonly #world: SimulationRunContext;
  /** Owns the timers of the SQLite engines. */
  readonly #sqlite: VirtualProcess;
  readonly #files = new Map<string, Promise<DatabaseEngine>>();
  readonly #inspectors = new Map<string, SqliteAccessInspector>();
  readonly #firstOpened = new Map<string, Opened>();
  readonly #direct = new Map<string, Database<AnyTables>>();
  /** Maps each program's name to its database, which it may share with another program. */
  #aliases: ReadonlyMap<string, string> = new Map();

  constructor(world: SimulationRunContext) {
    this.#world = world;
    this.#sqlite = world.universe.spawn({ name: sqliteProcessName, env: {} });
  }

  /** Takes the place of `databaseEngineFactory.open` in a simulated process. */
  async open(process: VirtualProcess, open: Open, ...[place, options]: Opened): Promise<DatabaseEngine> {
    const service = process.env.HOLDFAST_SERVICE;
    if (service !== undefined && !this.#firstOpened.has(service))
      this.#firstOpened.set(service, [place, options]);
    const file = 'file' in place && place.file !== ':memory:' ? place.file : undefined;
    if (file !== undefined && !this.#files.has(file)) {
      const shared = (): Promise<DatabaseEngine> =>
        open(place, { ...options, host: nodeHost({ faultsAllowed: false }) });
      this.#inspectors.set(file, new SqliteAccessInspector(file));
      this.#files.set(file, runInVirtualThread(this.#sqlite, shared));
    }
    const engine = await (this.#files.get(file ?? '') ?? open(markedAsEngine(place), options));
    return withDatabaseFaults(engine, this.#world, process, this.#inspectors.get(file ?? ''));
  }

  /** Prepares the workload's own access to each service's database. Call it in the workload's process. */
  async openDirectly(ofPrograms: ReadonlyMap<string, string>): Promise<void> {
    const host = nodeHost({ faultsAllowed: false });
    this.#aliases = ofPrograms;
    for (const name of ofPrograms.values()) {
      if (!this.#firstOpened.has(name))
        this.#firstOpened.set(name, [{ url: simulatedDatabaseUrl(name) }, { host }]);
    }

    for (const [service, [place, { plugins, statementTimeoutMs }]] of this.#firstOpened) {
      const options = { host, plugins, statementTimeoutMs };
      const engine =
        'file' in place
          ? await this.#files.get(place.file)
          : await databaseEngineFactory.open(place, options);
      if (engine !== undefined) this.#direct.set(service, await openDatabaseOnEngine(engine, options));
    }
  }

  /** The paths of the SQLite files. */
  get files(): readonly string[] {
    return [...this.#files.keys()];
  }

  get services(): readonly string[] {
    return [...this.#direct.keys()];
  }

  get(service: string): Database<AnyTables> {
    const database = this.#direct.get(this.#aliases.get(service) ?? service);
    if (database !== undefined) return database;
    throw new HoldfastError('invalid_argument', `No simulated service named ${service} has a database.`);
  }

  async close(): Promise<void> {
    for (const inspector of this.#inspectors.values()) inspector.close();
    for (const opening of this.#files.values())
      await opening.then((engine) => engine.close()).catch(() => {});
  }
}

function markedAsEngine(place: Opened[0]): Opened[0] {
  if (!('url' in place)) return place;
  const separator = place.url.includes('?') ? '&' : '?';
  // The simulated server asks for no password, so there is nothing to protect.
  const unprotected = 'sslmode=disable&channel_binding=disable';
  const parameters = `application_name=${enginePostgresApplicationName}&${unprotected}`;
  return { ...place, url: place.url + separator + parameters };
}

export const sqliteProcessName = 'sqlite';
