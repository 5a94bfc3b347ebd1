import type { FastifyInstance } from 'fastify';
import * as z from 'zod';
import { checkOptions, HoldfastError, type KnownOptions } from '../../../foundation/std/index.ts';
import { describeCurrentResponse } from '../../../network/calls/serving/index.ts';
import {
  addEndpoints,
  type Endpoint,
  type EndpointRequest,
  everyService,
  internalEndpoint,
  type ServiceContext,
} from '../../service/index.ts';
import { childSagasOf } from '../children/define.ts';
import { transactionStates } from '../core/record.ts';
import type { TransactionDefinition } from '../define.ts';
import { describeDecisions } from '../describe-message.ts';
import { limits } from '../limits.ts';
import {
  CommitDecisionQuery,
  type CommitDecisionQueryResponse,
  OperatorStepDecisionRequest,
  parseWireValue,
  transactionEndpointPaths,
} from '../wire.ts';
import { type CoordinatorOptions, type TransactionClient, TransactionCoordinator } from './coordinator.ts';
import { TransactionLog } from './log.ts';
import { pollEndpoint } from './poll.ts';
import { searchEndpoint } from './search.ts';
import { transactionDetailsOf } from './status.ts';

export type TransactionDefinitions = Readonly<Record<string, TransactionDefinition>>;

export type TransactionClients<Definitions> = {
  readonly [Key in keyof Definitions]: Definitions[Key] extends TransactionDefinition<
    infer Input,
    infer Results,
    infer Signals,
    infer Seen
  >
    ? TransactionClient<Input, Results, Signals, Seen>
    : never;
};

/**
 * Makes a service the coordinator of these transactions, with the log in its database, and resumes those that
 * are unfinished. Call it once, in `http`. Returns a client for each definition under the same key.
 */
export async function openCoordinator<Definitions extends TransactionDefinitions>(
  app: FastifyInstance,
  context: ServiceContext,
  definitions: Definitions,
  options: CoordinatorOptions = {},
): Promise<TransactionClients<Definitions>> {
  return serveTransactionCoordinator(app, context, await prepareCoordinator(context, definitions, options))
    .clients;
}

/** A coordinator that is not attached to a server yet, and does not look for unfinished transactions yet. */
export interface PreparedTransactionCoordinator<Definitions> {
  readonly coordinator: TransactionCoordinator;
  readonly clients: TransactionClients<Definitions>;
  readonly endpoints: readonly Endpoint[];
  resume(): void;
  close(): Promise<void>;
}

export function serveTransactionCoordinator<Definitions>(
  app: FastifyInstance,
  context: ServiceContext,
  prepared: PreparedTransactionCoordinator<Definitions>,
): PreparedTransactionCoordinator<Definitions> {
  app.addHook('onClose', prepared.close);
  addEndpoints(app, prepared.endpoints, context);
  prepared.resume();
  return prepared;
}

const coordinatorOptions: KnownOptions<CoordinatorOptions> = { retentionMs: true, onStuckCount: true };

/** @internal */
export async function prepareCoordinator<Definitions extends TransactionDefinitions>(
  context: ServiceContext,
  definitions: Definitions,
  options: CoordinatorOptions = {},
): Promise<PreparedTransactionCoordinator<Definitions>> {
  checkOptions('openCoordinator', options, coordinatorOptions);
  const byName = new Map<string, TransactionDefinition>();
  // Iterating a Set also visits the entries that are added during the loop, so the children of child sagas
  // are found too.
  const all = new Set(Object.values(definitions));
  for (const definition of all) {
    for (const child of childSagasOf(definition)) all.add(child);

    const { name, steps } = definition;
    if (steps.length === 0)
      throw new HoldfastError('invalid_argument', `The transaction ${name} has no steps.`);
    if ((byName.get(name) ?? definition) !== definition) {
      throw new HoldfastError('invalid_argument', `Two transactions are named ${name}: rename one.`);
    }
    byName.set(name, definition);

    for (const { service } of steps) {
      if (service !== undefined) context.calls.prepare(service);
    }
  }
  if (!((options.retentionMs ?? 1) > 0 && Number.isFinite(options.retentionMs ?? 1))) {
    throw new HoldfastError('invalid_argument', `retentionMs must be above 0, not ${options.retentionMs}.`);
  }

  const hasChildren = [...all].some((definition) => childSagasOf(definition).length > 0);
  const log = await TransactionLog.open(context, hasChildren);
  const coordinator = new TransactionCoordinator(context, log, byName, options);
  const clients = Object.entries(definitions).map(([key, each]) => [key, coordinator.clientOf(each)]);
  return {
    coordinator,
    clients: Object.fromEntries(clients),
    endpoints: [
      searchEndpoint(coordinator, [...byName.keys()]),
      pollEndpoint(coordinator, context),
      ...endpointsOf(coordinator, context),
    ],
    resume: () => coordinator.resume(),
    close: () => coordinator.close(),
  };
}

const ListQuery = z.object({
  state: z.enum(transactionStates).optional(),
  limit: z.coerce.number().int().min(1).max(limits.listLengthMax).default(50),
});

function endpointsOf(coordinator: TransactionCoordinator, context: ServiceContext): Endpoint[] {
  const { name: service, host } = context;
  const { log } = coordinator;
  const control = (action: 'retry' | 'cancel', problem: string): Endpoint =>
    internalEndpoint(
      'POST',
      `${transactionEndpointPaths.transactions}/:id/${action}`,
      async ({ params: { id = '' } }) => {
        if (await coordinator[action](id)) return transactionDetailsOf(await log.get(id));
        throw new HoldfastError('aborted', `The transaction ${id} ${problem}.`);
      },
    );
  const decisions = async ({ body }: EndpointRequest): Promise<CommitDecisionQueryResponse> => {
    const inquiry = parseWireValue(CommitDecisionQuery, body);
    if (inquiry.log !== log.id) {
      const text = `This instance of ${service} has another log: all must share one database.`;
      throw new HoldfastError('failed_precondition', text);
    }
    const records = await log.find(inquiry.ids);
    const response: CommitDecisionQueryResponse = Object.fromEntries(
      records.map(({ id, decision }) => [id, decision ?? 'undecided']),
    );
    if (host.messages?.isOn) describeCurrentResponse(host.messages, describeDecisions(response));
    return response;
  };
  return [
    internalEndpoint('POST', transactionEndpointPaths.inquiry, decisions, {
      names: everyService,
      option: 'the participants',
    }),
    internalEndpoint('GET', transactionEndpointPaths.transactions, async ({ query }) => {
      const { state, limit } = parseWireValue(ListQuery, query);
      return (await log.list(state, limit)).map(transactionDetailsOf);
    }),
    internalEndpoint(
      'GET',
      `${transactionEndpointPaths.transactions}/:id`,
      async ({ params: { id = '' } }) => coordinator.details(await log.get(id)),
      // The gateway shows clients the status of a transaction.
      { names: ['gateway'], option: 'the readers of its transactions' },
    ),
    ...(['skip', 'abort'] as const).map((action) =>
      internalEndpoint(
        'POST',
        `${transactionEndpointPaths.transactions}/:id/${action}`,
        async ({ params: { id = '' }, body }) => {
          await coordinator.resolve(id, { action, ...parseWireValue(OperatorStepDecisionRequest, body) });
          return transactionDetailsOf(await log.get(id));
        },
      ),
    ),
    control('retry', 'has no failing step'),
    control('cancel', 'can no longer be cancelled'),
  ];
}
