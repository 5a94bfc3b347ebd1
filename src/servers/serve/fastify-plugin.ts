import type { FastifyInstance, FastifyPluginCallback } from 'fastify';
import type { EmbeddedRequestListener } from './listener.ts';

type ConstraintStrategy = Parameters<FastifyInstance['addConstraintStrategy']>[0];

/** Numbers the constraints, so that one server can mount several sets of services. */
let pluginCount = 0;

/**
 * Mounts the listener as a route of a Fastify server, so that the server's hooks run for it. A constraint
 * limits that route to Holdfast's requests, which leaves `/*` free for the server's own routes.
 */
export function fastifyPluginOf({ isRouted, listener }: EmbeddedRequestListener): FastifyPluginCallback {
  const name = `holdfast${++pluginCount}`;
  const strategy: ConstraintStrategy = {
    name,
    mustMatchWhenDerived: true,
    deriveConstraint: (request) => (isRouted(request) ? name : (undefined as never)),
    storage() {
      const handlers = new Map();
      return {
        get: (value) => handlers.get(value) ?? null,
        set: (value, each) => handlers.set(value, each),
      };
    },
  };

  return (scope, _options, done) => {
    scope.addConstraintStrategy(strategy);
    // The body stays unread, because uploads are streamed and a webhook's signature needs the original bytes.
    scope.removeAllContentTypeParsers();
    scope.addContentTypeParser('*', (_request, _body, parsed) => parsed(null));

    scope.all('/*', { constraints: { [name]: name } }, (request, reply) => {
      for (const [header, value] of Object.entries(reply.getHeaders()))
        reply.raw.setHeader(header, value ?? '');
      reply.hijack();
      listener(request.raw, reply.raw);
    });
    done();
  };
}
