import type { FastifyInstance } from 'fastify';
import type { InputOf, OutputOf } from '../../foundation/schema/index.ts';
import { HoldfastError } from '../../foundation/std/index.ts';
import type { AnyTables, Transaction } from '../../storage/database/index.ts';
import { type EventOptions, planConsumers, usesEvents } from '../events/index.ts';
import { type JobOptions, planQueues, usesJobs } from '../jobs/index.ts';
import type { ServiceContext, ServiceDefinition, VariablesOf, VariablesSchema } from '../service/index.ts';
import type { TransactionClients, TransactionDefinitions } from '../transactions/index.ts';
import type { Clients } from './client.ts';
import type { Api, Operation } from './contract.ts';
import type { ApiError } from './errors.ts';
import type { OpenOptions } from './open.ts';
import { operationHeader, type User } from './wire.ts';

type None = Record<never, never>;
type Apis = Readonly<Record<string, Api>>;

/** The context of a service, with a typed client for each API that it uses. */
export type Scope<
  Uses extends Apis,
  Tables = AnyTables,
  Env extends VariablesSchema = None,
  Sagas = None,
> = ServiceContext<Tables, VariablesOf<Env>> &
  Clients<Uses> & { readonly sagas: TransactionClients<Sagas> };

/** What a handler gets in addition to the service's context. */
export type OperationContext<Op extends Operation, Tables = AnyTables> = {
  readonly user: Op['auth'] extends 'required'
    ? User
    : Op['auth'] extends 'optional'
      ? User | undefined
      : undefined;
  /** Creates one of the operation's declared errors, to be thrown. */
  fail<Reason extends keyof Op['errors'] & string>(
    reason: Reason,
    data: InputOf<Op['errors'][Reason]>,
    message?: string,
  ): ApiError;
} & (Op extends { readonly idempotencyKey: object } ? { readonly tx: Transaction<Tables> } : unknown);

type Returned<Op extends Operation> = Op extends { readonly output: object }
  ? InputOf<Op['output']> | Promise<InputOf<Op['output']>>
  : unknown;

export type Handlers<A extends Api, Context, Tables = AnyTables> = {
  readonly [Name in keyof A['operations']]: (
    input: OutputOf<A['operations'][Name]['input']>,
    context: Context & OperationContext<A['operations'][Name], Tables>,
  ) => Returned<A['operations'][Name]>;
};

/** The options of `defineService`, except the name and the format of errors, and those below. */
export interface Implementation<
  A extends Api,
  Uses extends Apis,
  Tables,
  Env extends VariablesSchema,
  Ons,
  Sagas = None,
  Jobs = unknown,
> extends Omit<ServiceDefinition<Tables, Env>, 'name' | 'errorBody' | 'http'>,
    JobOptions<Jobs, NoInfer<Scope<Uses, Tables, Env, Sagas>>, NoInfer<Tables>>,
    EventOptions<Ons, NoInfer<Scope<Uses, Tables, Env, Sagas>>, NoInfer<Tables>> {
  /** The APIs that the service calls. Handlers get a typed client for each, under the same name. */
  readonly uses?: Uses | undefined;
  readonly handlers: NoInfer<Handlers<A, Scope<Uses, Tables, Env, Sagas>, Tables>>;
  /** The sagas and two-phase commits that the service coordinates. Handlers get them as `sagas`. */
  readonly sagas?: Sagas | undefined;
  /** How long a finished saga is kept. The default is 7 days. */
  readonly sagaRetentionMs?: number | undefined;
  /** How long the result for an idempotency key is kept. The default is 7 days. */
  readonly idempotencyRetentionMs?: number | undefined;
  /**
   * Whether other services may call over a link, which is faster than HTTP but bypasses Fastify's hooks. The
   * default is true, unless the service has `http`, which may add such hooks.
   */
  readonly link?: boolean | undefined;
  /** Adds routes that are not in the contract. */
  http?(app: FastifyInstance, context: NoInfer<Scope<Uses, Tables, Env, Sagas>>): void | Promise<void>;
}

export interface TypedService<A extends Api = Api> extends ServiceDefinition {
  readonly api: A;
}

/** Defines a service that serves `api`. Throws `invalid_argument` if a handler is missing or unknown. */
export function implement<
  A extends Api,
  Uses extends Apis = Record<never, never>,
  Tables = AnyTables,
  Env extends VariablesSchema = Record<never, never>,
  Ons = unknown,
  Sagas extends TransactionDefinitions = None,
  Jobs = unknown,
>(api: A, implementation: Implementation<A, Uses, Tables, Env, Ons, Sagas, Jobs>): TypedService<A> {
  const options = implementation as unknown as OpenOptions & Omit<ServiceDefinition, 'name'>;
  check(api, options);
  planConsumers(api.name, options);
  planQueues(options);
  const needsDatabase =
    usesEvents(options) ||
    usesJobs(options) ||
    options.sagas !== undefined ||
    api.bindings.some(({ operation }) => operation.idempotencyKey !== undefined);
  return {
    ...options,
    name: api.name,
    api,
    database: options.database ?? (needsDatabase ? { migrations: [] } : undefined),
    upstreams: upstreamsOf(options),
    async http(app, context) {
      // The contract's module is also imported by configs and clients, so the rest is loaded at the start.
      const { addEndpoints } = await import('../service/index.ts');
      const { openService } = await import('./open.ts');
      const { endpoints, scope, close } = await openService(api, options, context);
      app.addHook('onClose', close);
      refuseOtherRoutes(app, api);
      addEndpoints(app, endpoints, context);
      if (implementation.link ?? options.http === undefined) await context.serveOverLink?.(endpoints);
      await options.http?.(app, scope);
    },
  };
}

/** A path parameter may spell a route that the client's contract lacks: a newer one, or one of `http`. */
function refuseOtherRoutes(app: FastifyInstance, { name, bindings }: Api): void {
  const paths = new Map(
    bindings.filter(({ params }) => params.length > 0).map((each) => [`${name}.${each.name}`, each.path]),
  );
  if (paths.size === 0) return;
  app.addHook('onRequest', (request, _reply, done) => {
    const path = paths.get(request.headers[operationHeader] as string);
    if (path === undefined || request.is404 || path === request.routeOptions.url) return done();
    const text = `The parameters of ${path} select another route, ${request.routeOptions.url}.`;
    done(new HoldfastError('invalid_argument', text));
  });
}

function check(api: Api, { handlers, idempotencyRetentionMs = 1 }: OpenOptions): void {
  const refuse = (text: string): never => {
    throw new HoldfastError('invalid_argument', text);
  };
  for (const { name } of api.bindings) {
    if (typeof handlers?.[name] !== 'function') refuse(`${api.name}.${name} has no handler: add one.`);
  }
  for (const name of Object.keys(handlers ?? {})) {
    if (!Object.hasOwn(api.operations, name)) refuse(`${api.name} has no operation ${name}: declare it.`);
  }
  if (!(idempotencyRetentionMs > 0 && Number.isFinite(idempotencyRetentionMs))) {
    refuse(`idempotencyRetentionMs must be a positive number, not ${idempotencyRetentionMs}.`);
  }
}

function upstreamsOf({ uses = {}, upstreams = [] }: OpenOptions & Pick<ServiceDefinition, 'upstreams'>) {
  const names = [
    ...Object.values(uses).map(({ name }) => name),
    ...(Array.isArray(upstreams) ? upstreams : []),
  ];
  return {
    ...Object.fromEntries(names.map((name) => [name, {}])),
    ...(Array.isArray(upstreams) ? {} : upstreams),
  };
}
