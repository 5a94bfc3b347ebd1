import { expect, it } from 'vitest';
import { corsPreflightHeaders, corsResponseHeaders } from './cors.ts';

const shop = {
  origins: ['https://shop.example'],
  headers: ['x-a', 'x-b'],
  credentials: true,
  exposedHeaders: ['x-c'],
};

it("grants CORS access only to the route's origins", () => {
  expect(corsResponseHeaders(shop, 'https://shop.example')).toEqual([
    ['vary', 'origin'],
    ['access-control-allow-origin', 'https://shop.example'],
    ['access-control-allow-credentials', 'true'],
    ['access-control-expose-headers', 'x-c'],
  ]);
  expect(corsResponseHeaders(shop, 'https://evil.example')).toEqual([['vary', 'origin']]);
  expect(corsResponseHeaders(shop, undefined)).toEqual([['vary', 'origin']]);
  expect(corsResponseHeaders({ origins: ['*'] }, 'null')).toEqual([['access-control-allow-origin', '*']]);
  expect(corsResponseHeaders({ origins: ['*'] }, undefined)).toEqual([]);
});

it('returns the allowed methods and headers for a CORS preflight', () => {
  expect(corsPreflightHeaders(shop, 'https://shop.example', ['GET', 'PUT'])).toEqual([
    ['vary', 'origin'],
    ['access-control-allow-origin', 'https://shop.example'],
    ['access-control-allow-credentials', 'true'],
    ['access-control-allow-methods', 'GET, PUT'],
    ['access-control-allow-headers', 'content-type, x-a, x-b'],
    ['access-control-max-age', '600'],
  ]);
  expect(corsPreflightHeaders(shop, 'https://evil.example', ['GET'])).toEqual([['vary', 'origin']]);
});

it('lets a page send JSON and a token when only origins are given', () => {
  const fields = corsPreflightHeaders({ origins: ['*'] }, 'https://shop.example', ['POST']);
  const allowed = new Map(fields).get('access-control-allow-headers')?.split(', ');
  expect(allowed).toEqual(expect.arrayContaining(['content-type', 'authorization', 'idempotency-key']));
});
