import { once } from 'node:events';
import { readFile, writeFile } from 'node:fs/promises';
import { createServer, type IncomingHttpHeaders, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { freePort } from 'holdfast/service/testing';
import { keyHeader } from 'holdfast/std';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { TestFolder } from '../../src/application/service/testing/index.ts';
import { KvsTestCluster } from './testing/cluster.ts';
import { KvsInstanceProcess } from './testing/instance.ts';

/** Runs the `holdfast kvs` commands against live replicas. */

const root = path.resolve(import.meta.dirname, '../..');

const folders: TestFolder[] = [];
let folder: TestFolder;
let cluster: KvsTestCluster;

beforeAll(async () => {
  cluster = await KvsTestCluster.start(3);
  folder = folderFor(cluster.replicas.map(({ port }) => port));
});

afterAll(async () => {
  await cluster?.stop();
  for (const each of folders) await each.close();
});

/** Creates a project folder whose config lists replicas at these ports. */
function folderFor(ports: readonly number[]): TestFolder {
  const url = (file: string): string => JSON.stringify(pathToFileURL(path.join(root, file)).href);
  const own = { instances: ports.length, ports };
  const config = `
    import { defineConfig } from ${url('src/operations/topology/index.ts')};
    import kvs from ${url('systems/kvs/system.ts')};
    export default defineConfig({ systems: [kvs], services: { kvs: ${JSON.stringify(own)} } });`;
  const made = new TestFolder(config, { CLUSTER_KEY: 'of this machine' });
  folders.push(made);
  return made;
}

interface Ran {
  readonly code: number;
  readonly out: string;
  readonly err: string;
}

function kvs(...args: readonly string[]): Promise<Ran> {
  return kvsIn(folder, ...args);
}

async function kvsIn(project: TestFolder, ...args: readonly string[]): Promise<Ran> {
  const { code, out, err } = await project.run('kvs', ...args);
  return { code: code ?? -1, out: out.trim(), err: err.trim() };
}

it('put, get and delete keep causal order across commands and replicas', async () => {
  const [first = '', second = ''] = cluster.addresses;
  expect(await kvs('put', 'greeting', '"hello"')).toEqual({ code: 0, out: `created on ${first}`, err: '' });
  const token = (await kvs('token')).out;
  expect(token).toMatch(/^[\w-]+$/);
  expect(await readFile(path.join(folder.data, 'kvs-token'), 'utf8')).toBe(`${token}\n`);
  expect(await kvs('put', 'a/b', 'no JSON', '--replica', '2', '--copies', '3')).toMatchObject({
    code: 0,
    out: `created on ${second}`,
  });
  expect(await kvs('put', 'number', '--', '-12345678901234567890')).toMatchObject({ code: 0 });
  expect((await kvs('get', 'number')).out).toBe('-12345678901234567890');
  expect(await kvs('get', 'a/b', '--replica', second)).toMatchObject({ code: 0, out: '"no JSON"' });
  expect(await kvs('delete', 'a/b')).toMatchObject({ code: 0, out: `deleted on ${first}` });
  const gone = await kvs('get', 'a/b');
  expect(gone).toEqual({ code: 1, out: '', err: `${first}: Key does not exist (404).` });
});

it('says what to do when a replica does not cover the last token', async () => {
  await writeFile(path.join(folder.data, 'kvs-token'), 'AQEAAan12Y9gvUceAw\n');
  const refused = await kvs('get', 'greeting');
  expect(refused.code).toBe(1);
  expect(refused.err).toContain('--fresh');
  expect((await kvs('get', 'greeting', '--fresh')).code).toBe(0);
  expect(await kvs('token', '--fresh')).toEqual({ code: 0, out: '', err: '' });
  expect((await kvs('token')).out).toBe('');
  // `--fresh` discards the saved causal token even when the key does not exist.
  await writeFile(path.join(folder.data, 'kvs-token'), 'AQEAAan12Y9gvUceAw\n');
  expect((await kvs('get', 'none', '--fresh')).err).toContain('Key does not exist');
  expect((await kvs('token')).out).toBe('');
});

it('shows and changes the view', async () => {
  expect((await kvs('view')).out.split('\n')).toEqual(cluster.addresses);
  const other = `127.0.0.1:${await freePort()}`;
  expect((await kvs('view', 'add', other)).out).toBe(`${other}: added`);
  expect((await kvs('view', 'remove', other)).out).toBe(`${other}: deleted`);
  expect(await kvs('view', 'remove', other)).toMatchObject({ code: 1 });
});

it('view explains its failure on a standalone store and on a proxy', async () => {
  const alone = await new KvsInstanceProcess(await freePort(), {}).start();
  const ran = await kvs('view', '--replica', alone.address);
  await alone.kill();
  const err = `${alone.address} is a standalone store: it has no view.`;
  expect(ran).toEqual({ code: 1, out: '', err });
  const proxy = await new KvsInstanceProcess(await freePort(), {
    FORWARDING_ADDRESS: alone.address,
  }).start();
  const passed = await kvs('view', '--replica', proxy.address);
  await proxy.kill();
  expect(passed).toEqual({ code: 1, out: '', err: `${proxy.address}: Cannot forward request (503).` });
});

it.each([
  [['put', 'a'], 'Usage: npx holdfast kvs put <key> <value>'],
  [['put', 'a', '-1'], 'a value that begins with a dash: put <key> -- <value>'],
  [['put', 'a', '1', '--copys', '2'], "Unknown option '--copys'. Usage:"],
  [['get'], 'Usage: npx holdfast kvs get <key>'],
  [['get', 'a', '--copies', '1'], 'Usage: npx holdfast kvs get <key>'],
  [['view', 'grow', 'x'], 'Usage: npx holdfast kvs view'],
  [['get', 'a', '--replica', '4'], 'There is no replica 4: they are numbered from 1 to 3.'],
  [['get', 'a', '--replica', 'x'], '--replica is a number from 1 on or host:port, not "x".'],
])('%j exits 2 with a usage hint', async (args, message) => {
  const ran = await kvs(...args);
  expect(ran.code).toBe(2);
  expect(ran.err).toContain(message);
});

it('put and get accept keys with special characters', async () => {
  for (const key of ['.', '..', 'a?b#c%', '💐']) {
    expect((await kvs('put', key, JSON.stringify(key))).code).toBe(0);
    expect((await kvs('get', key)).out).toBe(JSON.stringify(key));
  }
});

it('get and put never send the cluster key', async () => {
  const seen: IncomingHttpHeaders[] = [];
  const stranger = createServer((request, response) => {
    seen.push(request.headers);
    response.end('{}');
  });
  await once(stranger.listen(0, '127.0.0.1'), 'listening');
  const { port } = stranger.address() as AddressInfo;
  await kvs('get', 'a', '--replica', `127.0.0.1:${port}`);
  await kvs('put', 'a', '1', '--replica', `127.0.0.1:${port}`);
  stranger.close();
  expect(seen.map((headers) => headers[keyHeader])).toEqual([undefined, undefined]);
});

it('goes to the next replica when one is down', async () => {
  await kvs('put', 'shared', '1', '--copies', '3');
  await cluster.at(0).kill();
  expect(await kvs('get', 'shared')).toMatchObject({ code: 0, out: '1' });
  const down = await kvs('get', 'shared', '--replica', '1');
  expect(down.code).toBe(1);
  expect(down.err).toContain('cannot be reached (ECONNREFUSED)');
});

it('skips a dead replica and a hanging one', async () => {
  cluster.at(1).pause();
  try {
    const out = `created on ${cluster.at(2).address}`;
    expect(await kvs('put', 'past', '1', '--fresh')).toMatchObject({ code: 0, out });
  } finally {
    cluster.at(1).resume();
  }
});

describe('a command whose replica drops the connection', () => {
  const seen: string[] = [];
  let stubs: readonly Server[];
  let project: TestFolder;

  beforeAll(async () => {
    stubs = ['breaks', 'stands'].map((name) =>
      createServer((request, response) => {
        seen.push(`${name}: ${request.method} ${request.url}`);
        if (request.url === '/ready' || name === 'stands') response.end('{"value":1,"view":[]}');
        else if (request.url === '/kvs/half') {
          response.writeHead(200, { 'content-length': 9 }).write('{', () => request.socket.destroy());
        } else request.socket.destroy();
      }),
    );
    for (const stub of stubs) await once(stub.listen(0, '127.0.0.1'), 'listening');
    project = folderFor(stubs.map((stub) => (stub.address() as AddressInfo).port));
  });

  beforeEach(() => void seen.splice(0));
  afterAll(() => {
    for (const stub of stubs) stub.close();
  });

  it.each([
    [['put', 'a', '1'], 'PUT /kvs/a', 'kvs get <key>'],
    [['put', 'half', '1'], 'PUT /kvs/half', 'kvs get <key>'],
    [['delete', 'a'], 'DELETE /kvs/a', 'kvs get <key>'],
    [['view', 'add', '127.0.0.1:1'], 'PUT /view', 'kvs view'],
  ])('%j reports an unknown outcome and is not retried after a disconnect', async (args, asked, look) => {
    const ran = await kvsIn(project, ...args);
    expect(ran).toMatchObject({ code: 1, out: '' });
    expect(ran.err).toMatch(/ has not responded \(ECONNRESET\): it may or may not have been done\. /);
    expect(ran.err).toContain(look);
    expect(seen).toEqual(['breaks: GET /ready', `breaks: ${asked}`]);
  });

  it.each([
    [['get', 'a'], 'GET /kvs/a'],
    [['view'], 'GET /view'],
  ])('after a dropped connection, %j is retried on the next replica', async (args, asked) => {
    expect((await kvsIn(project, ...args)).code).toBe(0);
    expect(seen).toContain(`stands: ${asked}`);
  });
});
