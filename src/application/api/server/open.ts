import { HoldfastError } from '../../../foundation/std/index.ts';
import { type AnyEventOptions, openEvents, usesEvents } from '../../events/index.ts';
import { type AnyJobOptions, openJobs, usesJobs } from '../../jobs/index.ts';
import type { Endpoint, ServiceContext } from '../../service/index.ts';
import type { Action, TransactionDefinitions } from '../../transactions/index.ts';
import { createClient, type Send } from '../client/client.ts';
import { type Api, type Binding, needsHttpTransport } from '../contract.ts';
import { limits } from '../limits.ts';
import { ClientAddresses } from './client-addresses.ts';
import type { AuthenticationRequest, OperationRequest } from './exchange.ts';
import { operationListEndpoint } from './listing.ts';
import { InstanceNotifier } from './notifications.ts';
import {
  type OperationDependencies,
  operationEndpointOf,
  type UntypedOperationHandler,
} from './operation.ts';
import {
  repeatedTransformWarnings,
  servedBindingsOf,
  transformingInputsOf,
} from './repeated-transforms.ts';
import { openRequestAuthenticator } from './users.ts';

/** The options of `implement`, with their type parameters erased. */
export interface UntypedApiImplementation
  extends AnyEventOptions,
    AnyJobOptions,
    Pick<OperationDependencies, 'authorize' | 'middleware' | 'idempotencyScope' | 'errorBody'> {
  start?(scope: object): unknown;
  stop?(state: unknown): unknown;
  authenticate?(request: AuthenticationRequest, scope: object): unknown;
  actions?(scope: object): Record<string, Action>;
  readonly handlers: Readonly<Record<string, UntypedOperationHandler>>;
  readonly uses?: Readonly<Record<string, Api>> | undefined;
  readonly idempotencyRetentionMs?: number | undefined;
  readonly sagas?: TransactionDefinitions | undefined;
  readonly sagaRetentionMs?: number | undefined;
}

/** A typed service that is running, but not yet attached to a server. */
export interface OpenedTypedService {
  readonly endpoints: readonly Endpoint[];
  /** The service's context with its clients. */
  readonly scope: ServiceContext;
  close(): Promise<void>;
}

export async function openTypedService(
  api: Api,
  options: UntypedApiImplementation,
  context: ServiceContext,
): Promise<OpenedTypedService> {
  const { name, bindings } = api;
  const { handlers, idempotencyRetentionMs = limits.idempotencyRetentionMs } = options;
  const clients = clientsOf(name, options, context);
  const scope = Object.assign(Object.create(context), context, clients);

  const transactions = (options.sagas || options.actions) && (await import('../../transactions/index.ts'));
  const participant = options.actions && (await transactions?.prepareParticipant(context));
  if (participant) Object.assign(scope, { guard: participant.guard }, clients);

  const state = await options.start?.(scope);
  const notifier = new InstanceNotifier(context);
  Object.assign(scope, { state, notifications: notifier.notifications }, clients);

  const { owned, close } = partOwner(() => options.stop?.(state));

  try {
    owned(notifier);

    const retentionMs = options.sagaRetentionMs;
    const sagas =
      options.sagas &&
      transactions &&
      owned(await transactions.prepareCoordinator(scope, options.sagas, { retentionMs }));
    scope.sagas = sagas?.clients;

    const inputs = transformingInputsOf(api, options);
    const jobs = usesJobs(options) ? owned(await openJobs(options, scope, inputs)) : undefined;
    const events = usesEvents(options) ? owned(await openEvents(name, options, scope, inputs)) : undefined;

    const addresses = owned(new ClientAddresses(api, context));
    const hasAuth = bindings.some(({ auth }) => auth !== 'none');
    const own = options.authenticate && authenticator(options, scope);
    const users = hasAuth ? owned(await openRequestAuthenticator(name, context, own)) : undefined;

    const keys = hasIdempotencyKeys(api) ? await import('../idempotency/idempotency.ts') : undefined;
    const store = keys && owned(await keys.IdempotencyStore.open(name, context, idempotencyRetentionMs));

    const needsTransfers = bindings.some(({ operation }) => needsHttpTransport(operation));
    const files = needsTransfers ? await import('./transfers.ts') : undefined;
    const transfers = files && owned(new files.StreamOrFileHandlerRunner(context));

    for (const warning of repeatedTransformWarnings(api, options)) context.log.warn(warning);

    const components = { users, store, notifier, transfers, addresses };
    const parts = { ...options, api, context, scope, clients, ...components };
    const endpoints = servedBindingsOf(api).map((each) =>
      operationEndpointOf(each, handlers[each.name] as UntypedOperationHandler, parts),
    );
    context.meter.gauge(operationCount, [], (report) => report(bindings.length));

    // Saga steps and actions may publish events, so they start only after the event outbox is open.
    const actions = participant && owned(participant.serve(options.actions?.(scope) ?? {}));
    sagas?.resume();
    jobs?.start();

    const internal = [
      ...[events, sagas, actions, jobs].flatMap((part) => part?.endpoints ?? []),
      operationListEndpoint(api, options.authenticate !== undefined),
    ];
    return { endpoints: [...endpoints, ...internal, notifier.endpoint], scope, close };
  } catch (error) {
    await close();
    throw error;
  }
}

/** Collects a service's closable components. `close` closes them all, and then calls `stop`. */
function partOwner(stop: () => unknown) {
  const closers: (() => unknown)[] = [];

  const owned = <Part extends { close(): unknown }>(part: Part): Part => {
    closers.push(() => part.close());
    return part;
  };

  const close = async (): Promise<void> => {
    // `stop` comes last, because consumers and sagas use the service's state until they have ended.
    await Promise.all(closers.splice(0).map((closer) => closer())).finally(stop);
  };

  return { owned, close };
}

const authenticator =
  (options: UntypedApiImplementation, scope: object) =>
  (request: OperationRequest, { name, operation }: Binding): unknown =>
    options.authenticate?.({ ...request, operation: { ...operation, name } }, scope);

function clientsOf(name: string, { uses = {} }: UntypedApiImplementation, context: ServiceContext): object {
  const call: Send = (service, request) => context.calls.request(service, request);
  const fetch: ServiceContext['calls']['fetch'] = (input, init) => context.calls.fetch(input, init);

  const clients = Object.entries(uses).map(([alias, used]) => {
    if (alias in context || ['user', 'fail', 'tx', 'sagas'].includes(alias)) {
      const text = `uses.${alias} of ${name} would hide the context's own ${alias}: choose another name.`;
      throw new HoldfastError('invalid_argument', text);
    }
    return [alias, createClient(used, call, context.env.clusterKey, fetch)];
  });
  return Object.fromEntries(clients);
}

const operationCount = {
  name: 'holdfast.api.operations',
  unit: '{operation}',
  description: 'Operations in the contract.',
};

const hasIdempotencyKeys = ({ bindings }: Api): boolean =>
  bindings.some(({ operation }) => operation.idempotencyKey !== undefined);
