import { fastify } from 'fastify';
import { freePort, type ServiceResponse, until } from 'holdfast/service/testing';
import { keyHeader } from 'holdfast/std';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { addKeyValueRoutes } from './replica/key-routes.ts';
import { addStatelessRoutes } from './replica/plain-routes.ts';
import { addMembershipRoutes } from './replica/view-routes.ts';
import { KvsTestCluster } from './testing/cluster.ts';
import {
  contractViolationsOf,
  openApiDocumentedResponses,
  openApiDocumentedRoutes,
} from './testing/contract.ts';
import { KvsInstanceProcess } from './testing/instance.ts';

/** Checks the OpenAPI document against live replicas. */

const key = 'a-key-that-only-this-test-uses';

let cluster: KvsTestCluster;
let at: KvsInstanceProcess;
const seen = new Set<string>();

beforeAll(async () => {
  cluster = await KvsTestCluster.start(3, { CLUSTER_KEY: key });
  at = cluster.at(0);
});

afterAll(() => cluster?.stop());

async function ask(
  route: string,
  target: string,
  body?: unknown,
  headers: Readonly<Record<string, string>> = {},
): Promise<ServiceResponse> {
  const told = await at.ask(route.split(' ')[0] as string, target, body, {
    [keyHeader]: key,
    ...headers,
  });
  expect(contractViolationsOf(route, told.status, told.body)).toEqual([]);
  seen.add(`${route} ${told.status}`);
  return told;
}

/** Documented responses that need a state which is impossible or too slow to produce here. */
const elsewhere = [
  // The service tests cover starting and draining.
  'GET /ready 503',
  // Producing these responses needs too many writes waiting for the disk.
  'PUT /view 503',
  'DELETE /view 503',
  // These DELETE responses arise in the same way as those of PUT.
  'DELETE /view 504',
  'DELETE /kvs/{key} 504',
  // Producing this response needs a cluster of 256 members.
  'PUT /view 409',
];

it('every documented response occurs and matches its schema', async () => {
  const forged = { 'causal-metadata': 'forged' };
  const large = { value: 'x'.repeat(1024 * 1024) };
  for (const path of ['/hello', '/test', '/health', '/ready']) await ask(`GET ${path}`, path);
  await ask('POST /hello/{name}', '/hello/Ada');
  await ask('POST /test', '/test?msg=a');
  await ask('POST /test', '/test');

  const route = '/kvs/{key}';
  await ask(`PUT ${route}`, '/kvs/a', { value: { any: [1, null] } });
  await ask(`PUT ${route}`, '/kvs/a', { value: 1 });
  await ask(`GET ${route}`, '/kvs/a');
  await ask(`GET ${route}`, '/kvs/none');
  await ask('GET /kvs', '/kvs?prefix=a&limit=1');
  await ask('GET /kvs', '/kvs?limit=0');
  await ask(`DELETE ${route}`, '/kvs/a');
  await ask(`DELETE ${route}`, '/kvs/a');
  for (const method of ['GET', 'PUT', 'DELETE']) {
    await ask(`${method} ${route}`, `/kvs/${'k'.repeat(51)}`, { value: 1 });
    await ask(`${method} ${route}`, '/kvs/a', { value: 1, ...forged });
  }
  await ask('GET /kvs', '/kvs', forged);

  const member = { 'socket-address': '127.0.0.1:1' };
  await ask('GET /view', '/view');
  await ask('PUT /view', '/view', member);
  await ask('PUT /view', '/view', member);
  await ask('DELETE /view', '/view', member);
  await ask('DELETE /view', '/view', member);
  for (const method of ['PUT', 'DELETE']) {
    await ask(`${method} /view`, '/view', {});
    await ask(`${method} /view`, '/view', member, { [keyHeader]: 'another' });
  }
  for (const each of openApiDocumentedRoutes()) {
    const target = (each.split(' ')[1] as string).replace(/\{\w+\}/, 'a');
    expect((await ask(each, target, large)).status).toBe(413);
    await ask(each, target, 'no JSON');
  }
  await aloneThereIsNoView();
  await cutOff();
  await fullDisk();
  expect(
    openApiDocumentedResponses().filter((each) => !seen.has(each) && !elsewhere.includes(each)),
  ).toEqual([]);
});

async function aloneThereIsNoView(): Promise<void> {
  const replica = at;
  at = await new KvsInstanceProcess(await freePort(), { CLUSTER_KEY: key }).start();
  try {
    for (const method of ['GET', 'PUT', 'DELETE']) {
      expect((await ask(`${method} /view`, '/view')).status).toBe(404);
    }
  } finally {
    await at.kill();
    at = replica;
  }
}

/** Kills the peers, so that writes that require copies on several replicas cannot be confirmed. */
async function cutOff(): Promise<void> {
  for (const other of cluster.replicas.slice(1)) await other.kill();
  await ask('PUT /kvs/{key}', '/kvs/copies', { value: 1, copies: 3 });
  await ask('DELETE /kvs/{key}', '/kvs/copies', { copies: 3 });
}

async function fullDisk(): Promise<void> {
  const member = { 'socket-address': '127.0.0.1:2' };
  await ask('PUT /view', '/view', member);
  await at.ask('PUT', '/kvs/full', { value: 1 });
  const faults = async (method: string, fault?: unknown): Promise<void> => {
    const { status } = await at.ask(method, '/_holdfast/faults', fault, { [keyHeader]: key });
    expect(status).toBeLessThan(300);
  };
  // The request that first hits the full disk still gets a response.
  await faults('POST', { kind: 'disk', full: true });
  expect((await ask('PUT /view', '/view', { 'socket-address': '127.0.0.1:4' })).status).toBe(504);
  await faults('DELETE');
  await until(
    async () => (await at.ask('PUT', '/kvs/full', { value: 1 })).status < 300,
    'it has room again',
  );
  await faults('POST', { kind: 'disk', full: true });
  expect((await ask('PUT /kvs/{key}', '/kvs/late', { value: 1 })).status).toBe(504);
  await until(
    async () => (await ask('PUT /kvs/{key}', '/kvs/full', { value: 1 })).status === 507,
    'it is full',
  );
  await ask('DELETE /kvs/{key}', '/kvs/full');
  await ask('DELETE /view', '/view', member);
  await ask('PUT /view', '/view', { 'socket-address': '127.0.0.1:3' });
}

it('the OpenAPI document lists exactly the registered routes', async () => {
  const app = fastify({ exposeHeadRoutes: false });
  const found = ['GET /health', 'GET /ready'];
  app.addHook('onRoute', ({ method, url }) => {
    found.push(`${method} ${url.replace(/:(\w+)/g, '{$1}')}`);
  });
  const untouched = {} as never;
  addKeyValueRoutes(app, untouched, { isReplicated: true } as never);
  addMembershipRoutes(app, untouched, {
    env: { variables: {} },
    requireKey: (_request, _reply, done) => done(),
  });
  addStatelessRoutes(app);
  await app.ready();
  expect(openApiDocumentedRoutes().toSorted()).toEqual(found.toSorted());
});
