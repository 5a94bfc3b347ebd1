import type { FastifyInstance, FastifyReply } from 'fastify';
import type { ReplicatedLog } from 'holdfast/replicated-log';
import { encodePutCommand, type KeyValueStateMachine } from './values.ts';

interface KeyRoute {
  readonly Params: { readonly key: string };
  readonly Body: { readonly value: string };
}

/** Serves the kvs HTTP protocol as a platform service would. Handlers respond from callbacks. */
export function serveKeyValueOverHttp(
  app: FastifyInstance,
  log: ReplicatedLog,
  values: KeyValueStateMachine,
): void {
  app.get('/leader', () => ({ id: log.status().leader?.id ?? null, isLeading: log.status().isLeading }));
  app.put<KeyRoute>('/kvs/:key', ({ params, body }, reply) => {
    log.propose(encodePutCommand(params.key, Buffer.from(body.value)), ({ kind }) => {
      if (kind === 'applied') send(reply, 200, '{"result":"written"}');
      else send(reply, kind === 'not-leader' ? 421 : 503, `{"error":"${kind}"}`);
    });
  });
  app.get<KeyRoute>('/kvs/:key', ({ params }, reply) => {
    log.read((answer) => {
      const value = answer === 'ready' ? values.get(params.key) : undefined;
      if (value !== undefined) send(reply, 200, `{"value":"${Buffer.from(value).toString()}"}`);
      else send(reply, answer === 'ready' ? 404 : 503, `{"error":"${answer}"}`);
    });
  });
}

function send(reply: FastifyReply, status: number, json: string): void {
  reply.code(status).header('content-type', 'application/json; charset=utf-8').send(json);
}
