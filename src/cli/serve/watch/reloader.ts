import { dirname, join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { DevelopmentPostgres } from '../../development-postgres.ts';
import { envFileChanges } from '../../env-file.ts';
import { limits } from '../../limits.ts';
import { answerPostgresRequests } from '../../up/postgres-requests.ts';
import { MigrationFolderWatcher } from '../../up/watch/migration-folders.ts';
import { SourceWatcher } from '../../up/watch/source-watcher.ts';
import { displayPath } from '../../workspace.ts';
import type { HeldPort } from './port.ts';
import { ServerProcess } from './server-process.ts';
import { TableTypesRefresher } from './table-types.ts';
import type { ListenAddress, ServedProject, ServiceSources } from './wire.ts';

export interface ServeReloaderOptions {
  readonly project: ServedProject;
  /** The address as it is configured, in which the port may be 0. */
  readonly configuredAddress: ListenAddress;
  readonly port: HeldPort;
  readonly postgres: DevelopmentPostgres;
  /** The variables of a new process, before the changes of `.env`. */
  readonly environment: NodeJS.ProcessEnv;
  readonly say: (text: string) => void;
}

/**
 * `serve --watch`: replaces the serving process after a save. The next process has loaded Holdfast already,
 * and loads the new code while the old code serves. Only then does the old process stop and the new one
 * start, so that services never run twice. Connections wait in between.
 */
export class ServeReloader {
  readonly #options: ServeReloaderOptions;
  readonly #folder: string;
  readonly #envFile: string;
  readonly #watcher: SourceWatcher;
  readonly #migrations: MigrationFolderWatcher;
  readonly #types: TableTypesRefresher;
  /** All processes that have not exited. */
  readonly #processes = new Set<ServerProcess>();
  #serving: ServerProcess | undefined;
  #next: ServerProcess | undefined;
  #services = new Map<string, ServiceSources>();
  /** The files that were saved since the serving process loaded its code. */
  readonly #unapplied = new Set<string>();
  /** Gives up the reload in progress, whose code has been saved again. */
  #abandon: (() => void) | undefined;
  #isStopping = false;

  constructor(options: ServeReloaderOptions) {
    const { project, say } = options;
    this.#options = options;
    this.#folder = dirname(project.configFile);
    this.#envFile = join(this.#folder, '.env');
    this.#types = new TableTypesRefresher(project.configFile, say);
    this.#migrations = new MigrationFolderWatcher(this.#folder, (reader) => this.#howToApply(reader));
    this.#watcher = new SourceWatcher({
      folder: this.#folder,
      say,
      onChange: (file) => this.#causeAmong(new Set([file])) !== undefined && this.#abandon?.(),
      apply: (changed) => this.#apply(changed),
    });
  }

  start(): void {
    this.#watcher.add([this.#envFile], performance.timeOrigin);
    this.#watcher.enqueue(async () => {
      await this.#reload();
      if (!this.#isStopping) this.#options.say('Watching for changes.');
    });
  }

  /** Drains the serving process, and resolves when no process is left. */
  async stop(): Promise<void> {
    this.#isStopping = true;
    this.#options.port.close();

    const others = [...this.#processes].filter((each) => each !== this.#serving);
    for (const other of others) other.kill();
    await Promise.all([
      this.#serving?.stop(),
      this.#types[Symbol.asyncDispose](),
      ...others.map(({ exited }) => exited),
    ]);
  }

  kill(): void {
    for (const each of this.#processes) each.kill();
  }

  #nameOf(file: string): string {
    return displayPath(file, this.#folder);
  }

  #howToApply(reader: string): string {
    return `by saving ${this.#nameOf(reader)}`;
  }

  #causeAmong(changed: ReadonlySet<string>): string | undefined {
    return changed.has(this.#envFile) ? this.#envFile : this.#watcher.affectedBy(changed)[0]?.cause;
  }

  async #apply(changed: ReadonlySet<string>): Promise<void> {
    const cause = this.#causeAmong(changed);
    if (cause === undefined || this.#isStopping) return;

    for (const file of changed) this.#unapplied.add(file);
    if (changed.has(this.#envFile)) {
      this.#next?.kill();
      this.#next = undefined;
    }

    // As under `up`, only a save of a service's own code applies its SQL files, which may be half written.
    for (const reader of this.#migrations.unappliedFiles().keys()) {
      const owners = [...this.#services.values()].filter(({ files }) => files.includes(reader));
      const isSaved = owners.some(({ files }) => files.some((file) => changed.has(file)));
      if (isSaved || owners.length === 0) this.#migrations.markApplied(reader);
    }

    this.#options.say(`${this.#nameOf(cause)} has changed: reloading.`);
    if (await this.#reload()) this.#options.say('The new code is running.');
  }

  /** Resolves to whether a new process is serving. */
  async #reload(): Promise<boolean> {
    const { say } = this.#options;
    if (this.#isStopping) return false;

    const [unapplied] = this.#migrations.unappliedFiles();
    if (unapplied !== undefined) {
      const [reader, file] = unapplied;
      const remedy = `When it is complete, apply it ${this.#howToApply(reader)}`;
      say(`The reload waits for ${this.#nameOf(file)}, which may be half written. ${remedy}`);
      return false;
    }

    const server = this.#next?.hasExited === false ? this.#next : this.#launch();
    this.#next = undefined;
    const sinceMs = Date.now();
    const outcome = await this.#replaceWith(server, sinceMs);
    this.#abandon = undefined;
    if (this.#isStopping) return false;

    const error = outcome === 'serving' ? undefined : outcome;
    for (const { service, files } of this.#services.values()) {
      this.#watcher.record(service, { files, error }, sinceMs);
    }
    if (outcome === 'failed') {
      say(this.#serving ? 'The earlier code keeps serving.' : 'Requests wait until a save mends this.');
    }
    if (outcome === 'serving') this.#refreshTypes();

    this.#next = this.#launch();
    return outcome === 'serving';
  }

  async #replaceWith(server: ServerProcess, sinceMs: number): Promise<'serving' | 'failed' | 'abandoned'> {
    const { project, port, say } = this.#options;
    let failure: 'failed' | 'abandoned' = 'failed';
    const abandon = (): void => {
      failure = 'abandoned';
      server.kill();
    };

    this.#abandon = abandon;
    this.#followSources(server, sinceMs);
    const replacesAnother = this.#serving !== undefined;
    if (!(await server.ask({ type: 'load', project, replacesAnother }, 'loaded'))) return failure;

    // A start may be migrating, so only one that seems to hang gives way to a later save.
    let patience: NodeJS.Timeout | undefined;
    this.#abandon = () => {
      patience ??= setTimeout(abandon, limits.readyWaitMaxMs);
    };

    const earlier = this.#serving;
    this.#serving = undefined;
    port.hold();
    if ((await earlier?.stop(limits.reloadDrainMaxMs)) === 'killed') {
      say('Work in flight was cut off. Jobs and sagas go on in a few seconds.');
    }

    const isReady = await server.ask({ type: 'start' }, 'ready');
    clearTimeout(patience);
    if (!isReady || this.#isStopping) return failure;

    this.#serving = server;
    port.passTo((socket) => server.take(socket));
    return 'serving';
  }

  /** Watches the files of a process as soon as it names them, because its code may never finish loading. */
  #followSources(server: ServerProcess, sinceMs: number): void {
    server.onReport((report) => {
      if (report.type !== 'sources') return;

      const { services, address } = report;
      // Until the config has loaded, the process does not know its services.
      if (address !== undefined) this.#services = new Map();
      for (const sources of services) {
        this.#services.set(sources.service, sources);
        this.#watcher.extend(sources.service, sources.files, sinceMs);
      }

      if (address !== undefined && !isDeepStrictEqual(address, this.#options.configuredAddress)) {
        this.#options.say('The address has changed: restart holdfast serve to apply that.');
      }
    });
  }

  #refreshTypes(): void {
    const isAffected = ({ files }: ServiceSources): boolean =>
      files.some((file) => this.#unapplied.has(file));
    this.#types.refresh([...this.#services.values()].filter(isAffected));
    this.#unapplied.clear();
  }

  #launch(): ServerProcess {
    const { project, environment, postgres, say } = this.#options;
    const server = new ServerProcess(this.#folder, {
      ...environment,
      ...envFileChanges(project.configFile),
      ...this.#migrations.extras.variables,
      // The shared build would hide which files a module imports.
      HOLDFAST_BUILD: 'off',
    });
    this.#migrations.follow(server.child, say);
    answerPostgresRequests(server.child, postgres);

    this.#processes.add(server);
    void server.exited.then(() => this.#onExit(server));
    return server;
  }

  #onExit(server: ServerProcess): void {
    this.#processes.delete(server);
    if (server !== this.#serving || this.#isStopping) return;

    this.#serving = undefined;
    this.#options.port.hold();
    this.#options.say('The process has ended: starting it again.');
    const restart = async (): Promise<void> => {
      if (this.#serving === undefined) await this.#reload();
    };
    setTimeout(() => this.#watcher.enqueue(restart), limits.backoffMaxMs);
  }
}
