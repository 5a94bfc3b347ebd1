import { expect, it } from 'vitest';
import { z } from 'zod';
import { defineApi } from '../../application/api/index.ts';
import { resolveTopology } from './index.ts';

const api = defineApi('orders', {
  place: { http: 'POST /orders', auth: 'required', input: z.string(), idempotencyKey: (id) => id },
  list: { http: 'GET /orders' },
  purge: {},
});
const gateway = { auth: { service: 'orders' } };
const services = { orders: { module: './orders.ts', api } };
const health = { prefix: '/_services/orders', path: '/health', service: 'orders', keepLateAttempts: true };
const list = {
  path: '/orders',
  methods: ['GET'],
  service: 'orders',
  idempotent: true,
  keepLateAttempts: true,
};
const place = {
  ...list,
  methods: ['POST'],
  auth: 'required',
  idempotent: 'keyed',
  requestHeaders: ['authorization'],
};

it("adds routes for a contract's public operations and the service's health", () => {
  expect(resolveTopology({ services, gateway }).gateway.routes).toEqual([health, place, list]);
  const main = new URL('file:///main.ts');
  const systems = [{ name: 'shop', services: { orders: { main, port: 0, api } } }];
  expect(resolveTopology({ systems, gateway }).gateway.routes).toEqual([place, list]);
});

it('marks the route of an operation that is declared keyed', () => {
  const keyed = defineApi('orders', { place: { http: 'POST /orders', idempotent: 'keyed' } });
  const { gateway } = resolveTopology({ services: { orders: { module: './orders.ts', api: keyed } } });
  expect(gateway.routes.at(-1)).toMatchObject({ path: '/orders', idempotent: 'keyed' });
});

it("refuses an operation that the gateway's own /status would hide", () => {
  const resolveWith = (options) => {
    const api = defineApi('shop', { opening: { http: 'GET /status' } }, options);
    return () => resolveTopology({ services: { shop: { module: './shop.ts', api } } });
  };
  expect(resolveWith({})).toThrow(/services\.shop\.api.*\/status itself, so no client could reach opening/);
  expect(resolveWith({ prefix: '/shop' })).not.toThrow();
});

it('merges an explicit route with its operation, and keeps the health route', () => {
  const routes = [{ path: '/orders', methods: ['POST'], service: 'orders', rateLimit: { perS: 5 } }];
  const merged = { ...place, rateLimit: { perS: 5 } };
  expect(resolveTopology({ services, gateway, routes }).gateway.routes).toEqual([merged, health, list]);
});

it('counts the operations below a prefix against the rate limit of its route', () => {
  const prefixed = defineApi('orders', { list: { http: 'GET /orders' } }, { prefix: '/shop' });
  const routes = [{ prefix: '/shop', service: 'orders', rateLimit: { perS: 5 } }];
  const { gateway } = resolveTopology({
    services: { orders: { module: './orders.ts', api: prefixed } },
    routes,
  });
  expect(gateway.routes.at(-1)).toMatchObject({ path: '/orders', rateLimit: { perS: 5, name: '/shop/*' } });
});

it('reports an invalid contract at the api key of its service', () => {
  expect(() => resolveTopology({ services })).toThrow(/^services.orders.api: .*who issues the tokens/);
  expect(() => resolveTopology({ services: { shop: services.orders } })).toThrow(/shop.api: .*of orders/);
  const wrong = { orders: { module: './orders.ts', api: {} as never } };
  expect(() => resolveTopology({ services: wrong })).toThrow('defineApi');
});

it('derives route settings from a contract that has its own credentials', () => {
  const place = { http: 'POST /a', auth: 'required', idempotencyKey: 'header', timeoutMs: 9_000 } as const;
  const put = { http: 'PUT /b', upload: { bytesMax: 5 } } as const;
  const api = defineApi('orders', { place, put }, { credentials: { cookie: 'session' } });
  const { routes } = resolveTopology({ services: { orders: { module: './orders.ts', api } } }).gateway;
  expect(routes.slice(1)).toMatchObject([
    { auth: 'none', idempotent: 'with-key', timeoutMs: 9_000 },
    { bodyBytesMax: 5 },
  ]);
});

it("routes operations under the contract's prefix, merged with explicit routes", () => {
  const api = defineApi('orders', { list: { http: 'GET /orders' } }, { prefix: '/shop' });
  const routes = [{ prefix: '/shop', path: '/orders', methods: ['GET'], service: 'orders', timeoutMs: 9 }];
  const { gateway } = resolveTopology({ services: { orders: { module: './orders.ts', api } }, routes });
  expect(gateway.routes).toEqual([{ ...list, prefix: '/shop', timeoutMs: 9 }, health]);
});
