import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startService } from 'holdfast/service';
import { freePort } from 'holdfast/service/testing';
import { request } from 'undici';
import { describe, expect, it, onTestFinished } from 'vitest';
import { steadyHost } from '../../src/application/service/testing/index.ts';
import { readKvsEnvironment } from './replica/environment.ts';
import { kvsService } from './replica/service.ts';
import kvs from './system.ts';

/** Tests the requirements of the key-value store, with all instances in this process. */

const clusterKey = 'the-key-of-this-test';

async function start(variables = {}) {
  const env = {
    HOLDFAST_REGISTRY: 'none',
    LOG_LEVEL: 'silent',
    HOST: '127.0.0.1',
    DATA_DIR: ':memory:',
    CLUSTER_KEY: clusterKey,
    ...variables,
  };
  const host = steadyHost({ faultsAllowed: true });
  const definition = kvsService({ environment: readKvsEnvironment(env), end: () => {} });
  const service = await startService(definition, { host, env });
  onTestFinished(() => service.drain());

  async function ask(method, path, json, headers) {
    const init = { method, headers: { 'content-type': 'application/json', ...headers } };
    const body = JSON.stringify(json);
    // The original clients send a body with GET, which `fetch` refuses.
    const response = await request(service.address + path, { ...init, body });
    return { status: response.statusCode, ...(await response.body.json()) };
  }
  return {
    ask,
    address: `127.0.0.1:${service.port}`,
    faults: host.faults,
    view: async () => (await ask('GET', '/view')).view,
    stop: () => service.drain(),
  };
}

function startReplica(address, view, variables = {}) {
  const port = address.split(':')[1];
  return start({
    PORT: port,
    SOCKET_ADDRESS: address,
    VIEW: [...view, address].join(),
    CAUSAL_WAIT_MS: '0',
    ...variables,
  });
}

const freeAddress = async () => `127.0.0.1:${await freePort()}`;

/** Starts two replicas, and waits until each accepts writes and passes them on. */
async function startPair() {
  const view = [await freeAddress(), await freeAddress()];
  const pair = await Promise.all(view.map((address) => startReplica(address, view)));
  for (const replica of pair) {
    const write = () => replica.ask('PUT', '/kvs/old', { value: 'kept', copies: 2 });
    await expect.poll(async () => (await write()).status).toBeOneOf([200, 201]);
  }
  return pair;
}

function partition(one, other) {
  one.faults.inject({ kind: 'network', peer: other.address, drop: true });
  other.faults.inject({ kind: 'network', peer: one.address, drop: true });
}

it('the system has three replicas from port 8090, which know each other', () => {
  expect(kvs.services.kvs).toMatchObject({ port: 8090, instances: 3, env: { VIEW: '{addresses}' } });
});

describe('a single instance', () => {
  it('responds to /hello and /test', async () => {
    const { ask } = await start();

    expect(await ask('GET', '/hello')).toEqual({ status: 200, message: 'world' });
    expect(await ask('POST', '/hello/Ada')).toEqual({ status: 200, message: 'Hi, Ada.' });
    expect(await ask('GET', '/test')).toEqual({ status: 200, message: 'test is successful' });
    expect(await ask('POST', '/test?msg=hi')).toEqual({ status: 200, message: 'hi' });
    expect(await ask('POST', '/test')).toMatchObject({ status: 400 });
  });

  it('creates, replaces, finds and deletes keys of up to 50 characters', async () => {
    const { ask } = await start();
    const path = `/kvs/${'k'.repeat(50)}`;

    expect(await ask('PUT', path, { value: 1 })).toEqual({ status: 201, result: 'created' });
    expect(await ask('PUT', path, { value: 2 })).toEqual({ status: 200, result: 'replaced' });
    expect(await ask('PUT', path, {})).toMatchObject({ status: 400 });
    expect(await ask('GET', path)).toEqual({ status: 200, result: 'found', value: 2 });
    expect(await ask('DELETE', path)).toEqual({ status: 200, result: 'deleted' });
    expect(await ask('GET', path)).toEqual({ status: 404, error: 'Key does not exist' });
    expect(await ask('DELETE', path)).toEqual({ status: 404, error: 'Key does not exist' });
    expect(await ask('PUT', `${path}k`, { value: 1 })).toEqual({ status: 400, error: 'Key is too long' });
  });

  it('keeps an acknowledged write across a restart', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'holdfast-kvs-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const first = await start({ DATA_DIR: folder });
    await first.ask('PUT', '/kvs/n', { value: 1 });
    await first.stop();

    const second = await start({ DATA_DIR: folder });

    expect(await second.ask('GET', '/kvs/n')).toMatchObject({ value: 1 });
  });
});

it('a proxy forwards requests and responses, and responds 503 without its main instance', async () => {
  const main = await start();
  const proxy = await start({ FORWARDING_ADDRESS: main.address });

  expect(await proxy.ask('PUT', '/kvs/via', { value: 'proxy' })).toEqual({
    status: 201,
    result: 'created',
  });
  expect(await main.ask('GET', '/kvs/via')).toMatchObject({ value: 'proxy' });
  expect(await proxy.ask('GET', '/kvs/other')).toMatchObject({ status: 404 });

  await main.stop();
  expect(await proxy.ask('GET', '/kvs/via')).toEqual({ status: 503, error: 'Cannot forward request' });
});

describe('replicas', () => {
  it('serve no request before the write that its causal metadata names', async () => {
    const [one, other] = await startPair();
    const proxy = await start({ FORWARDING_ADDRESS: other.address });
    partition(one, other);
    const token = (await one.ask('PUT', '/kvs/c', { value: 'seen' }))['causal-metadata'];
    const metadata = { 'causal-metadata': token };

    const early = [
      await other.ask('GET', '/kvs/c', undefined, metadata),
      await other.ask('GET', '/kvs/c', metadata),
      await proxy.ask('GET', '/kvs/c', undefined, metadata),
      await other.ask('GET', '/kvs', undefined, metadata),
      await other.ask('PUT', '/kvs/d', { value: 1, ...metadata }),
      await other.ask('DELETE', '/kvs/old', metadata),
    ];
    expect(early.map(({ status }) => status)).toEqual([503, 503, 503, 503, 503, 503]);

    for (const replica of [one, other]) replica.faults.healAll();
    await expect
      .poll(() => other.ask('GET', '/kvs/c', undefined, metadata))
      .toMatchObject({ value: 'seen' });
  });

  it('accept writes during a partition, and then converge on the later one', async () => {
    const [one, other] = await startPair();
    partition(one, other);
    other.faults.inject({ kind: 'clock', offsetMs: 1_000 });
    expect(await one.ask('PUT', '/kvs/c', { value: 'earlier' })).toMatchObject({ status: 201 });
    expect(await other.ask('PUT', '/kvs/c', { value: 'later' })).toMatchObject({ status: 201 });
    expect(await one.ask('PUT', '/kvs/d', { value: 1 })).toMatchObject({ status: 201 });

    for (const replica of [one, other]) replica.faults.healAll();

    await expect.poll(() => other.ask('GET', '/kvs/d')).toMatchObject({ value: 1 });
    for (const replica of [one, other]) {
      await expect.poll(() => replica.ask('GET', '/kvs/c')).toMatchObject({ value: 'later' });
    }
  });

  it('drop a failed one from the view, and admit a new one, which copies the data', async () => {
    const [one, failed] = await startPair();
    await failed.stop();
    await expect.poll(one.view).toEqual([one.address]);

    const added = await startReplica(await freeAddress(), [one.address]);

    await expect.poll(one.view).toContain(added.address);
    await expect.poll(() => added.ask('GET', '/kvs/old')).toMatchObject({ value: 'kept' });
  });

  it.each([
    ['need the cluster key to change the view', {}, [401, 401]],
    ['need no key to change the view in a lab', { HOLDFAST_LAB: 'on' }, [201, 200]],
  ])('%s', async (_, variables, statuses) => {
    const { ask } = await startReplica(await freeAddress(), [], variables);
    const member = { 'socket-address': await freeAddress() };

    const responses = [await ask('PUT', '/view', member), await ask('DELETE', '/view', member)];

    expect(responses.map(({ status }) => status)).toEqual(statuses);
  });
});
