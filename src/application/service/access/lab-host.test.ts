import { expect, it } from 'vitest';
import { isForeignHost } from './lab-host.ts';

it.each([
  undefined,
  'LOCALHOST:8000',
  '127.0.0.1:8000',
  '[::1]:8000',
  '10.10.0.2:8090',
  'kvs-1:8090',
  'shop.localhost',
  'host.docker.internal',
])('takes the host %s for a local one', (host) => expect(isForeignHost(host)).toBe(false));

it.each(['site.example:8000', 'localhost.site.example', '127.0.0.1.site.example', 'example.', 'a b'])(
  'takes the host %s for a foreign one',
  (host) => expect(isForeignHost(host)).toBe(true),
);
