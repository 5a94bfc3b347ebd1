import type { FastifyInstance } from 'fastify';
import { checkOptions, HoldfastError, ignore, type KnownOptions } from '../../../foundation/std/index.ts';
import {
  describeCurrentResponse,
  noteStateOfCurrentResponse,
} from '../../../network/calls/serving/index.ts';
import { BackgroundPoller } from '../../background/index.ts';
import {
  addEndpoints,
  checkClaim,
  type Endpoint,
  type EndpointRequest,
  internalEndpoint,
  type ServiceContext,
} from '../../service/index.ts';
import { describeStepResponse } from '../describe-message.ts';
import { limits } from '../limits.ts';
import { participantMigrations, transactionTablePrefix } from '../schema.ts';
import { recoveryPollOptions } from '../timing.ts';
import {
  type HeldLocks,
  LockReleaseRequest,
  ParticipantStepRequest,
  parseWireValue,
  transactionEndpointPaths,
} from '../wire.ts';
import type { Action } from './action.ts';
import { type Guard, ParticipantLocks } from './locks.ts';
import { TransactionParticipant } from './participant.ts';

/**
 * Lets coordinators run these actions, by name, on the service's database. Call it once, in `http`. Returns
 * the guard for the service's own reads and writes.
 */
export async function openParticipant<Tables, Inputs>(
  app: FastifyInstance,
  context: ServiceContext<Tables>,
  actions: { readonly [Name in keyof Inputs]: Action<Inputs[Name], NoInfer<Tables>> },
): Promise<Guard<Tables>> {
  const { guard, serve } = await prepareParticipant(context as ServiceContext);
  const { endpoints, close } = serve(actions as Record<string, Action>);
  app.addHook('onClose', close);
  addEndpoints(app, endpoints, context);
  return guard as unknown as Guard<Tables>;
}

interface ServedParticipant {
  readonly endpoints: readonly Endpoint[];
  close(): Promise<void>;
}

/** @internal Creates the guard before the actions, because their dependencies may need it. */
export async function prepareParticipant(
  context: ServiceContext,
): Promise<{ readonly guard: Guard; serve(actions: Record<string, Action>): ServedParticipant }> {
  const { name, database, host } = context;
  const prefix = transactionTablePrefix(name);
  await database.migrate(`${name}/participant`, participantMigrations(prefix));
  const locks = new ParticipantLocks(database, host.clock, `${prefix}_locks`);
  return { guard: locks, serve: (actions) => serve(context, locks, actions) };
}

const actionOptions: KnownOptions<Action> = {
  input: true,
  keys: true,
  run: true,
  compensate: true,
  prepare: true,
  commit: true,
  abort: true,
  after: true,
};

function serve(
  context: ServiceContext,
  locks: ParticipantLocks,
  actions: Record<string, Action>,
): ServedParticipant {
  const { name } = context;
  const byName = new Map(Object.entries(actions));
  for (const [action, definition] of byName) {
    checkOptions(`The action ${action} of ${name}`, definition, actionOptions);

    const { run, commit, input } = definition;
    if ('keepsDates' in Object(input)) {
      const text = `The action ${action} gets dates as strings: remove withDates from its input.`;
      throw new HoldfastError('invalid_argument', text);
    }
    if (run !== undefined || commit !== undefined) continue;
    throw new HoldfastError('invalid_argument', `The action ${action} needs a run or a commit function.`);
  }

  const participant = new TransactionParticipant(
    context,
    byName,
    locks,
    `${transactionTablePrefix(name)}_steps`,
  );
  const poller = createInquiryPoller(context, participant, locks);

  // Cleaning up has its own poller, so that a backlog of old records does not delay the queries that release
  // locks.
  const cleanup = new BackgroundPoller(
    context,
    recoveryPollOptions(limits.maintenanceMs, limits.idleMaintenanceMs),
    async () => {
      if (await participant.forget()) cleanup.within(0);
    },
  );
  for (const each of [poller, cleanup]) each.within(0);

  const coordinators = { names: context.allowed?.actions, option: 'allow.actions' };
  const step = async (request: EndpointRequest): Promise<unknown> => {
    const parsed = parseWireValue(ParticipantStepRequest, request.body);
    checkClaim(request, parsed.coordinator);
    poller.noteWork();

    const response = await participant.handle(parsed);
    const { messages } = context.host;
    if (messages?.isOn) {
      describeCurrentResponse(messages, describeStepResponse(parsed, response));
      // The response does not wait for this, so that watching delays no vote.
      listLocks(locks, context).catch(ignore);
    }
    return response;
  };

  return {
    endpoints: [
      internalEndpoint('GET', transactionEndpointPaths.locks, () => listLocks(locks, context)),
      internalEndpoint(
        'POST',
        `${transactionEndpointPaths.locks}/:id/release`,
        ({ params: { id = '' }, body }) =>
          participant.release(id, parseWireValue(LockReleaseRequest, body)),
      ),
      internalEndpoint('POST', transactionEndpointPaths.participant, step, coordinators),
    ],
    async close() {
      for (const each of [poller, cleanup]) each.close();
    },
  };
}

/** The locks are in the database, so a replay learns of them only when they are listed. */
async function listLocks(locks: ParticipantLocks, { host }: ServiceContext): Promise<HeldLocks[]> {
  const held = await locks.list();
  if (host.messages?.isOn) noteStateOfCurrentResponse(host.messages, 'locks', held.length);
  return held;
}

/** Creates the poller that asks for the decisions of prepared steps, and measures the age of their locks. */
function createInquiryPoller(
  context: ServiceContext,
  participant: TransactionParticipant,
  locks: ParticipantLocks,
): BackgroundPoller {
  let lockAgeMs = 0;
  context.meter.gauge(
    { name: 'holdfast.transactions.lock.age', unit: 's', description: 'Age of the oldest key lock.' },
    [],
    (report) => report(lockAgeMs / 1_000),
  );

  const options = recoveryPollOptions(limits.inquiryMs, limits.idleInquiryMs);
  const poller: BackgroundPoller = new BackgroundPoller(context, options, async () => {
    lockAgeMs = await locks.oldestAgeMs();
    if (lockAgeMs > 0) poller.noteWork();
    if (await participant.inquire(() => poller.noteWork())) poller.within(0);
  });
  return poller;
}
