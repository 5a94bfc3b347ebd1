import type { FastifyInstance } from 'fastify';
import { HoldfastError, type KnownOptions } from '../../foundation/std/index.ts';
import type { AnyTables } from '../../storage/database/index.ts';
import { type EventOptions, planConsumers, usesEvents } from '../events/index.ts';
import { type JobOptions, planQueues, usesJobs } from '../jobs/index.ts';
import type { ServiceContext, ServiceDefinition, VariablesOf, VariablesSchema } from '../service/index.ts';
import { checkServiceOptions, serviceOptions } from '../service/options/index.ts';
import type { Action, Guard, TransactionClients, TransactionDefinitions } from '../transactions/index.ts';
import type { Clients } from './client/client.ts';
import type { Api } from './contract.ts';
import type {
  Authorizers,
  Handlers,
  MiddlewareChain,
  MiddlewareContext,
  OmitIfPresent,
} from './server/context.ts';
import type { AuthenticationRequest } from './server/exchange.ts';
import type { Notifications } from './server/notifications.ts';
import type { UntypedApiImplementation } from './server/open.ts';
import { type ApiErrorResponse, operationNameHeader, type User, type UserWithId } from './wire.ts';

type None = Record<never, never>;
type Apis = Readonly<Record<string, Api>>;

interface Guarded<Tables> {
  /** Checks a write against the locks of prepared two-phase commits. Only a service with `actions` has it. */
  readonly guard: Guard<Tables>;
}

/**
 * The context of a service, with a typed client for each API that it uses.
 *
 * @example
 * const checkout = defineSaga('checkout', Order)
 *   .using<Scope<{ payments: typeof Payments }, Tables>>()
 *   .step('pay', { run: ({ payments, input }) => payments.charge(input) });
 */
export type Scope<
  Uses extends Apis,
  Tables = AnyTables,
  Env extends VariablesSchema = None,
  Sagas = None,
  State = undefined,
> = ServiceContext<Tables, VariablesOf<Env>> &
  Clients<Uses> & { readonly sagas: TransactionClients<Sagas> } & OmitIfPresent<
    { readonly state: State; readonly notifications: Notifications } & Guarded<Tables>,
    keyof Uses
  >;

/**
 * What `implement` takes: the handlers, and the service's tables, events, jobs, sagas and settings.
 *
 * @example
 * implement(Orders, { uses: { payments: Payments }, database: { migrations }, handlers });
 */
export interface Implementation<
  A extends Api,
  Uses extends Apis,
  Tables,
  Env extends VariablesSchema,
  Ons,
  Sagas = None,
  Jobs = unknown,
  State = undefined,
  Who = User,
  A1 = unknown,
  A2 = unknown,
  A3 = unknown,
  A4 = unknown,
> extends Omit<ServiceDefinition<Tables, Env>, 'name' | 'errorBody' | 'http'>,
    JobOptions<Jobs, NoInfer<Scope<Uses, Tables, Env, Sagas, State>>, NoInfer<Tables>>,
    EventOptions<Ons, NoInfer<Scope<Uses, Tables, Env, Sagas, State>>, NoInfer<Tables>> {
  /** The APIs that the service calls. Handlers get a typed client for each, under the same name. */
  readonly uses?: Uses | undefined;
  /** Builds the `state` of every context, once, before any handler runs. */
  start?(
    context: NoInfer<
      ServiceContext<Tables, VariablesOf<Env>> & Clients<Uses> & OmitIfPresent<Guarded<Tables>, keyof Uses>
    >,
  ): State | Promise<State>;
  /** Releases the state, after the last handler has ended. */
  stop?(state: NoInfer<State>): unknown;
  /** Turns a request's credentials into its `user`, or undefined, in place of the gateway's token. */
  authenticate?(
    request: AuthenticationRequest,
    context: NoInfer<Scope<Uses, Tables, Env, Sagas, State>>,
  ): Who | undefined | null | Promise<Who | undefined | null>;
  /**
   * Decides for each operation whether the user may call it, before validation. Any result other than `true`
   * gives a 403.
   */
  readonly authorize?: Authorizers<NoInfer<A>, NoInfer<Who>>;
  /** Wraps every handler. The first entry is the outermost. */
  readonly middleware?: MiddlewareChain<
    NoInfer<Scope<Uses, Tables, Env, Sagas, State> & OmitIfPresent<MiddlewareContext<Who>, keyof Uses>>,
    A1,
    A2,
    A3,
    A4
  >;
  /**
   * Returns a further namespace for idempotency keys, such as the tenant, besides the operation and the user.
   * It runs after the middleware. Null stands for a request that belongs to no tenant, and `false` in place
   * of the function says that there are no tenants. It is required if middleware adds to the context.
   */
  readonly idempotencyScope?:
    | ((
        context: NoInfer<
          Scope<Uses, Tables, Env, Sagas, State> &
            Omit<MiddlewareContext<Who>, 'response'> &
            A1 &
            A2 &
            A3 &
            A4
        >,
      ) => string | number | null | Promise<string | number | null>)
    | false
    | undefined;
  /** Formats the body of every error response, except for typed clients. */
  readonly errorBody?: ((error: ApiErrorResponse) => unknown) | undefined;
  // One NoInfer around all of `Handlers` would hide what the options above add to the context.
  readonly handlers: Handlers<
    NoInfer<A>,
    NoInfer<Scope<Uses, Tables, Env, Sagas, State> & A1 & A2 & A3 & A4>,
    NoInfer<Tables>,
    NoInfer<Who>,
    NoInfer<keyof Uses>
  >;
  /** The sagas and two-phase commits that the service coordinates. Handlers get them as `sagas`. */
  readonly sagas?: Sagas | undefined;
  /**
   * The actions that this service runs as a participant in other services' sagas and two-phase commits, as
   * for `openParticipant`.
   */
  actions?(
    context: NoInfer<Scope<Uses, Tables, Env, Sagas, State>>,
    // biome-ignore lint/suspicious/noExplicitAny: each action has an input of its own
  ): Readonly<Record<string, Action<any, NoInfer<Tables>>>>;
  /** How long a finished saga is kept. The default is 7 days. */
  readonly sagaRetentionMs?: number | undefined;
  /** How long the result for an idempotency key is kept. The default is 7 days. */
  readonly idempotencyRetentionMs?: number | undefined;
  /**
   * Whether other services may call over a link, a persistent binary connection that is faster than HTTP but
   * bypasses Fastify's hooks. The default is true, unless the service has `http`, which may add such hooks. A
   * gateway uses the link only if the service has no `http`.
   */
  readonly link?: boolean | undefined;
  /** Adds routes that are not in the contract. */
  http?(
    app: FastifyInstance,
    context: NoInfer<Scope<Uses, Tables, Env, Sagas, State>>,
  ): void | Promise<void>;
}

const implementationOptions: KnownOptions<Implementation<Api, Apis, AnyTables, VariablesSchema, unknown>> =
  {
    handlers: true,
    uses: true,
    start: true,
    stop: true,
    authenticate: true,
    authorize: true,
    middleware: true,
    idempotencyScope: true,
    idempotencyRetentionMs: true,
    sagas: true,
    actions: true,
    sagaRetentionMs: true,
    jobs: true,
    schedules: true,
    publishes: true,
    consumers: true,
    eventRetentionMs: true,
    link: true,
    ...serviceOptions,
  };

export interface TypedService<A extends Api = Api> extends ServiceDefinition {
  readonly api: A;
}

/**
 * Defines a service that serves `api`. Throws `invalid_argument` if a handler is missing or unknown.
 *
 * @example
 * export default implement(Notes, {
 *   database: { migrations: ['CREATE TABLE notes (id {id}, text TEXT NOT NULL)'] },
 *   handlers: {
 *     async add(note, { database }) {
 *       const insert = database.insertInto('notes').values(note).returning('id');
 *       return (await insert.executeTakeFirstOrThrow()).id;
 *     },
 *   },
 * });
 */
export function implement<
  A extends Api,
  Uses extends Apis = Record<never, never>,
  Tables = AnyTables,
  Env extends VariablesSchema = Record<never, never>,
  Ons = unknown,
  Sagas extends TransactionDefinitions = None,
  Jobs = unknown,
  State = undefined,
  Who extends UserWithId = User,
  A1 = unknown,
  A2 = unknown,
  A3 = unknown,
  A4 = unknown,
>(
  api: A,
  implementation: Implementation<A, Uses, Tables, Env, Ons, Sagas, Jobs, State, Who, A1, A2, A3, A4>,
): TypedService<A> {
  const options = implementation as unknown as UntypedApiImplementation & Omit<ServiceDefinition, 'name'>;
  checkServiceOptions(api.name, options, implementationOptions);
  check(api, options);
  planConsumers(api.name, options);
  planQueues(options);

  const needsDatabase =
    usesEvents(options) ||
    usesJobs(options) ||
    options.sagas !== undefined ||
    options.actions !== undefined ||
    api.bindings.some(({ operation }) => operation.idempotencyKey !== undefined);

  const service: TypedService<A> = {
    ...options,
    name: api.name,
    api,
    database: options.database ?? (needsDatabase ? { migrations: [] } : undefined),
    upstreams: upstreamsOf(options),
    async http(app, context) {
      // The server is loaded lazily, because configs and clients import this module too.
      const { addEndpoints } = await import('../service/index.ts');
      const { openTypedService } = await import('./server/open.ts');
      const { endpoints, scope, close } = await openTypedService(api, options, context);
      app.addHook('onClose', close);

      for (const { operation } of api.bindings) context.allowRequestTime?.(operation.timeoutMs ?? 0);
      refuseOtherRoutes(app, api);
      addEndpoints(app, endpoints, context);

      const isPlain = options.http === undefined;
      if (implementation.link ?? isPlain)
        await context.serveOverLink?.(endpoints, isPlain ? unwrappedHttp : undefined);
      await options.http?.(app, scope);
    },
  };

  const unwrappedHttp = service.http;
  return service;
}

/**
 * Refuses a typed call whose path parameters make it match a route other than its operation's. The client
 * cannot check this for routes that its contract lacks: those of a newer release, and those added with
 * `http`.
 */
function refuseOtherRoutes(app: FastifyInstance, { name, bindings }: Api): void {
  const paths = new Map(
    bindings.filter(({ params }) => params.length > 0).map((each) => [`${name}.${each.name}`, each.path]),
  );
  if (paths.size === 0) return;

  app.addHook('onRequest', (request, _reply, done) => {
    const path = paths.get(request.headers[operationNameHeader] as string);
    const isMisrouted = path !== undefined && !request.is404 && path !== request.routeOptions.url;
    if (!isMisrouted) return done();

    const text = `The parameters of ${path} select another route, ${request.routeOptions.url}.`;
    done(new HoldfastError('invalid_argument', text));
  });
}

function check(api: Api, options: UntypedApiImplementation): void {
  const { handlers, middleware = [], idempotencyRetentionMs = 1 } = options;
  const refuse = (text: string): never => {
    throw new HoldfastError('invalid_argument', text);
  };

  for (const { name } of api.bindings) {
    if (typeof handlers?.[name] !== 'function') refuse(`${api.name}.${name} has no handler: add one.`);
  }
  for (const name of Object.keys({ ...handlers, ...options.authorize })) {
    if (!Object.hasOwn(api.operations, name)) refuse(`${api.name} has no operation ${name}: declare it.`);
  }

  if (api.credentials !== undefined && typeof options.authenticate !== 'function') {
    refuse(`${api.name} declares credentials, so it needs a function authenticate.`);
  }
  if (api.errorBody !== undefined && typeof options.errorBody !== 'function') {
    refuse(`${api.name} declares an errorBody, so it needs a function errorBody.`);
  }

  if (!Array.isArray(middleware) || middleware.some((each) => typeof each !== 'function')) {
    refuse(`The middleware of ${api.name} must be a list of functions.`);
  }
  const { idempotencyScope = false } = options;
  if (idempotencyScope !== false && typeof idempotencyScope !== 'function') {
    refuse(`idempotencyScope of ${api.name} must be a function, such as ({ tenant }) => tenant, or false.`);
  }

  if (!(idempotencyRetentionMs > 0 && Number.isFinite(idempotencyRetentionMs))) {
    refuse(`idempotencyRetentionMs must be a positive number, not ${idempotencyRetentionMs}.`);
  }
}

function upstreamsOf({
  uses = {},
  upstreams = [],
}: UntypedApiImplementation & Pick<ServiceDefinition, 'upstreams'>) {
  const names = [
    ...Object.values(uses).map(({ name }) => name),
    ...(Array.isArray(upstreams) ? upstreams : []),
  ];
  return {
    ...Object.fromEntries(names.map((name) => [name, {}])),
    ...(Array.isArray(upstreams) ? {} : upstreams),
  };
}
