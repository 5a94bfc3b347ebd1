import { Readable } from 'node:stream';
import type { FastifyInstance } from 'fastify';
import { HoldfastError } from 'holdfast';
import type { ServiceContext } from 'holdfast/service';
import type { AuthenComponents } from './authen.ts';

type ChangesQuery = { readonly Querystring: { readonly after?: unknown } };

/** Registers the long-polling change feed for services that store user data. */
export function addUserChangeFeedRoutes(
  app: FastifyInstance,
  { changes }: Pick<AuthenComponents, 'changes'>,
  { requireCaller, onDrain }: Pick<ServiceContext, 'requireCaller' | 'onDrain'>,
): void {
  const draining = new AbortController();
  onDrain(() => draining.abort());

  async function* respond(after: number): AsyncGenerator<string> {
    // Yielding a newline sends the headers at once, which matters because callers estimate this instance's
    // latency from them.
    yield '\n';
    yield JSON.stringify(await changes.next(after, draining.signal));
  }

  app.get<ChangesQuery>('/_holdfast/changes', { onRequest: requireCaller('chat') }, ({ query }, reply) => {
    const after = String(query.after);
    if (!/^\d{1,15}$/.test(after)) {
      const text = 'after must be the time of the last change that is known, or 0.';
      throw new HoldfastError('invalid_argument', text);
    }
    // The error is returned instead of thrown, so that it is not logged as a failure.
    if (draining.signal.aborted)
      return reply.code(503).send({ detail: 'This instance stops: try another.' });
    return reply
      .type('application/json')
      .send(Readable.from(respond(Number(after)), { objectMode: false }));
  });
}
