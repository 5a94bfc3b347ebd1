import type { FastifyInstance } from 'fastify';
import * as z from 'zod';
import type { ServiceContext } from '../../service/index.ts';
import { HoldfastError } from '../../std/index.ts';
import { transactionStates } from '../core/record.ts';
import type { TransactionDefinition } from '../define.ts';
import { limits } from '../limits.ts';
import { Inquiry, type InquiryResponse, parse, paths } from '../wire.ts';
import { Coordinator, type CoordinatorOptions, type TransactionClient } from './coordinator.ts';
import { TransactionLog } from './log.ts';
import { detailsOf } from './status.ts';

export type TransactionDefinitions = Readonly<Record<string, TransactionDefinition>>;

export type TransactionClients<Definitions> = {
  readonly [Key in keyof Definitions]: Definitions[Key] extends TransactionDefinition<
    infer Input,
    infer Results
  >
    ? TransactionClient<Input, Results>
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
  const coordinator = await serveCoordinator(app, context, Object.values(definitions), options);
  const clients = Object.entries(definitions).map(([key, each]) => [key, coordinator.clientOf(each)]);
  return Object.fromEntries(clients);
}

export async function serveCoordinator(
  app: FastifyInstance,
  context: ServiceContext,
  definitions: readonly TransactionDefinition[],
  options: CoordinatorOptions = {},
): Promise<Coordinator> {
  const byName = new Map<string, TransactionDefinition>();
  for (const definition of definitions) {
    const { name, steps } = definition;
    if (steps.length === 0)
      throw new HoldfastError('invalid_argument', `The transaction ${name} has no steps.`);
    if ((byName.get(name) ?? definition) !== definition) {
      throw new HoldfastError('invalid_argument', `Two transactions are named ${name}: rename one.`);
    }
    byName.set(name, definition);
    for (const { service } of steps) if (service !== undefined) context.calls.prepare(service);
  }
  if (!((options.retentionMs ?? 1) > 0 && Number.isFinite(options.retentionMs ?? 1))) {
    throw new HoldfastError('invalid_argument', `retentionMs must be above 0, not ${options.retentionMs}.`);
  }
  const log = await TransactionLog.open(context.database, context.host, context.name);
  const coordinator = new Coordinator(context, log, byName, options);
  app.addHook('onClose', () => coordinator.close());
  addRoutes(app, context, coordinator);
  return coordinator;
}

const ListQuery = z.object({
  state: z.enum(transactionStates).optional(),
  limit: z.coerce.number().int().min(1).max(limits.listLengthMax).default(50),
});

function addRoutes(app: FastifyInstance, context: ServiceContext, coordinator: Coordinator): void {
  type ById = { Params: { id: string } };
  const { log } = coordinator;
  const internal = { onRequest: context.requireKey };
  app.post(paths.inquiry, internal, async ({ body }): Promise<InquiryResponse> => {
    const inquiry = parse(Inquiry, body);
    if (inquiry.log !== log.id) {
      const text = `This instance of ${context.name} has another log: all must share one database.`;
      throw new HoldfastError('failed_precondition', text);
    }
    const records = await log.find(inquiry.ids);
    return Object.fromEntries(records.map(({ id, decision }) => [id, decision ?? 'undecided']));
  });
  app.get(paths.transactions, internal, async ({ query }) => {
    const { state, limit } = parse(ListQuery, query);
    return (await log.list(state, limit)).map(detailsOf);
  });
  app.get<ById>(`${paths.transactions}/:id`, internal, async ({ params }) =>
    detailsOf(await log.get(params.id)),
  );
  for (const [action, problem] of [
    ['retry', 'has no failing step'],
    ['cancel', 'can no longer be cancelled'],
  ] as const) {
    app.post<ById>(`${paths.transactions}/:id/${action}`, internal, async ({ params: { id } }) => {
      if (await coordinator[action](id)) return detailsOf(await log.get(id));
      throw new HoldfastError('aborted', `The transaction ${id} ${problem}.`);
    });
  }
}
