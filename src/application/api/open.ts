import { HoldfastError } from '../../foundation/std/index.ts';
import { type AnyEventOptions, openEvents, usesEvents } from '../events/index.ts';
import { type AnyJobOptions, openJobs, usesJobs } from '../jobs/index.ts';
import type { Endpoint, ServiceContext } from '../service/index.ts';
import type { TransactionDefinitions } from '../transactions/index.ts';
import { createClient, type Send } from './client.ts';
import type { Api } from './contract.ts';
import { limits } from './limits.ts';
import { type AnyHandler, endpointOf } from './operation.ts';
import { openUsers } from './users.ts';
import { type OperationSummary, operationsPath } from './wire.ts';

/** The options of `implement` without their types. */
export interface OpenOptions extends AnyEventOptions, AnyJobOptions {
  readonly handlers: Readonly<Record<string, AnyHandler>>;
  readonly uses?: Readonly<Record<string, Api>> | undefined;
  readonly idempotencyRetentionMs?: number | undefined;
  readonly sagas?: TransactionDefinitions | undefined;
  readonly sagaRetentionMs?: number | undefined;
}

/** A typed service that is running, but not yet attached to a server. */
export interface OpenedService {
  readonly endpoints: readonly Endpoint[];
  /** The service's context with its clients. */
  readonly scope: ServiceContext;
  close(): Promise<void>;
}

export async function openService(
  api: Api,
  options: OpenOptions,
  context: ServiceContext,
): Promise<OpenedService> {
  const { name, bindings } = api;
  const { handlers, uses = {}, idempotencyRetentionMs = limits.idempotencyRetentionMs } = options;
  const scope = Object.assign(Object.create(context), context);
  const call: Send = (service, request) => context.calls.request(service, request);
  for (const [alias, used] of Object.entries(uses)) {
    if (alias in context || ['user', 'fail', 'tx', 'sagas'].includes(alias)) {
      const text = `uses.${alias} of ${name} would hide the context's own ${alias}: choose another name.`;
      throw new HoldfastError('invalid_argument', text);
    }
    scope[alias] = createClient(used, call, context.env.clusterKey);
  }
  const closers: (() => unknown)[] = [];
  const close = async (): Promise<void> => {
    await Promise.all(closers.splice(0).map((closer) => closer()));
  };
  const owned = <Part extends { close(): unknown }>(part: Part): Part => {
    closers.push(() => part.close());
    return part;
  };
  try {
    const transactions = options.sagas && (await import('../transactions/index.ts'));
    const retentionMs = options.sagaRetentionMs;
    const sagas =
      transactions &&
      owned(await transactions.prepareCoordinator(scope, options.sagas ?? {}, { retentionMs }));
    scope.sagas = sagas?.clients;
    const jobs = usesJobs(options) ? owned(await openJobs(options, scope)) : undefined;
    const events = usesEvents(options) ? owned(await openEvents(name, options, scope)) : undefined;
    const hasAuth = bindings.some(({ auth }) => auth !== 'none');
    const users = hasAuth ? owned(await openUsers(name, context)) : undefined;
    const keys = hasIdempotencyKeys(api) ? await import('./idempotency.ts') : undefined;
    const store = keys && owned(await keys.IdempotencyStore.open(name, context, idempotencyRetentionMs));
    const endpoints = bindings.map((binding) =>
      endpointOf(binding, handlers[binding.name] as AnyHandler, { context, scope, users, store }),
    );
    context.meter.gauge(operationCount, [], (report) => report(bindings.length));
    // Steps may publish, so they resume only now that the outbox is open.
    sagas?.resume();
    jobs?.start();
    const internal = [...[events, sagas, jobs].flatMap((part) => part?.endpoints ?? []), listing(api)];
    return { endpoints: [...endpoints, ...internal], scope, close };
  } catch (error) {
    await close();
    throw error;
  }
}

const operationCount = {
  name: 'holdfast.api.operations',
  unit: '{operation}',
  description: 'Operations in the contract.',
};

const hasIdempotencyKeys = ({ bindings }: Api): boolean =>
  bindings.some(({ operation }) => operation.idempotencyKey !== undefined);

function listing({ bindings }: Api): Endpoint {
  const operations = bindings.map(({ operation, params, hasBody, ...rest }): OperationSummary => {
    return { ...rest, errors: Object.keys(operation.errors ?? {}), summary: operation.summary };
  });
  const response = { status: 200, body: { operations } };
  return { method: 'GET', path: operationsPath, isInternal: true, handle: async () => response };
}
