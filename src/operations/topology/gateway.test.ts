import { describe, expect, it } from 'vitest';
import { limits as callLimits } from '../../network/calls/index.ts';
import {
  checkTopology,
  defineConfig,
  defineSystem,
  gatewayProblems,
  type Route,
  resolveTopology,
} from './index.ts';
import { limits } from './limits.ts';

const main = new URL('file:///app/main.ts');

const barber = defineSystem({
  name: 'barber',
  services: { authen: { main, port: 8200 }, chat: { main, port: 8210 } },
  routes: [
    { prefix: '/authen', service: 'authen' },
    { prefix: '/chat', service: 'chat', errors: 'envelope' },
    { prefix: '/chat', path: '/chat/:identifier', service: 'chat', hashBy: { param: 'identifier' } },
  ],
  gateway: {
    defaults: { errors: 'detail' },
    services: { authen: { label: 'authenService', inFlightMax: 10 } },
    auth: { service: 'authen' },
  },
});

describe('the gateway config of a topology', () => {
  it("applies a system's defaults to its own routes, and the config's to all", () => {
    const other = defineSystem({
      name: 'other',
      services: { c: { main, port: 1 } },
      routes: [{ path: '/c', service: 'c' }],
    });
    const config = defineConfig({
      systems: [barber, other],
      gateway: {
        defaults: { timeoutMs: 500 },
        services: { authen: { inFlightMax: 2 } },
        trustedPeers: ['::1'],
      },
    });
    expect(resolveTopology(config).gateway).toEqual({
      routes: [
        { prefix: '/authen', service: 'authen', errors: 'detail' },
        { prefix: '/chat', service: 'chat', errors: 'envelope' },
        {
          prefix: '/chat',
          path: '/chat/:identifier',
          service: 'chat',
          hashBy: { param: 'identifier' },
          errors: 'detail',
        },
        { path: '/c', service: 'c' },
      ],
      defaults: { timeoutMs: 500 },
      services: { authen: { label: 'authenService', inFlightMax: 2 } },
      auth: { service: 'authen' },
      trustedPeers: ['::1'],
    });
  });

  it('includes the static pages of the systems', () => {
    const page = { prefix: '/barber', files: '/srv/barber' };
    const shop = defineSystem({ ...barber, pages: [page] });
    expect(resolveTopology(defineConfig({ systems: [shop] })).gateway.pages).toEqual([page]);
  });

  it('has the same limits as the calls layer', () => {
    expect([limits.timeoutMsMax, limits.attemptsMax]).toEqual([
      callLimits.callTimeoutMsMax,
      callLimits.attemptsMax,
    ]);
    expect(limits.inFlightMax).toBe(callLimits.connectionsPerInstanceMax);
    expect(limits.queueLengthMax).toBe(callLimits.queueLengthAskedMax);
  });
});

/** Returns the problems of these routes of one system, each as `path: message`. */
function problemsOf(routes: readonly unknown[], gateway?: object): string[] {
  const services = { a: { main, port: 1 }, b: { main, port: 2 } };
  const resolution = checkTopology({ systems: [{ name: 's', services, routes, gateway }] });
  if (resolution.ok) return [];
  return resolution.problems.map(({ path, message }) => `${path.slice(2).join('.')}: ${message}`);
}

describe('gateway config validation', () => {
  const a: Route = { prefix: '/a', service: 'a' };
  it.each([
    [{ service: 'a' }, 'routes.1: needs a prefix such as "/echo-a", or a path such as "/users/:id"'],
    [{ ...a, service: 'b' }, 'prefix: /a already leads to a: give one of them other methods'],
    [{ path: '/x/../y', service: 'a' }, 'path: must be a path such as "/users/:id/orders", not "/x/../y"'],
    [{ path: '/:id/:id', service: 'a' }, 'path: has :id twice: give one another name'],
    [{ path: '/x', keepPrefix: true, service: 'a' }, 'keepPrefix: has no effect without a prefix'],
    [{ path: '/x/:id', service: 'a', hashBy: { param: 'di' } }, 'hashBy: there is no :di in /x/:id'],
    [
      { prefix: '/b', service: 'a', hashBy: 'adress' },
      'hashBy: must be one of "address", "user", {"param": ...}, {"header": ...}, not "adress"',
    ],
    [
      { prefix: '/b', service: 'b', hashBy: 'user' },
      'hashBy: has no effect: b is balanced by p2c, not by ring-hash',
    ],
    [{ prefix: '/b', service: 'a', auth: 'required' }, 'auth: needs to know who issues the tokens'],
    [{ prefix: '/b', service: 'a', atuh: 'none' }, 'atuh: is not known here. Did you mean auth?'],
    [{ prefix: '/b', service: 'a', methods: ['get'] }, 'methods.0: must be a method in capitals'],
    [{ prefix: '/b', service: 'a', methods: [] }, 'methods: is empty: leave it out for all methods'],
    [
      { prefix: '/b', service: 'a', timeoutMs: 0 },
      'timeoutMs: must be milliseconds, more than 0 and at most 3600000, not 0',
    ],
    [
      { prefix: '/b', service: 'a', rateLimit: { burst: 5 } },
      'rateLimit.perS: is missing: it must be requests a second',
    ],
    [
      { prefix: '/b', service: 'a', cors: { origins: ['*'], credentials: true } },
      'cors: cannot send cookies along for every origin: name the origins',
    ],
    [
      { prefix: '/b', service: 'a', cors: { origins: ['x.example'] } },
      'cors.origins.0: must be an origin such as',
    ],
  ])('rejects the route %j', (route, expected) => {
    const problems = problemsOf([a, route], { services: { b: { balance: 'p2c' } } });
    expect(problems).toEqual([expect.stringContaining(expected)]);
  });

  it.each([
    [{}, 'needs a service that issues the tokens, or a jwksUrl: one of them'],
    [{ service: 'a', jwksUrl: 'https://x.example/keys' }, 'one of them'],
    [{ jwksUrl: 'https://x.example/keys', issuer: 'x' }, 'needs issuer and audience beside a jwksUrl'],
  ])('rejects the token source %j', (auth, expected) => {
    expect(problemsOf([a], { auth })).toEqual([expect.stringContaining(expected)]);
    expect(gatewayProblems({ routes: [], auth })).toEqual([
      { path: ['auth'], message: expect.stringContaining(expected) },
    ]);
  });

  it('rejects two systems with different token issuers, unless the config picks one', () => {
    const second = defineSystem({
      ...barber,
      name: 'second',
      services: { b: { main, port: 1 } },
      routes: [],
      drill: undefined,
      gateway: { auth: { service: 'b' } },
    });
    const resolution = checkTopology({ systems: [barber, second] });
    expect(!resolution.ok && resolution.problems).toEqual([
      {
        path: ['systems', 1, 'gateway', 'auth'],
        message: expect.stringContaining('two systems say whose tokens'),
      },
    ]);
    expect(checkTopology({ systems: [barber, second], gateway: { auth: { service: 'b' } } }).ok).toBe(true);
  });

  it('rejects settings for unknown services', () => {
    expect(problemsOf([a], { services: { c: {} }, auth: { service: 'd' } })).toEqual([
      'gateway.services.c: there is no service c. Did you mean a?',
      'gateway.auth.service: there is no service d. Did you mean a?',
    ]);
  });

  it('rejects a page whose prefix is already in use', () => {
    const services = { a: { main, port: 1 } };
    const page = { prefix: '/a', files: '/srv/a' };
    const wrong = (pages: readonly unknown[], routes: readonly Route[] = []) => {
      const resolution = checkTopology({ systems: [{ name: 's', services, routes, pages }] });
      return resolution.ok ? [] : resolution.problems.map(({ message }) => message);
    };
    expect(wrong([page], [a])).toEqual(['/a already leads to a']);
    expect(wrong([page, page])).toEqual(['/a already leads to another page']);
    expect(wrong([page], [{ ...a, methods: ['POST'] }])).toEqual([]);
    expect(wrong([{ prefix: '/a/', files: '' }])).toHaveLength(2);
    expect(gatewayProblems({ routes: [a], pages: [page] })).toEqual([
      { path: ['pages', 0, 'prefix'], message: '/a already leads to a' },
    ]);
  });

  it('allows routes to share a path only if their methods differ', () => {
    const routes = [
      { ...a, methods: ['GET'] },
      { ...a, service: 'b', methods: ['POST', 'PUT'] },
    ];
    expect(problemsOf(routes)).toEqual([]);
    expect(problemsOf([...routes, { ...a, methods: ['PUT'] }])).toHaveLength(1);
    expect(
      problemsOf([
        { path: '/x/:y', service: 'a' },
        { path: '/x/:z', service: 'b' },
      ]),
    ).toHaveLength(1);
  });
});
