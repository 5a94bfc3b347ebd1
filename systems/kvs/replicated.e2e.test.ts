import { type ServiceResponse, until } from 'holdfast/service/testing';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import {
  deleteKey,
  getKeyValue,
  KvsTestCluster,
  putKeyValue,
  responseCausalMetadataOf,
} from './testing/cluster.ts';

/** Tests the responses of three healthy replicas. */

let cluster: KvsTestCluster;

beforeAll(async () => {
  cluster = await KvsTestCluster.start(3);
});

afterAll(() => cluster?.stop());

/** Retries a request that is refused for missing causal dependencies, as a client would. */
async function covered(ask: () => Promise<ServiceResponse>): Promise<ServiceResponse> {
  let told = await ask();
  await until(async () => {
    if (told.status === 503) told = await ask();
    return told.status !== 503;
  }, 'the replica covers it');
  return told;
}

const uncovered = { error: 'Causal dependencies not satisfied; try again later' };

it('a healthy replica reports its view and no problem', async () => {
  const { status, body } = await cluster.at(0).ask('GET', '/_holdfast/replica');
  expect(status).toBe(200);
  expect(body).toEqual({
    view: expect.any(Array),
    isReady: true,
    usedBytes: expect.any(Number),
    quotaBytes: expect.any(Number),
  });
});

describe('a key on several replicas', () => {
  it('a key is created, replaced, read and deleted in causal order on any replica', async () => {
    const created = await covered(() => putKeyValue(cluster.at(0), 'a', { n: 1 }));
    expect(created).toMatchObject({ status: 201, body: { result: 'created' } });
    const found = await covered(() => getKeyValue(cluster.at(1), 'a', responseCausalMetadataOf(created)));
    expect(found).toMatchObject({ status: 200, body: { result: 'found', value: { n: 1 } } });
    const replaced = await covered(() =>
      putKeyValue(cluster.at(2), 'a', null, responseCausalMetadataOf(found)),
    );
    expect(replaced).toMatchObject({ status: 200, body: { result: 'replaced' } });
    const again = await covered(() => getKeyValue(cluster.at(0), 'a', responseCausalMetadataOf(replaced)));
    expect(again.text).toMatch(/^\{"result":"found","value":null,"causal-metadata":"[\w-]+"\}$/);
    const deleted = await covered(() => deleteKey(cluster.at(1), 'a', responseCausalMetadataOf(again)));
    expect(deleted).toMatchObject({ status: 200, body: { result: 'deleted' } });
    const gone = await covered(() => getKeyValue(cluster.at(2), 'a', responseCausalMetadataOf(deleted)));
    expect(gone).toMatchObject({ status: 404, body: { error: 'Key does not exist' } });
    const twice = await covered(() => deleteKey(cluster.at(2), 'a', responseCausalMetadataOf(gone)));
    expect(twice).toMatchObject({ status: 404, body: { error: 'Key does not exist' } });
    for (const { body } of [created, found, replaced, again, deleted, gone, twice]) {
      expect(body['causal-metadata']).toMatch(/^[\w-]+$/);
    }
  });

  it('a key is served when the metadata is absent or empty', async () => {
    const told = await cluster.at(0).ask('GET', '/kvs/never');
    expect(told).toMatchObject({ status: 404, body: { 'causal-metadata': '' } });
    for (const metadata of [null, undefined, '']) {
      expect((await getKeyValue(cluster.at(0), 'never', metadata)).status).toBe(404);
    }
  });

  it('takes metadata from a header, but prefers that of the body', async () => {
    const token = String(responseCausalMetadataOf(await putKeyValue(cluster.at(0), 'header', 1)));
    const headers = { 'causal-metadata': token };
    const byHeader = () => cluster.at(1).ask('GET', '/kvs/header', undefined, headers);
    expect((await covered(byHeader)).status).toBe(200);
    const forged = { 'causal-metadata': 'forged' };
    expect((await cluster.at(1).ask('GET', '/kvs/header', undefined, forged)).status).toBe(503);
    const both = await cluster.at(1).ask('GET', '/kvs/header', { 'causal-metadata': token }, forged);
    expect(both.status).toBe(200);
  });

  it.each([
    ['forged', 'forged'],
    ['not a string', 5],
    ['an object', { clock: [1, 2] }],
    ['long', 'A'.repeat(500_000)],
    ['of a replica that does not exist', 'AQEAAan12Y9gvUceAw'],
  ])('returns 503 on reads and writes when the metadata is %s', async (_what, metadata) => {
    for (const ask of [getKeyValue, deleteKey]) {
      const startedMs = performance.now();
      const told = await ask(cluster.at(0), 'a', metadata);
      expect(told).toMatchObject({ status: 503, body: uncovered });
      expect(told.headers.get('retry-after')).toBe('1');
      expect(performance.now() - startedMs).toBeLessThan(2_000);
    }
    expect(await putKeyValue(cluster.at(0), 'refused', 1, metadata)).toMatchObject({
      status: 503,
      body: uncovered,
    });
    expect((await getKeyValue(cluster.at(0), 'refused')).status).toBe(404);
  });
});

describe('the copies option', () => {
  it('the copies option makes a write wait for that many disks', async () => {
    const told = await cluster.at(0).ask('PUT', '/kvs/copies', { value: 1, copies: 3 });
    expect(told).toMatchObject({ status: 201, body: { result: 'created' } });
    const deleted = await cluster.at(0).ask('DELETE', '/kvs/copies', undefined, { copies: '2' });
    expect(deleted).toMatchObject({ status: 200, body: { result: 'deleted' } });
  });

  it.each([0, 4, -1, 1.5, 'two', true, {}])(
    'the copies option %j is refused, and nothing is written',
    async (copies) => {
      const told = await cluster.at(0).ask('PUT', '/kvs/refused', { value: 1, copies });
      expect(told).toMatchObject({
        status: 400,
        body: { error: 'copies must be a whole number from 1 to 3, the number of replicas' },
      });
      expect((await getKeyValue(cluster.at(0), 'refused')).status).toBe(404);
    },
  );
});

describe('a key listing', () => {
  it('a key listing is paginated in key order and returns the causal metadata', async () => {
    let metadata: unknown = null;
    for (const key of ['list/c', 'list/a', 'list/b', 'lisz']) {
      metadata = responseCausalMetadataOf(await putKeyValue(cluster.at(0), key, 1, metadata));
    }
    const list = (query: string) =>
      cluster.at(1).ask('GET', `/kvs?${query}`, { 'causal-metadata': metadata });
    const first = await covered(() => list('prefix=list/&limit=2'));
    expect(first).toMatchObject({ status: 200, body: { keys: ['list/a', 'list/b'], next: 'list/b' } });
    expect(responseCausalMetadataOf(first)).toBe(metadata);
    const second = await list('prefix=list/&limit=2&after=list%2Fb');
    expect(second.body).toMatchObject({ keys: ['list/c'], next: null });
    expect((await cluster.at(1).ask('GET', '/kvs', { 'causal-metadata': 'forged' })).status).toBe(503);
  });

  it.each(['limit=0', 'limit=1001', 'limit=x', 'limit=1&limit=2', 'prefix=a&prefix=b', 'after=a&after=b'])(
    'the key listing %s is refused',
    async (query) => {
      expect((await cluster.at(0).ask('GET', `/kvs?${query}`)).status).toBe(400);
    },
  );
});

describe('the view', () => {
  it('the view lists the replicas in join order', async () => {
    for (const replica of cluster.replicas) {
      const told = await replica.ask('GET', '/view');
      expect(told).toMatchObject({ status: 200, body: { view: cluster.addresses } });
    }
  });

  it('the view reports whether each PUT and DELETE changed it', async () => {
    const one = { 'socket-address': '127.0.0.1:1' };
    const ask = (method: string, at = 0) => cluster.at(at).ask(method, '/view', one);
    expect(await ask('PUT')).toMatchObject({ status: 201, body: { result: 'added' } });
    expect(await ask('PUT')).toMatchObject({ status: 200, body: { result: 'already present' } });
    await until(async () => (await ask('PUT', 1)).status === 200, 'the others know');
    expect(await ask('DELETE')).toMatchObject({ status: 200, body: { result: 'deleted' } });
    expect(await ask('DELETE')).toMatchObject({
      status: 404,
      body: { error: 'View has no such replica' },
    });
  });

  it("the view treats an alias of a replica's address as a separate member", async () => {
    const { port } = cluster.at(1);
    for (const alias of [`localhost:${port}`, `127.1:${port}`]) {
      const ask = (method: string) => cluster.at(0).ask(method, '/view', { 'socket-address': alias });
      expect((await ask('PUT')).status).toBe(201);
      expect((await cluster.at(0).ask('GET', '/view')).body).toEqual({ view: cluster.addresses });
      expect((await ask('DELETE')).status).toBe(200);
    }
  });

  it('the view serializes concurrent changes of one address', async () => {
    const one = { 'socket-address': '127.0.0.1:2' };
    const atOnce = async (method: string): Promise<number[]> => {
      const all = Array.from({ length: 5 }, () => cluster.at(0).ask(method, '/view', one));
      return (await Promise.all(all)).map(({ status }) => status).sort();
    };
    expect(await atOnce('PUT')).toEqual([200, 200, 200, 200, 201]);
    expect(await atOnce('DELETE')).toEqual([200, 404, 404, 404, 404]);
  });

  it('the view accepts only host:port and does not echo invalid input', async () => {
    for (const text of [
      ' 127.0.0.1:9',
      'a\nb:80',
      'http//x:80',
      '127.0.0.1:00080',
      'x?y#z:1',
      'x\u202e:80',
    ]) {
      const told = await cluster.at(0).ask('PUT', '/view', { 'socket-address': text });
      expect(told.status).toBe(400);
      expect(told.body.error).toMatch(/^A socket address is host:port, such as 10\.0\.0\.1:8090: [ -~]+$/);
    }
  });

  it.each([
    undefined,
    {},
    [],
    { 'socket-address': 7 },
    { 'socket-address': 'x' },
    { 'socket-address': 'x:0' },
    { 'socket-address': 'x:99999' },
    // Other replicas would decode a lone surrogate as a different address.
    { 'socket-address': '\ud800:80' },
    { 'socket-address': '' },
    { 'socket-address': `${'x'.repeat(300)}:80` },
  ])('rejects the body %j with 400', async (body) => {
    for (const method of ['PUT', 'DELETE']) {
      expect((await cluster.at(0).ask(method, '/view', body)).status).toBe(400);
    }
  });
});
