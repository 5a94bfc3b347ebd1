import { access, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { gzipSync } from 'node:zlib';
import { freePort, until } from 'holdfast/service/testing';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { KvsInstanceProcess } from './testing/instance.ts';

/** Tests the responses of a standalone store, including the routes that do not use the store. */

let folder: string;
let kvs: KvsInstanceProcess;

beforeAll(async () => {
  folder = await mkdtemp(path.join(tmpdir(), 'holdfast-kvs-'));
  kvs = await new KvsInstanceProcess(await freePort(), { DATA_DIR: folder }).start();
});

afterAll(async () => {
  await kvs?.kill();
  await rm(folder, { recursive: true, force: true });
});

describe('the /hello and /test routes', () => {
  it.each([
    ['GET', '/hello', 200, { message: 'world' }],
    ['POST', '/hello/Ada', 200, { message: 'Hi, Ada.' }],
    ['POST', '/hello/J%C3%BCrgen%20%22J%22', 200, { message: 'Hi, Jürgen "J".' }],
    ['GET', '/test', 200, { message: 'test is successful' }],
    ['POST', '/test?msg=a%20b&other=1', 200, { message: 'a b' }],
  ])('%s %s returns %i', async (method, target, status, body) => {
    expect(await kvs.ask(method, target)).toMatchObject({ status, body });
    expect((await kvs.ask(method, target, 'no JSON')).status).toBe(status);
  });

  it.each([
    ['POST', '/hello', 405],
    ['GET', '/hello/Ada', 405],
    ['POST', '/test', 400],
    ['POST', '/test?msg=', 400],
    ['GET', '/nothing', 404],
    ['PUT', '/test', 405],
  ])('%s %s returns %i with an error message', async (method, target, status) => {
    const told = await kvs.ask(method, target);
    expect(told.status).toBe(status);
    expect(told.body.error).toMatch(/\w/);
  });
});

describe('a key', () => {
  it('a key is created, replaced, read and deleted without causal metadata in the responses', async () => {
    const told = [
      await kvs.ask('PUT', '/kvs/a', { value: 1 }),
      await kvs.ask('GET', '/kvs/a'),
      await kvs.ask('PUT', '/kvs/a', { value: { n: [1, 'two'] }, 'causal-metadata': 'ignored here' }),
      await kvs.ask('GET', '/kvs/a', { 'causal-metadata': 'ignored here' }),
      await kvs.ask('DELETE', '/kvs/a'),
      await kvs.ask('DELETE', '/kvs/a'),
      await kvs.ask('GET', '/kvs/a'),
    ];
    expect(told.map(({ status, text }) => [status, text])).toEqual([
      [201, '{"result":"created"}'],
      [200, '{"result":"found","value":1}'],
      [200, '{"result":"replaced"}'],
      [200, '{"result":"found","value":{"n":[1,"two"]}}'],
      [200, '{"result":"deleted"}'],
      [404, '{"error":"Key does not exist"}'],
      [404, '{"error":"Key does not exist"}'],
    ]);
  });

  it.each([
    'slash/inside',
    'Schlüssel',
    '😀'.repeat(50),
    'a b?c#d%e&f+g;h',
    '%2F',
    '__proto__',
    'constructor',
    ' ',
    '\u0000',
    'k'.repeat(50),
  ])('a key can be %j', async (key) => {
    const target = `/kvs/${encodeURIComponent(key)}`;
    expect((await kvs.ask('PUT', target, { value: key })).status).toBe(201);
    expect((await kvs.ask('GET', target)).body).toEqual({ result: 'found', value: key });
    expect((await kvs.ask('GET', '/kvs?limit=1000')).body.keys).toContain(key);
    expect((await kvs.ask('DELETE', target)).status).toBe(200);
  });

  it.each([
    ['k'.repeat(51), 'of 51 characters'],
    ['😀'.repeat(51), 'of 51 characters of two units'],
    ['k'.repeat(8_000), 'of thousands'],
    ['ü'.repeat(8_000), 'of thousands that are encoded'],
  ])('a key is rejected as too long (case %#)', async (key) => {
    const target = `/kvs/${encodeURIComponent(key)}`;
    for (const [method, body] of [['PUT', { value: 1 }], ['PUT', {}], ['GET'], ['DELETE']] as const) {
      expect(await kvs.ask(method, target, body)).toMatchObject({
        status: 400,
        text: '{"error":"Key is too long"}',
      });
    }
  });

  it.each(['/kvs/%ff', '/kvs/%', '/kvs/%zz', '/kvs/%c3%28', '/kvs/'])(
    'a key in %s returns 400',
    async (target) => {
      const told = await kvs.ask('PUT', target, { value: 1 });
      expect(told.status).toBe(400);
      expect(told.body.error).toMatch(/\w/);
    },
  );
});

describe('a value', () => {
  it.each([
    'null',
    'true',
    '0',
    '-0.0',
    '12345678901234567890.0123456789',
    '1e400',
    '""',
    '"\\ud800"',
    '"line\\nbreak \u2028 😀"',
    '{"__proto__":{"a":1},"constructor":{"prototype":1},"a":1,"a":2}',
    '{ "spaces" : [ 1 , 2 ] }',
    '['.repeat(1_000) + ']'.repeat(1_000),
  ])('a value round-trips unchanged: %s', async (value) => {
    const put = await kvs.ask('PUT', '/kvs/value', `{"value":${value}}`);
    expect([200, 201]).toContain(put.status);
    expect((await kvs.ask('GET', '/kvs/value')).text).toBe(`{"result":"found","value":${value}}`);
  });

  it('a value of 500,000 nested arrays does not crash the server', async () => {
    const value = '['.repeat(500_000) + ']'.repeat(500_000);
    expect((await kvs.ask('PUT', '/kvs/deep', `{"value":${value}}`)).status).toBe(201);
    expect((await kvs.ask('DELETE', '/kvs/deep')).status).toBe(200);
  });

  it('a value of nearly 1 MiB is stored; a larger body is refused and changes nothing', async () => {
    const large = 'x'.repeat(1024 * 1024 - 12);
    expect((await kvs.ask('PUT', '/kvs/large', { value: large })).status).toBe(201);
    expect((await kvs.ask('GET', '/kvs/large')).body.value).toBe(large);
    const told = await kvs.ask('PUT', '/kvs/large', { value: `${large}y` });
    expect(told.status).toBe(413);
    expect(told.body.error).toMatch(/too large/);
    expect((await kvs.ask('GET', '/kvs/large')).body.value).toBe(large);
  });

  it.each([undefined, '{}', '{"valu":1}', '{"x":{"value":1}}'])(
    'a PUT gets 400 when the value is missing in %s',
    async (body) => {
      expect(await kvs.ask('PUT', '/kvs/missing', body)).toMatchObject({
        status: 400,
        text: '{"error":"PUT request does not specify a value"}',
      });
    },
  );

  it('a value may be compressed', async () => {
    const init = {
      method: 'PUT',
      headers: { 'content-encoding': 'gzip' },
      body: gzipSync('{"value":[2]}'),
    };
    expect((await fetch(`http://127.0.0.1:${kvs.port}/kvs/compressed`, init)).status).toBe(201);
    expect((await kvs.ask('GET', '/kvs/compressed')).body).toMatchObject({ value: [2] });
  });

  it('a value may follow a byte order mark', async () => {
    expect((await kvs.ask('PUT', '/kvs/marked', '\ufeff{"value":[1]}')).status).toBe(201);
    expect((await kvs.ask('GET', '/kvs/marked')).body).toMatchObject({ value: [1] });
  });

  it.each([
    '{"value":1',
    'value',
    '[]',
    '1',
    'null',
    '"text"',
    '{"value":1}}',
    Buffer.from([0x7b, 0xff, 0x7d]),
  ])('a write is rejected with 400 when the body is %s', async (body) => {
    // The body is validated first, so the error is the same when the key is too long.
    for (const key of ['refused', 'k'.repeat(60)]) {
      const told = await kvs.ask('PUT', `/kvs/${key}`, body);
      expect(told.status).toBe(400);
      expect(told.body.error).toMatch(/^The body /);
    }
    expect((await kvs.ask('GET', '/kvs/refused')).status).toBe(404);
  });
});

it('a standalone store has no view and accepts only one copy', async () => {
  expect((await kvs.ask('GET', '/view')).status).toBe(404);
  expect((await kvs.ask('PUT', '/kvs/c', { value: 1, copies: 2 })).status).toBe(400);
  expect((await kvs.ask('PUT', '/kvs/c', { value: 1, copies: 1 })).status).toBe(201);
});

it('a full disk refuses writes with Retry-After but serves reads, then recovers', async () => {
  await kvs.ask('PUT', '/kvs/before', { value: 1 });
  await kvs.inject({ kind: 'disk', full: true });
  try {
    // Writes in flight when the disk fills get 504 (outcome unknown). Later ones get 507.
    let told = await kvs.ask('PUT', '/kvs/full', { value: 0 });
    expect(told).toMatchObject({ status: 504, body: { error: expect.stringMatching(/not known/) } });
    await until(async () => {
      told = await kvs.ask('PUT', '/kvs/full', { value: 1 });
      return told.status === 507;
    }, 'it is refused');
    expect(told.body.error).toMatch(/^The disk is full: nothing was changed/);
    expect(Number(told.headers.get('retry-after'))).toBeGreaterThan(0);
    expect((await kvs.ask('GET', '/kvs/before')).body.value).toBe(1);
  } finally {
    await kvs.heal();
  }
  const write = async (): Promise<boolean> =>
    (await kvs.ask('PUT', '/kvs/after', { value: 1 })).status < 300;
  await until(write, 'writes are taken again');
});

it('all acknowledged writes survive kill -9', async () => {
  for (let count = 0; count < 20; count++) await kvs.ask('PUT', `/kvs/durable${count}`, { value: count });
  await kvs.kill();
  await kvs.start();
  for (let count = 0; count < 20; count++) {
    expect((await kvs.ask('GET', `/kvs/durable${count}`)).body.value).toBe(count);
  }
});

it('a second instance on the same data folder exits with a one-line error', async () => {
  const second = new KvsInstanceProcess(await freePort(), { DATA_DIR: folder }).spawn();
  expect(await second.ended()).toBe(1);
  expect(second.lines).toHaveLength(1);
});

it('exits with a one-line error and creates no files when its port is in use', async () => {
  const data = path.join(folder, 'never');
  const second = new KvsInstanceProcess(kvs.port, { DATA_DIR: data }).spawn();
  expect(await second.ended()).toBe(1);
  expect(second.lines).toEqual([expect.stringMatching(/ ERROR .*Port \d+ is already in use/)]);
  await expect(access(data)).rejects.toThrow('ENOENT');
});
