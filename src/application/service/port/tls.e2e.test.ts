import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import type { ConnectionOptions } from 'node:tls';
import { Agent, request } from 'undici';
import { afterAll, afterEach, expect, it, onTestFinished, vi } from 'vitest';
import { nodeHost } from '../../../foundation/host/node/index.ts';
import { fetchInCluster } from '../../../foundation/tls/index.ts';
import { TestCertificateAuthority } from '../../../foundation/tls/testing/index.ts';
import { startUnderTest } from '../testing/index.ts';

const authority = new TestCertificateAuthority();
const stranger = new TestCertificateAuthority('other CA');
const yesterday = { notAfter: new Date(Date.now() - 86_400_000) };
const magic = new TextEncoder().encode('OWN!');
let mounts = 0;
afterEach(() => void vi.unstubAllEnvs());
afterAll(() => {
  authority.remove();
  stranger.remove();
});

function join(name = `member-${++mounts}`, pair = authority.issue(name)) {
  const variables = authority.mount(name, pair);
  for (const [variable, file] of Object.entries(variables)) vi.stubEnv(variable, file);
  return variables;
}

async function start(target?: string, env = {}) {
  const subject = await startUnderTest(
    {
      addresses: () => ({ target }),
      http(app, { calls, acceptConnections }) {
        app.get('/secret', () => 'secret');
        app.get('/call', async () => (await calls.request('target', { path: '/secret' })).text());
        acceptConnections(magic, (connection) => ({
          received: (bytes) => connection.write(bytes),
          closed() {},
        }));
      },
    },
    { env },
  );
  onTestFinished(subject.stop);
  return subject;
}

async function ask(url: string, connect?: ConnectionOptions) {
  const dispatcher = new Agent({ connect: { servername: 'localhost', ...connect } });
  onTestFinished(() => dispatcher.destroy());
  const { statusCode, body } = await request(connect ? url.replace('http', 'https') : url, { dispatcher });
  return `${statusCode} ${await body.text()}`;
}

it('serves cluster members, and only /health and /ready to a client without a certificate', async () => {
  join();
  const subject = await start();
  const caller = await start(subject.url(''));
  expect(await (await fetchInCluster(caller.url('/call'))).text()).toBe('secret');
  for (const client of [undefined, { ca: authority.ca.cert }]) {
    for (const path of ['/health', '/ready']) expect(await ask(subject.url(path), client)).toMatch(/^200/);
    for (const path of ['/secret', '/metrics', '/_holdfast/calls', '/health/x']) {
      expect(await ask(subject.url(path), client)).toMatch(/^403 .*Mutual TLS is required/);
    }
  }
  const connection = await subject.connect();
  expect((await connection.send('GET', '/health').answer()).status).toBe(200);
  expect((await connection.send('GET', '/secret').answer()).status).toBe(403);
});

it('accepts custom-protocol connections only from cluster members', async () => {
  join();
  const { service } = await start();
  const exchange = () =>
    new Promise((resolve) => {
      const connection = nodeHost({ faultsAllowed: false }).network.connect(service, {
        received(bytes) {
          resolve(new TextDecoder().decode(bytes));
          connection.destroy();
        },
        closed: resolve,
      });
      connection.write(magic);
    });
  expect(await exchange()).toBe('OWN!');
  vi.unstubAllEnvs();
  expect(await exchange()).toMatch(/^HTTP\/1.1 400/);
});

it.each([
  ['expired', authority.issue('peer', yesterday), /CN=peer.*CN=test CA.*expired/i],
  ['untrusted', stranger.issue('peer'), /CN=peer.*CN=other CA.*not trusted/],
  ['for another name', authority.issue('peer', { hosts: ['b.test'] }), /CN=peer.*(not for|not match)/],
])('refuses and names a certificate that is %s, on both sides', async (_what, pair, message) => {
  join();
  vi.stubEnv('HOLDFAST_TLS_NAME', 'localhost');
  const server = createServer(pair, () => expect.unreachable()).listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => void server.close());
  const subject = await start(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  expect(await (await fetchInCluster(subject.url('/call'))).text()).toMatch(message);
  subject.logged.length = 0;
  await expect(ask(subject.url('/secret'), { ...pair, ca: authority.ca.cert })).rejects.toThrow();
  await expect.poll(() => subject.logged.join()).toMatch(message);
});

it('keeps its certificate while the files are inconsistent, and reloads them afterwards', async () => {
  const { HOLDFAST_TLS_KEY } = join('rotating');
  const { url, logged } = await start();
  const logAfter = async (client: ConnectionOptions) => [await ask(url('/secret'), client), logged.join()];
  writeFileSync(HOLDFAST_TLS_KEY, authority.issue('half').key);
  await expect
    .poll(() => logAfter(authority.issue('peer')))
    .toEqual(['200 secret', expect.stringMatching(/tls.key is not the key of.*stays in use/)]);
  authority.mount('rotating', stranger.issue('renewed'));
  await expect
    .poll(() => logAfter(stranger.issue('peer')))
    .toEqual(['200 secret', expect.stringMatching(/reloaded.*CN=renewed/)]);
});

it('does not start with unusable files', async () => {
  join('old', authority.issue('old', yesterday));
  await expect(start()).rejects.toThrow(/CN=old.*old\/tls.crt has expired/);
  writeFileSync(join().HOLDFAST_TLS_CA, 'nothing');
  await expect(start()).rejects.toThrow(/ca.crt is not a PEM certificate/);
  vi.stubEnv('HOLDFAST_TLS_KEY', '');
  await expect(start()).rejects.toThrow('set HOLDFAST_TLS_KEY too');
});
