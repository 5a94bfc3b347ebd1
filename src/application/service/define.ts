import type { FastifyInstance, onRequestHookHandler } from 'fastify';
import type { Accept, Host } from '../../foundation/host/index.ts';
import { HoldfastError, type KnownOptions } from '../../foundation/std/index.ts';
import type { Logger, Meter } from '../../foundation/telemetry/index.ts';
import type { Calls, Discovery } from '../../network/calls/index.ts';
import type { GrpcService } from '../../network/grpc/index.ts';
import type { AnyTables, Database, DatabaseDefinition } from '../../storage/database/index.ts';
import type { Allowed, AllowedCallers } from './access/callers.ts';
import type { NotificationRelay } from './colocation.ts';
import type { ErrorBody } from './errors.ts';
import type { ServiceLimits } from './limits.ts';
import { checkServiceOptions, serviceOptions } from './options/index.ts';
import type { Addresses, DefaultAddresses, Upstreams } from './outbound/calls.ts';
import type { Endpoint } from './requests/endpoints.ts';
import type { AcceptWebSocket, DirectRoute, MakeFront } from './requests/front.ts';
import type { ForwardGrpc } from './requests/serving.ts';
import type { ServiceEnvironment, Variables } from './settings/environment.ts';
import type { VariablesOf, VariablesSchema } from './settings/variables.ts';
import type { HandleMessage } from './telemetry/messages.ts';

/** What a service's handlers have access to. */
export interface ServiceContext<Tables = AnyTables, Config = unknown> {
  /** The name of the service. */
  readonly name: string;
  /** The client for calling other services by name. */
  readonly calls: Calls;
  /** Where the instances of other services are. */
  readonly discovery: Discovery;
  /** The service's database, open and migrated. Throws if the service declares none. */
  readonly database: Database<Tables>;
  /** Changes with each restore, and with the way back from `db copy`. `Tokens` then replaces its keys. */
  readonly restoreId?: string | undefined;
  readonly host: Host;
  readonly log: Logger;
  readonly env: ServiceEnvironment;
  /** The service's own environment variables, as parsed by its `env` schema. */
  readonly config: Config;
  /** Registers custom metrics. Metrics for incoming requests and outgoing calls are built in. */
  readonly meter: Meter;
  /**
   * Creates a client that uses another discovery, with the same metrics and traces as `calls`. The caller
   * must close it.
   */
  callsBy(discovery: Discovery): Calls;
  /**
   * Guards an internal route: `app.put('/internal', { onRequest: requireKey }, ...)`. When services
   * authenticate each other with mTLS certificates, it admits only the service itself and the operator.
   */
  readonly requireKey: onRequestHookHandler;
  /** Like `requireKey`, but it admits these services, the service itself and the operator. `'*'` is all. */
  requireCaller(...services: AllowedCallers): onRequestHookHandler;
  /** @internal The `allow` of the service's definition. */
  readonly allowed?: Allowed | undefined;
  /**
   * @internal Relays notifications between the service's instances. Set only in deployments where they cannot
   * call each other.
   */
  readonly notificationRelay?: NotificationRelay | undefined;
  /**
   * Calls `end` when the service drains, to end long-lived responses such as event streams. If it returns a
   * promise, the drain waits for that as it does for a request.
   */
  onDrain(end: () => unknown): void;
  /**
   * Serves a custom protocol on the service's port: a connection that begins with `magic` is handed to
   * `accept`, including those bytes. Call it at most once, during start-up. A drain neither waits for these
   * connections nor closes them: close them in an `onClose` hook of the app, which runs last.
   */
  acceptConnections(magic: Uint8Array, accept: Accept): void;
  /**
   * Accepts every WebSocket upgrade, on any path. Call it at most once, during start-up. These connections do
   * not delay a drain: close them in `onDrain`.
   */
  acceptWebSockets(accept: AcceptWebSocket): void;
  /**
   * Runs the handler of one message like a request, with its own metrics and trace: `handleMessage({ name:
   * 'chat_message' }, () => store(message))`.
   */
  readonly handleMessage: HandleMessage;
  /**
   * @internal Also serves these endpoints over links. Gateways may use the links too if the definition's
   * `http` is `unwrappedHttp` itself, because no hook is bypassed then.
   */
  serveOverLink?(endpoints: readonly Endpoint[], unwrappedHttp?: ServiceDefinition['http']): Promise<void>;
  /** @internal The `host:port` at which the links of `serveOverLink` can be dialled, once they can. */
  linkAddress?(): string | undefined;
  /**
   * @internal Serves simple, well-formed requests for these routes without Fastify, and so without its hooks.
   */
  serveDirectly?(routes: readonly DirectRoute[]): Promise<void>;
  /**
   * @internal Reports the instance as starting for this reason, until it is called with undefined. It
   * still listens, and serves the requests that reach it.
   */
  setNotReady?(reason: string | undefined): void;
  /** @internal Lets a drain wait for a request that may take `timeoutMs`. The longest one counts. */
  allowRequestTime?(timeoutMs: number): void;
  /** Serves HTTP/1.1 from raw connections instead of the app. Call it at most once, during start-up. */
  serveWith(make: MakeFront): void;
}

export interface ServiceDefinition<Tables = AnyTables, Env extends VariablesSchema = VariablesSchema> {
  /** The name that callers use: lower-case letters, digits and dashes. */
  readonly name: string;
  /** The version that its telemetry reports. */
  readonly version?: string | undefined;
  /** The name in log lines; `name` by default. */
  readonly label?: string | undefined;
  /** Its own environment variables. They are checked before it starts, and handlers get them as `config`. */
  readonly env?: Env | undefined;
  /** Gives the service tables: in a SQLite file that its instances share, or at `DATABASE_URL`. */
  readonly database?: DatabaseDefinition<Tables> | undefined;
  /** Adds the routes. Request bodies are parsed as JSON, and a handler's result is sent as JSON. */
  http?(app: FastifyInstance, context: ServiceContext<Tables, VariablesOf<Env>>): void | Promise<void>;
  /** The gRPC services on the same port. Health and reflection are added automatically. */
  grpc?(
    context: ServiceContext<Tables, VariablesOf<Env>>,
  ): readonly GrpcService[] | Promise<readonly GrpcService[]>;
  /**
   * Receives the gRPC calls for all other services, in a proxy such as a gateway. Without `grpc`, it is
   * called when the first HTTP/2 connection arrives.
   */
  forwardGrpc?(context: ServiceContext<Tables, VariablesOf<Env>>): ForwardGrpc | Promise<ForwardGrpc>;
  /**
   * The services that this service calls. They are looked up at start-up instead of at the first call. Give a
   * list of names, or an object with a policy for each: `{ 'echo-a': { balance: 'round-robin' } }`.
   */
  readonly upstreams?: Upstreams | undefined;
  /** False for a service that calls no other: it starts faster without the client, and `calls` throws. */
  readonly calls?: false | undefined;
  /**
   * Returns fixed base addresses, read from environment variables, for services that are not looked up in the
   * registry.
   */
  addresses?(variables: Variables): Addresses;
  /**
   * Where other services are if all are started by hand: `{ 'echo-a': ['http://127.0.0.1:8080'] }`. These
   * addresses apply if `HOLDFAST_REGISTRY` names no registry, and the default one cannot be reached.
   */
  readonly defaultAddresses?: DefaultAddresses | undefined;
  /** Formats error responses. The default is `{"error":{"code":"not_found","message":"..."}}`. */
  readonly errorBody?: ErrorBody | undefined;
  /** Maps the path and query of a request before it is routed, to give routes aliases. It must not throw. */
  readonly rewriteUrl?: ((url: string, method: string) => string) | undefined;
  /** False for a service that does not register, such as the registry itself. */
  readonly announce?: boolean | undefined;
  /**
   * The service also serves clients outside the cluster, who need no certificate under mutual TLS. With `tls`
   * (paths of PEM files, reloaded when they change) it terminates TLS for them.
   */
  readonly public?:
    | { readonly tls?: { readonly cert: string; readonly key: string } | undefined }
    | undefined;
  /** The other services that may call on behalf of users, run actions or read events. */
  readonly allow?: Allowed | undefined;
  /** Metadata that each instance registers with: up to 32 short strings. */
  readonly metadata?: Readonly<Record<string, string>> | undefined;
  readonly limits?: Partial<ServiceLimits> | undefined;
}

const definitionOptions: KnownOptions<ServiceDefinition> = { name: true, ...serviceOptions };

/**
 * Defines a service of plain Fastify routes, without a contract. Most services use `implement`.
 *
 * @example
 * export default defineService({
 *   name: 'greeter',
 *   http(app) {
 *     app.get('/hello', () => ({ text: 'Hello' }));
 *   },
 * });
 */
export function defineService<Tables = AnyTables, Env extends VariablesSchema = Record<never, never>>(
  definition: ServiceDefinition<Tables, Env>,
): ServiceDefinition {
  if (!/^[a-z][a-z0-9-]{0,62}$/.test(definition.name)) {
    const text = `A service's name is lower-case letters, digits and dashes, not "${definition.name}".`;
    throw new HoldfastError('invalid_argument', text);
  }
  checkServiceOptions(definition.name, definition, definitionOptions);
  return definition;
}
