import { expect, it } from 'vitest';
import { checkTopology, pathText, resolveTopology } from './index.ts';

const main = new URL('file:///main.ts');

it('puts directly listed services into one system, with free ports and a route each', () => {
  const { systems, processes, gateway } = resolveTopology({
    systems: [{ name: 'app', services: { old: { main, port: 1 } } }],
    services: {
      old: { port: 2 },
      orders: { module: './orders.ts', instances: 2 },
      web: { command: 'x', port: 3 },
    },
  });
  expect(systems.map(({ name, services }) => [name, ...services])).toEqual([
    ['app', 'old'],
    ['my-app', 'orders', 'web'],
  ]);
  const services = processes.filter(({ role }) => role === 'service');
  expect(services.map(({ instance, port }) => `${instance}:${port}`)).toEqual([
    'old-1:2',
    'orders-1:0',
    'orders-2:0',
    'web-1:3',
  ]);
  expect(gateway.routes).toEqual([
    { prefix: '/orders', service: 'orders', keepLateAttempts: true },
    { prefix: '/web', service: 'web' },
  ]);
});

const orders = { module: './orders.ts' };

it('keeps late attempts on a listed route to a module, unless the route says otherwise', () => {
  const routes = [
    { prefix: '/a', service: 'orders' },
    { prefix: '/b', service: 'orders', keepLateAttempts: false },
  ];
  const { gateway } = resolveTopology({ services: { orders }, routes });

  expect(gateway.routes.map(({ keepLateAttempts }) => keepLateAttempts)).toEqual([true, false]);
});

it.each([
  [{ services: { a: { module: 'a', command: 'b' } } }, /^services.a: has both a module and a command/],
  [{ services: { a: { module: 'a', health: '/' } } }, /^services.a.health: is not known here/],
  [{ services: { a: { command: 'a', health: 'up' } } }, /^services.a.health: must be a path/],
  [{ services: { a: { command: '' } } }, /^services.a.command: must be a text of one line/],
  [{ services: { a: { modul: 'a' } } }, /^services.a.modul: is not known here. Did you mean module/],
  [{ services: { a: './a.ts' } }, /^services.a: must be an object/],
  [{ services: { gateway: orders } }, /^services.gateway: "gateway" is taken by the platform/],
  [{ services: { a: { ...orders, port: 8000 } } }, /a-1 and gateway would both listen on port 8000/],
  [{ services: { a: { ...orders, instances: 2, ports: [1] } } }, /^services.a.ports: a has 2 instances/],
  [
    { services: { orders }, routes: [{ prefix: '/', service: 'order' }] },
    /^routes\[0\].service: .*orders\?/,
  ],
  [{ systems: [], routes: [] }, /^routes: is for services with a module or a command/],
])('refuses %j', (config, expected) => {
  const { problems } = checkTopology(config);
  expect(problems.map(({ path, message }) => `${pathText(path)}: ${message}`)).toEqual([
    expect.stringMatching(expected),
  ]);
});

it('takes pages beside the services, and checks their policy', () => {
  const services = { shop: { module: './shop.ts' } };
  const withPolicy = (contentSecurityPolicy) =>
    resolveTopology({ services, pages: [{ prefix: '/', files: './dist', contentSecurityPolicy }] });

  expect(withPolicy({ 'img-src': ["'self'", 'https://*.example', 'blob:'] }).gateway.pages).toHaveLength(1);
  expect(() => withPolicy({ scriptSrc: [] })).toThrow('a directive such as');
  for (const source of ['self', 'a; script-src *', 'a\r\nb']) {
    expect(() => withPolicy({ 'img-src': [source] })).toThrow('one source');
  }
});

it('accepts tokens without an audience only with a list of parties', () => {
  const auth = { jwksUrl: 'https://login.example/keys', issuer: 'login', audience: false };
  const services = { shop: { module: './shop.ts' } };
  for (const authorizedParties of [undefined, []]) {
    const gateway = { auth: { ...auth, authorizedParties } };
    expect(() => resolveTopology({ services, gateway })).toThrow('needs authorizedParties');
  }
});
