import { expect, it } from 'vitest';
import { corsFields, preflightFields } from './cors.ts';

const shop = {
  origins: ['https://shop.example'],
  headers: ['x-a', 'x-b'],
  credentials: true,
  exposedHeaders: ['x-c'],
};

it("grants CORS access only to the route's origins", () => {
  expect(corsFields(shop, 'https://shop.example')).toEqual([
    ['vary', 'origin'],
    ['access-control-allow-origin', 'https://shop.example'],
    ['access-control-allow-credentials', 'true'],
    ['access-control-expose-headers', 'x-c'],
  ]);
  expect(corsFields(shop, 'https://evil.example')).toEqual([['vary', 'origin']]);
  expect(corsFields(shop, undefined)).toEqual([['vary', 'origin']]);
  expect(corsFields({ origins: ['*'] }, 'null')).toEqual([['access-control-allow-origin', '*']]);
  expect(corsFields({ origins: ['*'] }, undefined)).toEqual([]);
});

it('returns the allowed methods and headers for a CORS preflight', () => {
  expect(preflightFields(shop, 'https://shop.example', ['GET', 'PUT'])).toEqual([
    ['vary', 'origin'],
    ['access-control-allow-origin', 'https://shop.example'],
    ['access-control-allow-credentials', 'true'],
    ['access-control-allow-methods', 'GET, PUT'],
    ['access-control-allow-headers', 'content-type, x-a, x-b'],
    ['access-control-max-age', '600'],
  ]);
  expect(preflightFields(shop, 'https://evil.example', ['GET'])).toEqual([['vary', 'origin']]);
});

it('lets a page send JSON and a token when only origins are given', () => {
  const fields = preflightFields({ origins: ['*'] }, 'https://shop.example', ['POST']);
  const allowed = new Map(fields).get('access-control-allow-headers')?.split(', ');
  expect(allowed).toEqual(expect.arrayContaining(['content-type', 'authorization', 'idempotency-key']));
});
