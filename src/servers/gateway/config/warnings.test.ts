import { expect, it } from 'vitest';
import { gatewayConfigWarnings } from './warnings.ts';

const route = { prefix: '/shop', service: 'shop' };

it.each([
  [{ service: 'My Shop' }, 'My Shop'],
  [{ cors: { origins: ['https://*.shop.example'] } }, '*.shop'],
  [{ cors: { origins: ['wss://shop.example'] } }, 'wss:'],
  [{ hashBy: { header: 'x tenant' } }, 'x tenant'],
  [{ rateLimit: { perS: 1, by: { header: 'x-key:' } } }, 'x-key:'],
])('names the value in %j that can never match', (terms, value) => {
  expect(gatewayConfigWarnings({ routes: [{ ...route, ...terms }] })).toEqual([
    expect.stringContaining(value),
  ]);
});

it.each(['/status', '/health', '/ready'])("names a route that the gateway's own %s hides", (path) => {
  expect(gatewayConfigWarnings({ routes: [{ path, service: 'shop' }] })).toEqual([
    expect.stringContaining(`${path} itself, so that request never reaches shop`),
  ]);
  expect(gatewayConfigWarnings({ routes: [{ ...route, path }] })).toEqual([]);
});

it('names an unused policy, and accepts any name for a fixed address', () => {
  const routes = [{ ...route, service: 'Old_Shop', cors: { origins: ['*', 'http://localhost:3000'] } }];
  const services = { Old_Shop: { url: 'https://shop.example' }, shpo: { eject: false } };
  expect(gatewayConfigWarnings({ routes, services })).toEqual([expect.stringContaining('shpo')]);
});
