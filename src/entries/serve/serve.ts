import type { IncomingMessage, ServerResponse } from 'node:http';
import { resolve } from 'node:path';
import type { Duplex } from 'node:stream';
import type { FastifyPluginCallback } from 'fastify';
import { type Api, type Client, createClient } from '../../application/api/index.ts';
import type { Variables } from '../../application/service/index.ts';
import { nodeHost } from '../../foundation/host/node/index.ts';
import { checkOptions, HoldfastError, type KnownOptions } from '../../foundation/std/index.ts';
import { operatorIdentity } from '../../foundation/tls/index.ts';
import { createCalls } from '../../network/calls/index.ts';
import {
  EmbeddedRequestListener,
  fastifyPluginOf,
  MultiServiceProcess,
  openProject,
  type ProjectConfigSource,
} from '../../servers/serve/index.ts';
import type { AnyTables, Database } from '../../storage/database/index.ts';

export interface ServeOptions {
  /** The folder that the paths in a config object are relative to. The default is the working folder. */
  readonly folder?: string | undefined;
  /** Where SQLite files are kept. The default is `.holdfast` in that folder. */
  readonly dataFolder?: string | undefined;
  /** Variables that override those of the process, such as `DATABASE_URL`. */
  readonly env?: Variables | undefined;
}

/** Services that run inside another server. */
export interface Served extends AsyncDisposable {
  /**
   * Serves a request as the gateway does. With `next`, as in Express, a request that matches no route is left
   * to the other server.
   */
  readonly listener: (request: IncomingMessage, response: ServerResponse, next?: () => void) => void;
  /** A plugin that mounts the routes in Fastify, behind the server's hooks up to `preHandler`. */
  readonly fastify: FastifyPluginCallback;
  /**
   * A listener for the server's `upgrade` event, for WebSockets. The server's middleware does not run for a
   * handshake. A request that cannot be upgraded goes back to the server as an ordinary one.
   */
  readonly upgrade: (request: IncomingMessage, socket: Duplex, head: Buffer) => void;
  /** Returns a typed client, which may also call internal operations. */
  client<A extends Api>(api: A): Client<A>;
  /** Returns a service's database, for example to enqueue one of its jobs. */
  database<Tables = AnyTables>(service: string): Database<Tables>;
  /** Finishes the requests and the background work in flight, and closes the databases. */
  stop(): Promise<void>;
}

const serveOptions: KnownOptions<ServeOptions> = { folder: true, dataFolder: true, env: true };

/**
 * Runs services in this process as `holdfast serve` does, but opens no port and handles no signal. `source`
 * is a config, the path of its file, or a list of services. Rejects if a service cannot start.
 *
 * @example
 * const holdfast = await serve([reports]);
 * app.use(holdfast.listener);
 * app.post('/signup', () => holdfast.database('reports').enqueue(Welcome, { user: 'ada' }));
 */
export async function serve(source: ProjectConfigSource, options: ServeOptions = {}): Promise<Served> {
  checkOptions('serve', options, serveOptions);
  const project = await openProject(source, options.folder);
  const host = nodeHost({ faultsAllowed: false });
  const served = await MultiServiceProcess.start({
    ...project,
    host,
    dataFolder: resolve(project.folder, options.dataFolder ?? '.holdfast'),
    // The port and the address are cleared, because the embedding server does the listening.
    environment: { ...process.env, ...options.env, PORT: undefined, HOST: undefined },
  });

  const { clusterKey, directory } = served;
  const discovery = directory.discoveryFor(operatorIdentity);
  const calls = createCalls({ host, discovery, links: { clusterKey } });
  const embedded = new EmbeddedRequestListener(served, project.topology.gateway);
  const stop = (): Promise<void> => served.drain().finally(() => calls.close());

  return {
    listener: embedded.listener,
    fastify: fastifyPluginOf(embedded),
    upgrade: embedded.upgrade,
    client: (api) =>
      createClient(api, (name, request) => calls.request(name, request), clusterKey, calls.fetch),
    database(name) {
      const service = served.services.find((each) => each.name === name);
      if (service !== undefined) return service.context.database;
      throw new HoldfastError('not_found', `${name} does not run in this process.`);
    },
    stop,
    [Symbol.asyncDispose]: stop,
  };
}
