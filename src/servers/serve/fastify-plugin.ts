import type { IncomingMessage } from 'node:http';
import type {
  FastifyInstance,
  FastifyPluginCallback,
  FastifyReply,
  FastifyRequest,
  FastifySchema,
} from 'fastify';
import { internalPrefix } from '../../application/service/index.ts';
import { HoldfastError } from '../../foundation/std/index.ts';
import type { EmbeddedRequestListener, EmbeddedRoute } from './listener.ts';

type ConstraintStrategy = Parameters<FastifyInstance['addConstraintStrategy']>[0];

interface MountedPath {
  readonly url: string;
  /** Undefined stands for all methods. */
  readonly methods?: readonly string[] | undefined;
}

/** The health routes that Holdfast adds. Like its internal routes, they are left out under a prefix. */
const healthPrefix = '/_services/';

/** Numbers the constraints, so that one server can mount several sets of services. */
let pluginCount = 0;

/**
 * Mounts each route of the listener as a route of a Fastify server, so that the server's hooks run for it,
 * and see its path. A constraint limits that route to the requests that the gateway takes for it. So the two
 * routers cannot disagree, and the same path stays free for the server's own routes.
 */
export function fastifyPluginOf(embedded: EmbeddedRequestListener): FastifyPluginCallback {
  const name = `holdfast${++pluginCount}`;
  const ids = new Map(embedded.routes.map((route, index) => [route, `route-${index}`]));
  const internalId = 'internal';

  const idOf = (request: IncomingMessage): string | undefined => {
    if (request.url?.startsWith(internalPrefix)) return internalId;
    const found = embedded.find(request);
    return found && ids.get(found.route);
  };

  const handler = (request: FastifyRequest, reply: FastifyReply): void => {
    if (hasMissedServiceRoute(embedded, request)) {
      reply.callNotFound();
      return;
    }

    for (const [header, value] of Object.entries(reply.getHeaders()))
      reply.raw.setHeader(header, value ?? '');
    reply.hijack();
    embedded.listener(request.raw, reply.raw);
  };

  return (scope, _options, done) => {
    const { prefix } = scope;
    const paths = [...ids].flatMap(([route, id]) =>
      mountedPathsOf(embedded, route).map((path) => ({ id, ...path })),
    );
    const outside = paths.find(({ url }) => !isBelow(prefix, url) && !url.startsWith(healthPrefix));
    if (outside !== undefined) {
      const text =
        `Holdfast's plugin cannot be registered under the prefix ${prefix}, which the route ${outside.url} ` +
        'lacks. Give the prefix to defineApi, or to the routes of the config.';
      done(new HoldfastError('invalid_argument', text));
      return;
    }

    scope.addConstraintStrategy(constraintStrategyOf(name, idOf));
    // The body stays unread, because uploads are streamed and a webhook's signature needs the original bytes.
    scope.removeAllContentTypeParsers();
    scope.addContentTypeParser('*', (_request, _body, parsed) => parsed(null));

    const mount = (id: string, { url, methods }: MountedPath): void => {
      // `hide` keeps Holdfast's own endpoints out of the document of @fastify/swagger.
      const hidden = id === internalId && { schema: { hide: true } as FastifySchema };
      const route = { url: url.slice(prefix.length), constraints: { [name]: id }, handler, ...hidden };
      for (const method of scope.supportedMethods.filter((each) => methods?.includes(each) ?? true)) {
        try {
          scope.route({ ...route, method, exposeHeadRoute: false, prefixTrailingSlash: 'slash' });
        } catch (error) {
          // The server's options decide which paths are the same, as `/a` and `/a/` may be.
          if ((error as NodeJS.ErrnoException).code !== 'FST_ERR_DUPLICATED_ROUTE') throw error;
        }
      }
    };

    for (const { id, ...path } of [{ id: internalId, url: `${internalPrefix}*` }, ...paths]) {
      if (isBelow(prefix, path.url)) mount(id, path);
    }
    done();
  };
}

function isBelow(prefix: string, url: string): boolean {
  return url === prefix || url.startsWith(prefix.endsWith('/') ? prefix : `${prefix}/`);
}

/** A route with a prefix has the paths of its service, if that runs here, and a wildcard for the rest. */
function mountedPathsOf(embedded: EmbeddedRequestListener, route: EmbeddedRoute): MountedPath[] {
  const prefix = route.prefix === '/' ? '' : (route.prefix ?? '');
  const implied = route.methods?.includes('GET') ? ['HEAD', 'OPTIONS'] : ['OPTIONS'];
  const methods = route.methods && [...route.methods, ...implied];
  if (route.path) return [{ url: prefix + route.path, methods }];

  const stripped = route.keepPrefix ? '' : prefix;
  const ofService = (embedded.localServiceOf(route)?.routeIndex?.routes() ?? [])
    .map((each) => ({ ...each, url: stripped + each.url }))
    .filter(({ url }) => url.startsWith(`${prefix}/`));
  return [...ofService, { url: prefix || '/', methods }, { url: `${prefix}/*`, methods }];
}

/**
 * The server's router skips a route if a value is longer than its `maxParamLength`. The request must not
 * reach that route through the wildcard, where a guard would not know it.
 */
function hasMissedServiceRoute(embedded: EmbeddedRequestListener, request: FastifyRequest): boolean {
  const found = embedded.find(request.raw);
  if (found === undefined || found.route.path) return false;

  const index = embedded.localServiceOf(found.route)?.routeIndex;
  const names = index?.parametersOf(request.method, found.path, request.headers) ?? [];
  return names.some((each) => each !== '*' && !Object.hasOwn(request.params as object, each));
}

function constraintStrategyOf(
  name: string,
  derive: (request: IncomingMessage) => string | undefined,
): ConstraintStrategy {
  return {
    name,
    mustMatchWhenDerived: true,
    deriveConstraint: (request) => derive(request) as string,
    storage() {
      const handlers = new Map();
      return {
        get: (value) => handlers.get(value) ?? null,
        set: (value, each) => handlers.set(value, each),
      };
    },
  };
}
