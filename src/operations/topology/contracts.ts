import type { Api, Operation } from '../../application/api/index.ts';
import type { System } from './config.ts';
import { corsHeadersOfOperation } from './contract-headers.ts';
import type { Route } from './gateway.ts';
import type { ConfigPath, Problem } from './problem.ts';

/** Returns the contracts that a system's services name. */
export function apiContractsOfSystem({ services }: System): Api[] {
  return Object.values(services).flatMap(({ api }) => api ?? []);
}

/** The gateway's status page. Its other own paths are those of every service, which no contract may use. */
const gatewayStatusPath = '/status';

/** Finds the operations whose requests the gateway would answer itself. `at` leads to the system. */
export function hiddenOperationProblems({ services }: System, at: ConfigPath): Problem[] {
  return Object.entries(services).flatMap(([service, { api }]) => {
    const prefix = api?.prefix ?? '';
    const hidden =
      api?.bindings.filter(({ path, isPublic }) => isPublic && prefix + path === gatewayStatusPath) ?? [];
    return hidden.map(({ name, path }) => ({
      path: [...at, 'services', service, 'api'],
      message:
        `the gateway responds to ${path} itself, so no client could reach ${name}: ` +
        'give the operation another path, or the contract a prefix',
    }));
  });
}

/**
 * Appends a route for each public operation. A user-defined route with the same service, path and method
 * keeps its position and inherits the operation's settings, so it can add a rate limit or CORS.
 */
export function withContractRoutes(system: System): System {
  const routes = [...(system.routes ?? [])];
  for (const [service, { api }] of Object.entries(system.services)) {
    for (const { method, path, isPublic, operation } of api?.bindings ?? []) {
      if (!isPublic) continue;
      const { auth, timeoutMs, upload, form } = operation;
      const route: Route = {
        ...(api?.prefix && { prefix: api.prefix }),
        path,
        methods: [method],
        service,
        idempotent: idempotenceOf(method, operation),
        keepLateAttempts: true,
        // A service with its own credentials authenticates requests itself.
        ...(auth && { auth: api?.credentials === undefined ? auth : 'none' }),
        ...(timeoutMs && { timeoutMs }),
        ...(api?.prefix && limitOfPrefix(system, api.prefix)),
        ...(api && corsHeadersOfOperation(api, operation)),
        ...(upload && { bodyBytesMax: upload.bytesMax }),
        ...(typeof form === 'object' && { bodyBytesMax: form.bytesMax }),
      };
      const index = routes.findIndex(
        (each) =>
          each.service === service &&
          each.prefix === api?.prefix &&
          each.path === path &&
          each.methods?.join() === method,
      );
      if (index < 0) routes.push(route);
      else routes[index] = { ...route, ...routes[index] } as Route;
    }
  }
  return apiContractsOfSystem(system).length === 0 ? system : { ...system, routes };
}

/**
 * Returns a route's `idempotent` setting. It is undefined for a write that declares no idempotency, so that
 * the service's policy or the HTTP method decides.
 */
function idempotenceOf(method: string, { idempotent, idempotencyKey }: Operation): Route['idempotent'] {
  if (idempotent === false) return false;
  if (idempotencyKey === undefined) return method === 'GET' ? true : idempotent;
  return idempotencyKey === 'header' ? (idempotent ?? 'with-key') : 'keyed';
}

/**
 * Returns the rate limit of a user-defined route for the whole prefix, which the contract's operations count
 * against too.
 */
function limitOfPrefix({ routes = [], gateway }: System, prefix: string): Pick<Route, 'rateLimit'> {
  const whole = routes.find((each) => each.prefix === prefix && !each.path && !each.methods);
  const rateLimit = whole && (whole.rateLimit ?? gateway?.defaults?.rateLimit);
  return rateLimit ? { rateLimit: { name: `${prefix}/*`, ...rateLimit } } : {};
}
