import type { GatewayConfig, Page, Route, TokenSource } from './gateway.ts';
import type { ConfigPath, Problem } from './problem.ts';

/** Finds conflicts between routes, and incompatible keys. */

/** `at` is the path to each route in the config's data. A route must include the defaults of its system. */
export function* routeConfigProblems(
  routes: readonly { readonly route: Route; readonly at: ConfigPath }[],
  gateway: GatewayConfig,
): Iterable<Problem> {
  const earlier = new Map<string, Route[]>();
  for (const { route, at } of routes) {
    const { prefix, path } = route;
    if (prefix === undefined && path === undefined) {
      yield { path: at, message: 'needs a prefix such as "/echo-a", or a path such as "/users/:id"' };
      continue;
    }
    // Parameter names make no difference: each matches any segment.
    const place = `${prefix ?? ''}${(path ?? '/*').replace(/:\w+/g, ':')}`;
    const others = earlier.get(place) ?? [];
    const other = others.find((each) => overlaps(each, route));
    if (other !== undefined) {
      const goal = other.service ?? other.transaction;
      const message = `${prefix ?? ''}${path ?? ''} already leads to ${goal}: give one of them other methods`;
      yield { path: [...at, path === undefined ? 'prefix' : 'path'], message };
    }
    earlier.set(place, [...others, route]);
    for (const [key, message] of mismatches({ ...gateway.defaults, ...route }, gateway))
      yield { path: [...at, key], message };
  }
}

/** Finds static pages whose path prefix is already in use. */
export function* staticPageConfigProblems(
  pages: readonly { readonly page: Page; readonly at: ConfigPath }[],
  routes: readonly Route[],
): Iterable<Problem> {
  const taken = new Map<string, string>();
  for (const { prefix, path, methods = ['GET'], transaction = '', service = transaction } of routes) {
    if (prefix !== undefined && path === undefined && methods.includes('GET')) taken.set(prefix, service);
  }
  for (const { page, at } of pages) {
    const other = taken.get(page.prefix);
    if (other !== undefined)
      yield { path: [...at, 'prefix'], message: `${page.prefix} already leads to ${other}` };
    taken.set(page.prefix, 'another page');
  }
}

/** `path` leads to the settings that contain `auth`. */
export function authConfigProblems(auth: TokenSource | undefined, path: ConfigPath): Problem[] {
  if (auth === undefined) return [];
  const { service, jwksUrl, issuer, audience, authorizedParties } = auth as Readonly<
    Record<string, unknown>
  >;
  const at = [...path, 'auth'];
  if ((service === undefined) === (jwksUrl === undefined)) {
    return [{ path: at, message: 'needs a service that issues the tokens, or a jwksUrl: one of them' }];
  }
  if (jwksUrl === undefined && (audience === false || authorizedParties !== undefined)) {
    return [{ path: at, message: 'can have audience: false and authorizedParties only beside a jwksUrl' }];
  }
  const needsParties = audience === false || authorizedParties !== undefined;
  if (needsParties && !(Object(authorizedParties).length > 0)) {
    return [{ path: at, message: 'needs authorizedParties: the values of azp that mean your application' }];
  }
  if (jwksUrl === undefined || (issuer !== undefined && audience !== undefined)) return [];
  // Both `issuer` and `audience` are required, because an issuer that signs for many applications would
  // otherwise admit the users of all of them.
  return [{ path: at, message: 'needs issuer and audience beside a jwksUrl' }];
}

function overlaps({ methods: left }: Route, { methods: right }: Route): boolean {
  return left === undefined || right === undefined || left.some((method) => right.includes(method));
}

/** Keys of one route that contradict each other, each with what is wrong. */
function* mismatches(route: Route, { auth, services }: GatewayConfig): Iterable<readonly [string, string]> {
  const { path = '', prefix, keepPrefix, hashBy, cors } = route;
  const names = (path.match(/:\w+/g) ?? []).map((name) => name.slice(1));
  const twice = names.find((name, index) => names.indexOf(name) !== index);
  if (twice !== undefined) yield ['path', `has :${twice} twice: give one another name`];
  if (keepPrefix !== undefined && prefix === undefined)
    yield ['keepPrefix', 'has no effect without a prefix'];
  if (typeof hashBy === 'object' && 'param' in hashBy && !names.includes(hashBy.param)) {
    yield ['hashBy', `there is no :${hashBy.param} in ${path === '' ? 'the route: it has no path' : path}`];
  }
  if (typeof cors === 'object' && cors.credentials === true && cors.origins.includes('*')) {
    yield ['cors', 'cannot send cookies along for every origin: name the origins'];
  }
  if (route.auth !== undefined && route.auth !== 'none' && auth === undefined) {
    yield ['auth', 'needs to know who issues the tokens: say so in auth of the gateway'];
  }
  const balance = route.service === undefined ? undefined : services?.[route.service]?.balance;
  if (hashBy !== undefined && balance !== undefined && balance !== 'ring-hash') {
    yield ['hashBy', `has no effect: ${route.service} is balanced by ${balance}, not by ring-hash`];
  }
}
