import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { makeFolder } from '../storage/data-folder/index.ts';
import { PrivatePostgres } from '../storage/private-servers/index.ts';

const folderOf = (dataFolder: string): string => join(dataFolder, 'postgres');

/** An empty file for each database tells the commands about it while the server is stopped. */
const markerOf = (dataFolder: string, service: string): string =>
  join(folderOf(dataFolder), 'services', service);

export const hasDevelopmentDatabase = (dataFolder: string, service: string): boolean =>
  existsSync(markerOf(dataFolder, service));

/**
 * The server that `up` and the `db` commands give a service with `engine: 'postgresql'` and no URL. It starts
 * on first use, because only a service's code knows its engine.
 */
export class DevelopmentPostgres {
  readonly #dataFolder: string;
  readonly #mayShare: boolean;
  #server: PrivatePostgres | undefined;
  #previous: Promise<unknown> = Promise.resolve();

  constructor(dataFolder: string, user: 'up' | 'db') {
    this.#dataFolder = dataFolder;
    this.#mayShare = user === 'db';
  }

  /** Returns the variables that select the service's database, which is created if it is missing. */
  variablesOf(service: string): Promise<NodeJS.ProcessEnv> {
    return this.#inTurn(async (server) => {
      const url = await server.database(databaseNameOf(service));
      writeFileSync(markerOf(this.#dataFolder, service), '');
      return { DATABASE_URL: url, HOLDFAST_PLACES: 'private' };
    });
  }

  drop(service: string): Promise<void> {
    return this.#inTurn(async (server) => {
      await server.drop(databaseNameOf(service));
      rmSync(markerOf(this.#dataFolder, service), { force: true });
    });
  }

  /** Instances ask at the same time, and PostgreSQL cannot create one database twice at once. */
  #inTurn<T>(work: (server: PrivatePostgres) => Promise<T>): Promise<T> {
    const result = this.#previous.then(async () => {
      const folder = folderOf(this.#dataFolder);
      makeFolder(join(folder, 'services'));
      this.#server ??= await PrivatePostgres.open(folder, { mayShare: this.#mayShare });
      return work(this.#server);
    });
    this.#previous = result.catch(() => {});
    return result;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#previous;
    await this.#server?.[Symbol.asyncDispose]();
    this.#server = undefined;
  }
}

/** The prefix keeps a service from having the name of one of PostgreSQL's own databases. */
const databaseNameOf = (service: string): string => `dev_${service}`;
