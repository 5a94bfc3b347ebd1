import type { FastifyInstance } from 'fastify';
import { HoldfastError } from 'holdfast/std';

interface TestQuery {
  readonly Querystring: { readonly msg?: string | readonly string[] };
}

/** Adds the routes that do not use the store. They ignore request bodies. */
export function addStatelessRoutes(app: FastifyInstance): void {
  app.removeAllContentTypeParsers();
  app.addContentTypeParser('*', { parseAs: 'buffer' }, (_request, _bytes, done) => done(null));
  app.get('/hello', () => ({ message: 'world' }));
  app.post<{ Params: { name: string } }>('/hello/:name', ({ params }) => ({
    message: `Hi, ${params.name}.`,
  }));
  app.get('/test', () => ({ message: 'test is successful' }));
  app.post<TestQuery>('/test', ({ query }) => {
    const message = [query.msg ?? ''].flat()[0];
    if (message === undefined || message === '') {
      throw new HoldfastError('invalid_argument', 'Say a message: POST /test?msg=hello');
    }
    return { message };
  });
}
