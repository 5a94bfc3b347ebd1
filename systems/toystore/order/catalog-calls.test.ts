import { expect, it } from 'vitest';
import { steadyHost } from '../../../src/application/service/testing/index.ts';
import { catalogClient } from './catalog-calls.ts';

// Any definite result would end the order, although the catalog may have taken its stock or still hold it.
it.each([
  ['times out', () => Promise.reject(new Error('Request timed out'))],
  ['gets a 503', async () => ({ status: 503, headers: {} })],
])('a call to the catalog that %s has an unknown outcome', async (_, request) => {
  const client = catalogClient({ calls: { request }, host: steadyHost(), env: {}, log: { warn() {} } });

  const take = await new Promise((done) => client.take({ request: 1, name: 'Fox', quantity: 2 }, done));
  const release = await new Promise((done) => client.release(1, done));

  expect({ take, release }).toEqual({ take: { kind: 'unanswered' }, release: { kind: 'unanswered' } });
});
