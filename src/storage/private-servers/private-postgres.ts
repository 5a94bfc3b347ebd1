import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { HoldfastError } from '../../foundation/std/index.ts';
import { limits } from './limits.ts';
import { socketUrlOf, startTemporaryPostgres, type TemporaryDatabaseServer } from './temporary.ts';

const duplicateDatabase = '42P04';

/** The line of `postmaster.pid` that names the folder of the server's socket. */
const socketFolderLine = 4;

/** The server of services that need PostgreSQL, in tests and in development. */
export class PrivatePostgres {
  readonly url: string;
  readonly #server: TemporaryDatabaseServer;

  /**
   * Starts a server whose data ends with it. It does not keep this process alive, and ends with it. `reason`
   * says in an error why PostgreSQL is needed.
   */
  static async start(reason?: string): Promise<PrivatePostgres> {
    return new PrivatePostgres(await startTemporaryPostgres({ isUnreferenced: true }), reason);
  }

  /**
   * Starts the server that keeps its data in `folder`. If another process runs it, a short command may share
   * it. `up` waits for its end instead, because the server would stop under its services.
   */
  static async open(
    folder: string,
    { mayShare }: { readonly mayShare: boolean },
  ): Promise<PrivatePostgres> {
    const keptIn = join(folder, 'data');
    const deadlineMs = performance.now() + limits.otherServerWaitMs;

    while (performance.now() < deadlineMs) {
      const running = await runningServerOf(keptIn);
      if (running !== undefined && mayShare) return new PrivatePostgres(running);
      try {
        if (running === undefined)
          return new PrivatePostgres(await startTemporaryPostgres({ keptIn, isUnreferenced: true }));
      } catch (error) {
        // The previous server is still shutting down.
        if (!String(error).includes('postmaster.pid')) throw error;
      }
      await setTimeout(limits.otherServerPollMs);
    }
    const text = `Another process is using the PostgreSQL server in ${folder}. Wait for it, or stop it.`;
    throw new HoldfastError('failed_precondition', text);
  }

  private constructor(
    server: TemporaryDatabaseServer | undefined,
    reason = "A service has engine: 'postgresql'",
  ) {
    if (server === undefined) throw postgresNotInstalledError(reason);

    this.#server = server;
    this.url = server.address;
  }

  /** Returns the URL of a database, which is created if it is missing. */
  async database(name: string): Promise<string> {
    await run(this.url, `CREATE DATABASE ${quoted(name)}`).catch((error: { code?: string }) => {
      if (error.code !== duplicateDatabase) throw error;
    });
    return this.url.replace('/postgres?', `/${name}?`);
  }

  drop(name: string): Promise<void> {
    return run(this.url, `DROP DATABASE IF EXISTS ${quoted(name)} WITH (FORCE)`);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#server.stop();
  }
}

export function postgresNotInstalledError(reason: string): HoldfastError {
  const remedy = 'Install it with: sudo apt-get install postgresql, or: brew install postgresql';
  return new HoldfastError('failed_precondition', `${reason}, and PostgreSQL is not installed. ${remedy}`);
}

const quoted = (name: string): string => `"${name.replaceAll('"', '""')}"`;

async function run(url: string, sql: string): Promise<void> {
  const { Client } = await import('pg');
  const client = new Client(url);
  await client.connect();
  await client.query(sql).finally(() => client.end());
}

/** Returns the server that another process runs on this data, if it accepts connections. */
async function runningServerOf(data: string): Promise<TemporaryDatabaseServer | undefined> {
  try {
    const lines = readFileSync(join(data, 'postmaster.pid'), 'utf8').split('\n');
    const socketFolder = lines[socketFolderLine];
    if (!socketFolder) return undefined;

    const address = socketUrlOf(socketFolder);
    await run(address, 'SELECT');
    return { address, stop: async () => {} };
  } catch {
    return undefined;
  }
}
