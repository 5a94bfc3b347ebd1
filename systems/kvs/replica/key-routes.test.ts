import Fastify from 'fastify';
import { expect, it, onTestFinished } from 'vitest';
import { addKvsBodyParser } from './body.ts';
import { addKeyValueRoutes } from './key-routes.ts';
import { KvsResponseSender } from './responses.ts';

/** Sends one request to a replica whose store completes it with the result of `resultOf`. */
async function ask(method, resultOf, headers = {}) {
  const complete = (request, done) => done({ token: 'next', ...resultOf(request) });
  const store = { members: 3, get: complete, put: complete, delete: complete };
  const app = Fastify();
  onTestFinished(() => app.close());
  addKvsBodyParser(app);
  addKeyValueRoutes(app, store, new KvsResponseSender({ isReplicated: true }));

  const response = await app.inject({ method, url: '/kvs/a', headers, payload: { value: 1 } });
  return { status: response.statusCode, ...response.json() };
}

it.each([
  ['PUT', 'replaced'],
  ['DELETE', 'deleted'],
])('a %s is confirmed only if it is on as many disks as it asks for', async (method, kind) => {
  const onOneDisk = ({ copies = 1 }) => ({ kind, isReplicated: copies === 1 });

  expect([
    await ask(method, onOneDisk),
    await ask(method, onOneDisk, { copies: '2' }),
    await ask(method, () => ({ kind: 'unsettled' })),
  ]).toMatchObject([
    { status: 200, 'causal-metadata': 'next' },
    { status: 202, 'causal-metadata': 'next', replication: 'unconfirmed' },
    { status: 504 },
  ]);
});

it.each(['found', 'absent'])('a read whose key is %s returns causal metadata', async (kind) => {
  expect(await ask('GET', () => ({ kind, value: '1' }))).toMatchObject({ 'causal-metadata': 'next' });
});
