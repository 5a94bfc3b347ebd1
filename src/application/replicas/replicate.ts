import type { FastifyInstance, FastifyReply } from 'fastify';
import { checkOptions, type ErrorCode, HoldfastError } from '../../foundation/std/index.ts';
import { currentTraceparent, instanceAt } from '../../network/calls/serving/index.ts';
import type { LogStatus, Proposed, ReadResult, ReplicatedLog } from '../../storage/replicated-log/index.ts';
import { internalPrefix, type ServiceContext } from '../service/index.ts';
import type { ReplicatedDefinition } from './json-machine.ts';
import { LeaderClient, type LeaderRequest } from './leader-client.ts';
import type { StateMachineOutcome } from './machine-outcome.ts';
import { openLog } from './open.ts';
import { type JsonOnly, sendableTextOf } from './sendable.ts';

/** Replicated state, usable at any instance: requests are forwarded to the leader, across failovers. */
export interface Replicated<Command, Result, Query, View> {
  /**
   * Applies a command once, and resolves when it is durable on a majority. A repeat with the same `key` (at
   * most 64 characters) gets the first result, and `already_exists` means that the command has run, but its
   * result is gone or cannot be sent. `deadline_exceeded` means that the outcome is unknown. A command that
   * JSON would change is refused with `invalid_argument`.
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
 * `invalid_argument` if `apply` or `query` is asynchronous, or `initial` is not plain data.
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
  definition: ReplicatedDefinition<State, Command, Result, Query, View> &
    JsonOnly<Command, 'A command'> &
    JsonOnly<Result, 'The result of apply'> &
    JsonOnly<Query, 'A query'> &
    JsonOnly<View, 'The result of query'>,
): Promise<Replicated<Command, Result, Query, View>> {
  const { JsonStateMachine } = await import('./json-machine.ts');
  const { generatedKeyPrefix } = await import('../../storage/replicated-log/index.ts');
  const machine = new JsonStateMachine(definition, (error) => context.log.warn({ error }));

  let client: LeaderClient | undefined;
  const followMembers = ({ members }: LogStatus): void =>
    client?.setReplicas(
      members.map(({ id, address }) => instanceAt(`${context.name}-${id}`, `http://${address}`)),
    );
  const log = await openLog(app, context, { machine, onStatus: followMembers });
  addMachineRoutes(app, context, log, (query) => machine.query(query as Query));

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

  // A command without a key gets one, because it is sent again after a failover.
  const newKey = (): string =>
    generatedKeyPrefix + Buffer.from(context.host.random.bytes(16)).toString('hex');
  return {
    async propose(command, options = {}) {
      checkOptions('propose()', options, { key: true }, 'internal');
      const json = { command: sendableCopyOf(command, 'command'), key: options.key || newKey() };
      return send({ method: 'POST', path, json });
    },
    read: async (query) => send({ method: 'PUT', path, json: { query: sendableCopyOf(query, 'query') } }),
  };
}

/** Adds the routes at which the leader takes the commands and queries of all instances. */
function addMachineRoutes(
  app: FastifyInstance,
  context: ServiceContext,
  log: ReplicatedLog,
  query: (query: unknown) => string,
): void {
  const guard = { onRequest: context.requireKey };
  app.post<{ Body: { command: unknown; key: string } }>(path, guard, async ({ body }, reply) => {
    // JSON would turn `[undefined]` into `[null]`.
    const command = Buffer.from(JSON.stringify(body.command === undefined ? [] : [body.command]));
    const proposed = await new Promise<Proposed>((done) =>
      log.propose(command, done, body.key, currentTraceparent()),
    );

    if (proposed.kind === 'applied')
      return reply.type('application/json').send(Buffer.from(proposed.result));
    if (proposed.kind === 'result-dropped') return resultDropped;
    if (proposed.kind !== 'refused') return redirect(reply, log, proposed.kind);
    if (proposed.why === 'busy') return redirect(reply, log, proposed.why);
    return reply.code(507).send({ problem: proposed.problem });
  });

  const atLeader = async (reply: FastifyReply, respond: () => unknown): Promise<unknown> => {
    const state = await new Promise<ReadResult>((done) => log.read(done));
    return state === 'ready' ? respond() : redirect(reply, log, state);
  };

  app.get(path, guard, (_request, reply) => atLeader(reply, () => ({})));
  app.put<{ Body: { query: unknown } }>(path, guard, ({ body }, reply) =>
    atLeader(reply, () => query(body.query)),
  );
}

/** Returns a copy, because the caller may change the value while its request waits for a leader. */
function sendableCopyOf(value: unknown, name: 'command' | 'query'): unknown {
  const text = sendableTextOf(
    value,
    (reason) => new HoldfastError('invalid_argument', `The ${name} ${reason}`),
  );
  return text === undefined ? undefined : JSON.parse(text);
}

/** Refuses a request with the 421 that makes `LeaderClient` try again, at the leader if one is known. */
function redirect(
  reply: FastifyReply,
  log: ReplicatedLog,
  why: 'not-leader' | 'unknown' | 'busy',
): FastifyReply {
  const leader = why === 'busy' ? null : (log.status().leader ?? null);
  return reply.code(421).send({ leader, may_have_executed: why === 'unknown' });
}
