import { expect, it } from 'vitest';
import { gatewayDefaultsFromEnv } from './environment.ts';
import { explainRoute } from './explain.ts';
import { resolveGatewayRules } from './rules.ts';

const rules = resolveGatewayRules(
  {
    routes: [
      { prefix: '/authen', service: 'authen', rateLimit: false },
      { prefix: '/chat', service: 'chat' },
      {
        prefix: '/chat',
        path: '/chat/:identifier',
        service: 'chat',
        hashBy: { param: 'identifier' },
        methods: ['GET'],
      },
    ],
  },
  gatewayDefaultsFromEnv({}),
);
const explain = (url: string, method = 'GET') => explainRoute(rules, method, url).lines.join('\n');

it('explains which route matches a request, its settings, and the skipped routes', () => {
  expect(explain('http://localhost:8000/chat/chat/af09?after=3#x')).toBe(
    [
      'GET /chat/chat/af09?after=3 goes to chat as /chat/af09?after=3',
      '  by the route GET /chat/chat/:identifier, identifier is af09',
      '  6000 ms in all, at most 3 attempts of 2000 ms',
      '  at most 1000 requests/s and 2000 at once for each user, all routes with the usual limit together',
      '  a body of at most 16777216 bytes',
      '  an instance is chosen by ring-hash by identifier, each has at most 256 requests in flight',
      'Passed over:',
      '  /chat/*, to chat: it is less exact',
    ].join('\n'),
  );
  expect(explain('/chat/chat/af09', 'POST')).toContain(
    'GET /chat/chat/:identifier, to chat: it does not take POST',
  );
  expect(explainRoute(rules, 'GET', 'authen/x').route?.service).toBe('authen');
});

it('explains why a request matches no route', () => {
  expect(explain('/auten/x')).toBe('No route leads to /auten/x. Did you mean /authen?');
  expect(explain('/zebra')).toBe('No route leads to /zebra. There are: /authen, /chat.');
  expect(explain('/authen//x')).toBe(
    'GET /authen//x is refused with 400: The path has two slashes in a row.',
  );
  expect(explain('/status')).toBe('GET /status is handled by the gateway itself.');
  const only = resolveGatewayRules(
    { routes: [{ path: '/x', service: 'a', methods: ['PUT'] }] },
    gatewayDefaultsFromEnv({}),
  );
  expect(explainRoute(only, 'GET', '/x').lines).toEqual([
    'GET /x is refused with 405: only PUT can be sent there.',
    'Passed over:',
    '  PUT /x, to a: it does not take GET',
  ]);
});

it('explains requests for static pages as well as for routes', () => {
  const some = resolveGatewayRules(
    { routes: [{ prefix: '/shop/api', service: 'a' }], pages: [{ prefix: '/shop', files: '/srv/shop' }] },
    gatewayDefaultsFromEnv({}),
  );
  const lines = (url: string, method = 'GET') => explainRoute(some, method, url).lines.join('\n');
  expect(lines('/shop/7')).toBe(
    'GET /shop/7 is served with the files in /srv/shop\n  by the page GET /shop/*',
  );
  expect(lines('/shop/api/x')).toContain(
    'Passed over:\n  GET /shop/*, to the files in /srv/shop: it is less exact',
  );
  expect(lines('/shop/7', 'POST')).toContain('POST /shop/7 is refused with 405: only GET, HEAD');
  expect(lines('/shp')).toBe('No route leads to /shp. Did you mean /shop?');
});
