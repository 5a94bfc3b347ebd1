import type { IncomingHttpHeaders } from 'node:http';
import type { FastifyInstance } from 'fastify';
import type { CausalStore } from 'holdfast/causal-store';
import { currentTraceparent, type DirectReply, type DirectRoute } from 'holdfast/service';
import { HoldfastError } from 'holdfast/std';
import { type KvsRequestBody, parseKvsRequestBody, valueFromBody } from './body.ts';
import { limits } from './limits.ts';
import { causalMetadataOf, requiredWriteAcksOf, validateKvsKey } from './requests.ts';
import type { KvsResponseSender } from './responses.ts';

type KeyHandler = (
  key: string,
  body: KvsRequestBody | undefined,
  headers: IncomingHttpHeaders,
  reply: DirectReply,
) => void;

interface KeyRoute {
  readonly Params: { readonly key: string };
  readonly Body: KvsRequestBody | undefined;
}

interface ListRoute {
  readonly Querystring: Readonly<Record<string, string | readonly string[] | undefined>>;
  readonly Body: KvsRequestBody | undefined;
}

/**
 * Adds the key routes. Handlers return nothing: the store calls back, synchronously for a read whose
 * dependencies are applied, without a promise in between. Of several errors the first in this order is
 * reported: the body is not a JSON object; the key is invalid; the value is missing; `copies` is invalid.
 * Returns the routes of single keys for `serveDirectly`.
 */
export function addKeyValueRoutes(
  app: FastifyInstance,
  store: CausalStore,
  responses: KvsResponseSender,
): DirectRoute[] {
  // A standalone store ignores causal metadata.
  const tokenOf = responses.isReplicated ? causalMetadataOf : () => '';
  // Returns the trace context only for a write that waits for copies on other replicas.
  const traceOf = (copies = 1): string | undefined => (copies < 2 ? undefined : currentTraceparent());
  const handlers: Record<string, KeyHandler> = {
    GET(key, body, headers, reply) {
      store.get({ key, token: tokenOf(body, headers) }, (result) => responses.send(reply, result));
    },
    PUT(key, body, headers, reply) {
      const value = valueFromBody(body);
      const copies = requiredWriteAcksOf(body, headers, store.members);
      const request = { key, value, copies, traceparent: traceOf(copies), token: tokenOf(body, headers) };
      store.put(request, (result) => responses.send(reply, result));
    },
    DELETE(key, body, headers, reply) {
      const copies = requiredWriteAcksOf(body, headers, store.members);
      const request = { key, copies, traceparent: traceOf(copies), token: tokenOf(body, headers) };
      store.delete(request, (result) => responses.send(reply, result));
    },
  };
  app.get<ListRoute>('/kvs', ({ query, body, headers }, reply) => {
    const prefix = oneText(query.prefix, 'prefix') ?? '';
    const after = oneText(query.after, 'after');
    const limit = limitIn(oneText(query.limit, 'limit'));
    // The empty key never exists, so this read only waits until the replica has applied the token's
    // dependencies.
    store.get({ key: '', token: tokenOf(body, headers) }, (outcome) => {
      if (!('token' in outcome)) {
        responses.send(reply, outcome);
        return;
      }
      const { keys, more } = store.page(prefix, after, limit);
      responses.sendPage(reply, keys, more ? (keys.at(-1) ?? null) : null, outcome.token);
    });
  });
  return Object.entries(handlers).map(([method, handler]) => addKeyRoute(app, method, handler));
}

function addKeyRoute(app: FastifyInstance, method: string, handler: KeyHandler): DirectRoute {
  const path = '/kvs/:key';
  app.route<KeyRoute>({
    method,
    url: path,
    handler: ({ params, body, headers }, reply) =>
      handler(validateKvsKey(params.key), body, headers, reply),
  });
  const handle: DirectRoute['handle'] = ({ params, body, headers }, reply) => {
    const parsed = parseKvsRequestBody(body);
    if (parsed instanceof Error) throw parsed;
    handler(validateKvsKey(params.key ?? ''), parsed, headers, reply);
  };
  return { method, path, handle };
}

function oneText(given: string | readonly string[] | undefined, name: string): string | undefined {
  if (given === undefined || typeof given === 'string') return given;
  throw new HoldfastError('invalid_argument', `Say ${name} once`);
}

function limitIn(text: string | undefined): number {
  if (text === undefined) return limits.pageKeys;
  const limit = Number(text);
  if (/^\d{1,5}$/.test(text) && limit >= 1 && limit <= limits.pageKeysMax) return limit;
  throw new HoldfastError(
    'invalid_argument',
    `limit must be a whole number from 1 to ${limits.pageKeysMax}`,
  );
}
