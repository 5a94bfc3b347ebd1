import type { IncomingMessage, ServerResponse } from 'node:http';
import type { FastifyInstance, FastifyReply } from 'fastify';

/**
 * Serves every request below `prefix` with a `node:http` listener, such as an Express app or Koa's
 * `callback()`. The listener sees the path without the prefix, and reads and limits bodies itself.
 *
 * @example
 * mount(app, '/legacy', expressApp);
 */
export function mount(
  app: FastifyInstance,
  prefix: string,
  listener: (request: IncomingMessage, response: ServerResponse) => unknown,
): void {
  const base = prefix.replace(/\/$/, '');
  app.register(async (scope) => {
    const segmentCount = `${scope.prefix}${base}`.split('/').length;
    scope.removeAllContentTypeParsers();
    scope.addContentTypeParser('*', (_request, _payload, done) => done(null));
    for (const url of base === '' ? ['/*'] : [base, `${base}/*`]) {
      scope.all(url, ({ raw }, reply) => {
        const [, path = '', query = ''] = /^([^?]*)(.*)$/s.exec(raw.url as string) ?? [];
        // Express builds links and redirects from `originalUrl` and `baseUrl`.
        const parts = path.split('/');
        Object.assign(raw, { originalUrl: raw.url, baseUrl: parts.slice(0, segmentCount).join('/') });
        raw.url = `/${parts.slice(segmentCount).join('/')}${query}`;
        for (const [name, value] of Object.entries(reply.getHeaders())) {
          if (value !== undefined) reply.raw.setHeader(name, value);
        }
        void runListener(reply, () => listener(raw, reply.raw));
      });
    }
  });
}

/** A listener that throws or rejects fails only its own request, like any route. */
async function runListener(reply: FastifyReply, listen: () => unknown): Promise<void> {
  const { raw: response, request, server } = reply;
  try {
    await listen();
    reply.hijack();
  } catch (cause) {
    const error = cause instanceof Error ? cause : new Error('A mounted listener failed', { cause });

    if (!response.headersSent) {
      response.removeHeader('content-length');
      response.removeHeader('content-encoding');
      reply.send(error);
      return;
    }

    // The error can only be logged now. The client must not take a partial response for a whole one.
    server.errorHandler(error, request, reply.hijack());
    if (!response.writableEnded) response.destroy();
  }
}
