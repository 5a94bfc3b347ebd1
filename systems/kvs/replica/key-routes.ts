import type { IncomingHttpHeaders } from 'node:http';
import type { FastifyInstance } from 'fastify';
import type { CausalStore } from 'holdfast/causal-store';
import { currentTraceparent } from 'holdfast/service';
import { HoldfastError } from 'holdfast/std';
import { type StoreBody, valueIn } from './body.ts';
import { limits } from './limits.ts';
import { checkKey, copiesOf, tokenIn } from './requests.ts';
import type { Responses } from './responses.ts';

interface KeyRoute {
  readonly Params: { readonly key: string };
  readonly Body: StoreBody | undefined;
}

interface ListRoute {
  readonly Querystring: Readonly<Record<string, string | readonly string[] | undefined>>;
  readonly Body: StoreBody | undefined;
}

/**
 * Adds the key routes. Handlers return nothing: the store calls back, synchronously for a covered read,
 * without a promise in between. Of several errors the first in this order is reported: the body is not a JSON
 * object; the key is invalid; the value is missing; `copies` is invalid.
 */
export function addKeyRoutes(app: FastifyInstance, store: CausalStore, answers: Responses): void {
  // Where there is one store only, metadata means nothing.
  const tokenOf = answers.isReplicated ? tokenIn : () => '';
  const keepingOf = (body: StoreBody | undefined, headers: IncomingHttpHeaders) => {
    const copies = copiesOf(body, headers, store.members);
    // A write that waits for copies shows its replication in its trace.
    return { copies, traceparent: copies === undefined || copies < 2 ? undefined : currentTraceparent() };
  };
  app.get<KeyRoute>('/kvs/:key', ({ params, body, headers }, reply) => {
    const ask = { key: checkKey(params.key), token: tokenOf(body, headers) };
    store.get(ask, (answer) => answers.send(reply, answer));
  });
  app.put<KeyRoute>('/kvs/:key', ({ params, body, headers }, reply) => {
    const ask = {
      key: checkKey(params.key),
      value: valueIn(body),
      ...keepingOf(body, headers),
      token: tokenOf(body, headers),
    };
    store.put(ask, (answer) => answers.send(reply, answer));
  });
  app.delete<KeyRoute>('/kvs/:key', ({ params, body, headers }, reply) => {
    const ask = {
      key: checkKey(params.key),
      ...keepingOf(body, headers),
      token: tokenOf(body, headers),
    };
    store.delete(ask, (answer) => answers.send(reply, answer));
  });
  app.get<ListRoute>('/kvs', ({ query, body, headers }, reply) => {
    const prefix = oneText(query.prefix, 'prefix') ?? '';
    const after = oneText(query.after, 'after');
    const limit = limitIn(oneText(query.limit, 'limit'));
    // No key is empty, so this only checks that the token is covered, and waits for that like any read.
    store.get({ key: '', token: tokenOf(body, headers) }, (answer) => {
      if (!('token' in answer)) {
        answers.send(reply, answer);
        return;
      }
      const { keys, more } = store.page(prefix, after, limit);
      answers.sendPage(reply, keys, more ? (keys.at(-1) ?? null) : null, answer.token);
    });
  });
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
