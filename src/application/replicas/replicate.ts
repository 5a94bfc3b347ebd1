import type { FastifyInstance, FastifyReply } from 'fastify';
import { checkOptions, type ErrorCode, HoldfastError } from '../../foundation/std/index.ts';
import { currentTraceparent, instanceAt } from '../../network/calls/serving/index.ts';
import type { LogStatus, Proposed, ReadResult, ReplicatedLog } from '../../storage/replicated-log/index.ts';
import { internalPrefix, type ServiceContext } from '../service/index.ts';
import type { ReplicatedDefinition, StateMachineOutcome } from './json-machine.ts';
import { LeaderClient, type LeaderRequest } from './leader-client.ts';
import { openLog } from './open.ts';

/** Replicated state, usable at any instance: requests are forwarded to the leader, across failovers. */
export interface Replicated<Command, Result, Query, View> {
  /**
   * Applies a command once, and resolves when it is durable on a majority. A repeat with the same `key` (at
   * most 64 characters) gets the first result, or `already_exists` if later results have displaced it.
   * `deadline_exceeded` means that the outcome is unknown.
   */
  propose(command: Command, options?: { readonly key?: string | undefined }): Promise<Result>;
  /** Runs `query` on a state that includes every command acknowledged before this call. */
  read(query: Query): Promise<View>;
}

const path = `${internalPrefix}replicated`;

const resultDropped: StateMachineOutcome = {
  error: {
    code: 'already_exists',
    message:
      'A command with this key has already run, and was not run again. Its first outcome is no longer ' +
      'known. Read the state to learn what it did.',
    mayHaveExecuted: true,
  },
};

/**
 * Replicates state over the instances of a service with Raft. Call it once, in `http`. Rejects with
 * `invalid_argument` if `initial` holds a class instance or a function.
 *
 * @example
 * const counter = await replicate(app, context, {
 *   initial: { value: 0 },
 *   apply: (state, amount: number) => (state.value += amount),
 *   query: (state) => state.value,
 * });
 */
export async function replicate<State extends object, Command, Result, View, Query = void>(
  app: FastifyInstance,
  context: ServiceContext,
  definition: ReplicatedDefinition<State, Command, Result, Query, View>,
): Promise<Replicated<Command, Result, Query, View>> {
  const { JsonStateMachine } = await import('./json-machine.ts');
  const machine = new JsonStateMachine(definition, {
    warn: (error) => context.log.warn({ error }),
    error: (error) => context.log.error({ error }),
  });

  let client: LeaderClient | undefined;
  const followMembers = ({ members }: LogStatus): void =>
    client?.setReplicas(
      members.map(({ id, address }) => instanceAt(`${context.name}-${id}`, `http://${address}`)),
    );
  const log = await openLog(app, context, { machine, onStatus: followMembers });

  const guard = { onRequest: context.requireKey };
  app.post<{ Body: { command: Command; key: string } }>(path, guard, async ({ body }, reply) => {
    const command = Buffer.from(JSON.stringify([body.command]));
    const proposed = await new Promise<Proposed>((done) =>
      log.propose(command, done, body.key, currentTraceparent()),
    );

    if (proposed.kind === 'applied')
      return reply.type('application/json').send(Buffer.from(proposed.result));
    if (proposed.kind === 'result-dropped') return resultDropped;
    return refuse(reply, log, proposed.kind === 'refused' ? proposed.why : proposed.kind);
  });

  const atLeader = async (reply: FastifyReply, respond: () => unknown): Promise<unknown> => {
    const state = await new Promise<ReadResult>((done) => log.read(done));
    return state === 'ready' ? respond() : refuse(reply, log, state);
  };

  app.get(path, guard, (_request, reply) => atLeader(reply, () => ({})));
  app.put<{ Body: { query: Query } }>(path, guard, ({ body }, reply) =>
    atLeader(reply, () => machine.query(body.query)),
  );

  client = new LeaderClient(context, { label: context.name, checkPath: path });
  followMembers(log.status());
  app.addHook('onClose', () => client.close());

  const send = async <Value>(request: LeaderRequest): Promise<Value> => {
    const { value, error } = (await client.request(request)).json() as StateMachineOutcome;
    if (error === undefined) return value as Value;

    const { code, message, details, mayHaveExecuted } = error;
    throw new HoldfastError(code as ErrorCode, message, {
      publicDetails: details,
      ...(mayHaveExecuted && { mayHaveExecuted }),
    });
  };

  const newKey = (): string => Buffer.from(context.host.random.bytes(16)).toString('hex');
  return {
    async propose(command, options = {}) {
      checkOptions('propose()', options, { key: true }, 'internal');
      return send({ method: 'POST', path, json: { command, key: options.key || newKey() } });
    },
    read: (query) => send({ method: 'PUT', path, json: { query } }),
  };
}

/** Refuses a request with the status and body that `LeaderClient` understands: 507 or 421. */
function refuse(
  reply: FastifyReply,
  log: ReplicatedLog,
  why: 'not-leader' | 'unknown' | 'busy' | 'full',
): FastifyReply {
  if (why === 'full') return reply.code(507).send({});
  const leader = why === 'busy' ? null : (log.status().leader ?? null);
  return reply.code(421).send({ leader, may_have_executed: why === 'unknown' });
}
