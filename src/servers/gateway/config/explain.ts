import { didYouMean } from '../../../operations/topology/index.ts';
import { RouteTable } from '../core/route-table.ts';
import { isGatewayOwnPath } from './own-paths.ts';
import type { GatewayRules, ResolvedRouteConfig, StaticPageRules } from './rules.ts';

/** Explains the routing of a request, by querying the real route table for each route. */
export interface RouteExplanation {
  /** The matching route, or undefined if there is none. */
  readonly route: ResolvedRouteConfig | undefined;
  /** Human-readable lines: the target, the reason, the skipped routes and the settings that apply. */
  readonly lines: readonly string[];
}

/** `url` is a URL or a path as a user typed it. It is not normalised first. */
export function explainRoute(rules: GatewayRules, method: string, url: string): RouteExplanation {
  const target = targetOf(url);
  const path = target.split('?', 1)[0] ?? '';
  if (isGatewayOwnPath(path)) {
    return { route: undefined, lines: [`${method} ${target} is handled by the gateway itself.`] };
  }

  const all = [...rules.routes, ...rules.pages];
  const found = new RouteTable(all).find(method, target);

  const passedOver = all.flatMap((route) => {
    if (found.kind === 'route' && found.route === route) return [];
    const alone = new RouteTable([route]).find(method, target);
    if (alone.kind === 'route') return [`  ${route.name}, to ${goalOf(route)}: it is less exact`];
    if (alone.kind !== 'no-method') return [];
    return [`  ${route.name}, to ${goalOf(route)}: it does not take ${method}`];
  });
  const others = passedOver.length === 0 ? [] : ['Passed over:', ...passedOver];

  switch (found.kind) {
    case 'bad-path':
      return { route: undefined, lines: [`${method} ${target} is refused with 400: ${found.message}`] };
    case 'no-method': {
      const taken = found.allowed.join(', ');
      const line = `${method} ${target} is refused with 405: only ${taken} can be sent there.`;
      return { route: undefined, lines: [line, ...others] };
    }
    case 'no-route':
      return { route: undefined, lines: [`No route leads to ${path}.${guess(rules, path)}`] };
    case 'route': {
      const { route, params } = found;
      if ('files' in route) {
        const line = `${method} ${target} is served with ${goalOf(route)}`;
        return { route: undefined, lines: [line, `  by the page ${route.name}`, ...others] };
      }
      const values = Object.entries(params ?? {}).map(([name, value]) => `, ${name} is ${value}`);
      const lines = [
        `${method} ${target} goes to ${route.service} as ${route.transaction ?? found.path}`,
        `  by the route ${route.name}${values.join('')}`,
        ...termsOf(route, rules).map((term) => `  ${term}`),
        ...others,
      ];
      return { route, lines };
    }
  }
}

const goalOf = (route: ResolvedRouteConfig | StaticPageRules): string =>
  'files' in route ? `the files in ${route.files}` : route.service;

function targetOf(url: string): string {
  const target = url.replace(/^[a-z][a-z+.-]*:\/\/[^/?#]*/i, '').replace(/#.*$/s, '');
  return target.startsWith('/') ? target : `/${target}`;
}

function guess({ routes, pages }: GatewayRules, path: string): string {
  const places = [
    ...new Set([...routes, ...pages].map(({ prefix, path: template }) => prefix ?? template ?? '')),
  ];
  if (places.length === 0) return ' There are no routes.';
  const depths = places.map((place) => path.split('/', place.split('/').length).join('/'));
  const meant = places.find((place, index) => didYouMean(depths[index] ?? '', [place]) !== '');
  if (meant !== undefined) return ` Did you mean ${meant}?`;
  return ` There are: ${places.slice(0, 20).join(', ')}${places.length > 20 ? ', ...' : ''}.`;
}

/** Returns one line for each setting that applies to the request. Unset settings are omitted. */
function termsOf(route: ResolvedRouteConfig, { services, upstreams }: GatewayRules): string[] {
  const { timeoutMs, attemptTimeoutMs, attemptsMax, rateLimit, hashBy, cors } = route;
  const attempts = attemptsMax === 1 ? 'one attempt' : `at most ${attemptsMax} attempts`;
  const terms = [`${timeoutMs} ms in all, ${attempts} of ${attemptTimeoutMs} ms`];
  if (route.isAttemptTimeoutSoft) terms.push('an attempt that takes longer keeps running and may win');
  if (route.auth !== 'none') terms.push(`a token is ${route.auth}`);
  if (rateLimit !== undefined) {
    const { perS, burst, by, name } = rateLimit;
    const who = typeof by === 'object' ? `value of ${by.header}` : by;
    const shared = name === 'default' ? ', all routes with the usual limit together' : '';
    terms.push(`at most ${perS} requests/s and ${burst} at once for each ${who}${shared}`);
  }
  terms.push(`a body of at most ${route.bodyBytesMax} bytes`);
  const balance = upstreams[route.service]?.balance ?? 'p2c';
  const key =
    hashBy === undefined ? '' : ` by ${typeof hashBy === 'object' ? Object.values(hashBy)[0] : hashBy}`;
  const room = services.get(route.service)?.inFlightMax;
  terms.push(`an instance is chosen by ${balance}${key}, each has at most ${room} requests in flight`);
  if (route.priority !== 'normal') terms.push(`its priority is ${route.priority}`);
  if (cors !== undefined) terms.push(`pages of ${cors.origins.join(', ')} may use it`);
  return terms;
}
