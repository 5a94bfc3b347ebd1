import { describe, expect, it } from 'vitest';
import type { GatewayConfig, Route } from '../../../operations/topology/index.ts';
import { RouteTable } from '../core/route-table.ts';
import { gatewayDefaultsFromEnv } from './environment.ts';
import { resolveGatewayRules } from './rules.ts';

const rulesOf = (config: GatewayConfig, variables = {}) =>
  resolveGatewayRules(config, gatewayDefaultsFromEnv(variables));

/** Formats the attempts and timeouts of a route under this config and environment. */
function times(route: Partial<Route>, config: Partial<GatewayConfig> = {}, variables = {}): string {
  const routes = [{ prefix: '/a', service: 'a', ...route } as Route];
  const [rules] = rulesOf({ ...config, routes }, variables).routes;
  return `${rules?.attemptsMax} x ${rules?.attemptTimeoutMs} in ${rules?.timeoutMs}`;
}

it.each([
  [{ timeoutMs: 9_000 }, 'route'],
  [{ auth: 'required' }, 'bad-path'],
  [{ service: 'b' }, 'bad-path'],
  [{ rateLimit: { perS: 1 } }, 'bad-path'],
  [{ bodyBytesMax: 1 }, 'bad-path'],
])('an escaped slash that could select a route with %j yields a %s', (terms, kind) => {
  const route = { prefix: '/a', service: 'a' };
  const { routes } = rulesOf({
    routes: [
      { ...route, path: '/toys/:name' },
      { ...route, ...terms },
    ],
  });
  expect(new RouteTable(routes).find('GET', '/a/toys/x%2Fy').kind).toBe(kind);
});

describe('gatewayRules', () => {
  it('applies all defaults to a route without settings', () => {
    const { routes, services, upstreams } = rulesOf({ routes: [{ prefix: '/a', service: 'a' }] });
    expect(routes).toEqual([
      {
        name: '/a/*',
        template: '/a/*',
        prefix: '/a',
        service: 'a',
        auth: 'none',
        timeoutMs: 6_000,
        attemptTimeoutMs: 2_000,
        isAttemptTimeoutSoft: false,
        attemptsMax: 3,
        rateLimit: { name: 'default', perS: 1_000, burst: 2_000, by: 'user' },
        bodyBytesMax: 16_777_216,
        errors: 'envelope',
        priority: 'normal',
        rewriteLocation: true,
        rewriteCookies: true,
        roomShare: 1,
        admission: expect.any(String),
      },
    ]);
    expect(upstreams).toEqual({ a: { balance: 'round-robin', inFlightMax: 256 } });
    expect(services.get('a')).toEqual({
      label: 'a',
      loadAlertPerS: undefined,
      adaptiveLimit: false,
      inFlightMax: 256,
    });
  });

  it('lets environment variables override the settings of services', () => {
    const variables = {
      TIMEOUT_MS: '100',
      MAX_FAILURES: '2',
      TASK_LIMIT_PER_SERVICE: '1',
      LOAD_THRESHOLD_PER_S_PER_SERVICE: '7',
    };
    const services = { b: { inFlightMax: 50, attemptTimeoutMs: 5, label: 'B' } } as const;
    const routes = ['a', 'b'].map((service) => ({ prefix: `/${service}`, service }));
    const rules = rulesOf({ routes, services }, variables);
    expect([...rules.services.values()]).toEqual([
      { label: 'a', loadAlertPerS: 7, adaptiveLimit: false, inFlightMax: 1 },
      { label: 'B', loadAlertPerS: 7, adaptiveLimit: false, inFlightMax: 1 },
    ]);
    expect(times({}, {}, variables)).toBe('2 x 100 in 300');
    expect(times({ timeoutMs: 50 }, {}, variables)).toBe('2 x 50 in 50');
    expect(() => gatewayDefaultsFromEnv({ TIMEOUT_MS: '2s', MAX_FAILURES: '4' })).toThrow(
      'TIMEOUT_MS must be a whole number from 1 to 1200000, not "2s". ' +
        'MAX_FAILURES must be a whole number from 1 to 3, not "4".',
    );
  });

  it.each([
    [{ timeoutMs: 60_000 }, {}, '3 x 60000 in 60000'],
    [{ attemptTimeoutMs: 500 }, {}, '3 x 500 in 1500'],
    [{ timeoutMs: 900, attemptTimeoutMs: 500, attemptsMax: 1 }, {}, '1 x 500 in 900'],
    [{}, { defaults: { timeoutMs: 800 } }, '3 x 800 in 800'],
    [{ attemptTimeoutMs: 500 }, { defaults: { timeoutMs: 800 } }, '3 x 500 in 1500'],
    [{}, { services: { a: { attemptTimeoutMs: 300, attemptsMax: 2 } } }, '2 x 300 in 900'],
    [{ timeoutMs: 200 }, { services: { a: { attemptTimeoutMs: 300 } } }, '3 x 200 in 200'],
  ] as const)('resolves the route %j under the config %j to %s', (route, config, expected) => {
    expect(times(route, config)).toBe(expected);
  });

  it('shares the default rate limit among routes that set none of their own', () => {
    const routes: Route[] = [
      { prefix: '/a', service: 'a' },
      { path: '/b/:id', methods: ['POST'], service: 'a', rateLimit: { perS: 0.5 } },
      { prefix: '/c', service: 'a', rateLimit: false },
    ];
    const limited = (config: GatewayConfig) => rulesOf(config).routes.map(({ rateLimit }) => rateLimit);
    const own = { name: 'POST /b/:id', perS: 0.5, burst: 1, by: 'user' };
    expect(limited({ routes })).toEqual([
      { name: 'default', perS: 1_000, burst: 2_000, by: 'user' },
      own,
      undefined,
    ]);
    expect(limited({ routes, defaults: { rateLimit: false } })).toEqual([undefined, own, undefined]);
  });

  it('balances a service by ring hash when one of its routes has hashBy', () => {
    const routes: Route[] = [{ path: '/:id', service: 'a', hashBy: { param: 'id' } }];
    expect(rulesOf({ routes }).upstreams.a?.balance).toBe('ring-hash');
  });

  it('derives the token issuer and key location from auth.service or auth.jwksUrl', () => {
    const keysAt = { service: 'authen' };
    expect(rulesOf({ routes: [], auth: { service: 'authen' } }).auth).toEqual({
      keysAt,
      issuer: 'authen',
      audience: 'gateway',
    });
    const auth = { jwksUrl: 'https://x.example/keys', issuer: 'x', audience: 'y' };
    const { jwksUrl: url, ...names } = auth;
    expect(rulesOf({ routes: [], auth }).auth).toEqual({ keysAt: { url }, ...names });
  });

  it('reserves capacity for critical routes only at services that have one', () => {
    const routes: Route[] = [
      { path: '/pay', service: 'a', priority: 'critical' },
      { path: '/look', service: 'a' },
      { path: '/advertise', service: 'a', priority: 'sheddable' },
      { path: '/other', service: 'b' },
      { path: '/report', service: 'b', priority: 'sheddable' },
    ];
    expect(rulesOf({ routes }).routes.map(({ roomShare }) => roomShare)).toEqual([1, 0.9, 0.7, 1, 0.7]);
  });
});
