import { createHmac } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { fileURLToPath } from 'node:url';
import { Agent, request } from 'undici';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { linkMagic } from '../../network/link/index.ts';
import { TestFolder } from '../testing/harness.ts';

const module = fileURLToPath(new URL('../testing/identity-app.ts', import.meta.url));
const configOf = (rest = '') => `const service = { module: '${module}' };
  export default { serviceIdentity: true,
    services: { payments: service, orders: service, mail: service, stock: service },
    registry: { port: 0 }, gateway: { port: 0 }, collector: { port: 0 }, console: { port: 0 }, ${rest} };`;
const folder = new TestFolder(configOf());
const read = (file) => readFileSync(join(folder.data, file), 'utf8');
let ports: Record<string, number>;
let consoleUrl: URL;

beforeAll(async () => {
  await folder.run('certs');
  await folder.up([], { HOLDFAST_METRICS_TOKEN: 'read-only' });
  ports = Object.fromEntries((await folder.rows()).map(({ service, port }) => [service, port]));
  consoleUrl = new URL((await folder.run('console')).out.trim());
});
afterAll(() => folder.close());

/** Sends a request with the cluster key and the certificate in `home`. */
async function send(home, service, route, body) {
  const [cert, key, ca] = ['tls.crt', 'tls.key', 'ca.crt'].map((file) => read(`${home}/${file}`));
  const dispatcher = new Agent({ connect: { cert, key, ca, servername: 'cluster.holdfast.internal' } });
  const [method, path] = route.split(' ');
  const headers = { 'x-holdfast-key': read('cluster.key').trim(), 'content-type': 'application/json' };
  const options = { method, headers, dispatcher, body: JSON.stringify(body) };
  try {
    const response = await request(`https://127.0.0.1:${ports[service]}${path}`, options);
    return { status: response.statusCode, text: await response.body.text() };
  } finally {
    await dispatcher.destroy();
  }
}
const as = (name, ...rest) => send(`identities/${name}`, ...rest);
const attempt = async (service, what) =>
  (await fetch(`http://127.0.0.1:${ports.gateway}/${service}/try/${what}`)).json();

it('a handler knows its caller, over HTTP and over a link', async () => {
  const overHttp = await as('mail', 'payments', 'POST /rpc/rates', {});
  expect(JSON.parse(overHttp.text)).toEqual({ caller: 'mail', isOverLink: false });
  for (const caller of ['orders', 'mail'])
    await expect.poll(() => attempt(caller, 'rates')).toEqual({ caller, isOverLink: true });
});

it('an operation refuses a service that it does not list, over HTTP and over a link', async () => {
  expect(await attempt('orders', 'charge')).toMatchObject({ caller: 'orders' });
  expect(await as('mail', 'payments', 'POST /rpc/charge', {})).toMatchObject({ status: 403 });
  await expect.poll(() => attempt('mail', 'rates')).toMatchObject({ isOverLink: true });
  expect(await attempt('mail', 'charge')).toMatch(/^permission_denied: .*refuses mail.*callers of charge/);
});

it('a route checks its caller over a link, regardless of allow.connections', async () => {
  await expect.poll(() => attempt('orders', 'ledger')).toEqual({ status: 200, isOverLink: true });
  await expect.poll(() => attempt('mail', 'ledger')).toEqual({ status: 403, isOverLink: true });
});

it('allow.connections guards the protocol of a service that also takes calls over a link', async () => {
  const dialAs = (name) => {
    const [cert, key, ca] = ['tls.crt', 'tls.key', 'ca.crt'].map((file) =>
      read(`identities/${name}/${file}`),
    );
    const socket = connect(ports.stock, '127.0.0.1', {
      cert,
      key,
      ca,
      servername: 'cluster.holdfast.internal',
    });
    onTestFinished(() => void socket.destroy());
    socket.on('error', () => {}).write(linkMagic);
  };
  const log = () => read('logs/stock-1.log');

  dialAs('orders');
  await expect.poll(log).toContain('refuses orders, which is not among allow.connections');
  expect(log()).not.toContain('own protocol reached');

  dialAs('mail');
  await expect.poll(log).toContain('own protocol reached');
});

it('only a listed service may call on behalf of a user', async () => {
  expect(await attempt('orders', 'whoami')).toBe('ada');
  expect(await attempt('mail', 'whoami')).toMatch(/^permission_denied: .*allow\.users/);
});

it('only listed services run actions and read events', async () => {
  for (const service of ['mail', 'orders']) await attempt(service, 'pay');
  const sagasOf = async (service) => (await as('operator', service, 'GET /_holdfast/transactions')).text;
  await expect.poll(() => sagasOf('mail')).toContain('allow.actions');
  await expect.poll(() => attempt('orders', 'events')).toEqual([5]);
  expect(await attempt('mail', 'events')).toEqual([]);
  await expect.poll(() => read('logs/mail-1.log')).toContain('allow.events');
});

it('a listed service cannot act as another coordinator or consumer', async () => {
  const id = '0'.repeat(32);
  const step = {
    coordinator: 'mail',
    log: id,
    id,
    step: 'a',
    action: 'hold',
    phase: 'run',
    mayRefuse: true,
  };
  const pull = { consumer: 'mail/count', names: ['a'], part: 0, parts: 1, stream: '', after: 0, waitMs: 0 };
  const refusal = { status: 403, text: expect.stringContaining('orders cannot act as mail') };
  expect(await as('orders', 'payments', 'POST /_holdfast/participant/v1', step)).toEqual(refusal);
  expect(await as('orders', 'payments', 'POST /_holdfast/events/v1/feed', pull)).toEqual(refusal);
});

it('a service registers and deregisters only as itself', async () => {
  const instance = { incarnation: 'a', host: '127.0.0.1', port: 9, state: 'starting', weight: 1 };
  const body = { ...instance, leaseMs: 1_000, sequence: 1 };
  const statusOf = async (...rest) => (await as('mail', 'registry', ...rest)).status;
  expect(await statusOf('PUT /v1/services/mail/instances/x', body)).toBe(200);
  expect(await statusOf('PUT /v1/services/payments/instances/x', body)).toBe(403);
  expect(await statusOf('DELETE /v1/services/payments/instances/payments-1?incarnation=a', {})).toBe(403);
  expect(await statusOf('POST /register', { host: '127.0.0.1:9', type: 'payments' })).toBe(403);
});

it.each([
  ['payments', 'GET /metrics'],
  ['payments', 'GET /own'],
  ['payments', 'GET /_holdfast/settings'],
  ['payments', 'GET /_holdfast/locks'],
  ['mail', 'GET /_holdfast/transactions'],
  ['gateway', 'GET /_holdfast/gateway'],
  ['collector', 'GET /v1/logs'],
])('%s serves %s to the operator, and not to a service with the key', async (service, route) => {
  expect(await as('orders', service, route)).toMatchObject({ status: 403 });
  expect(await as('operator', service, route)).toMatchObject({ status: 200 });
});

it('requireCaller admits the service that it names', async () => {
  expect(await as('mail', 'payments', 'GET /for-mail')).toEqual({ status: 200, text: 'mail' });
  expect(await as('orders', 'payments', 'GET /for-mail')).toMatchObject({ status: 403 });
});

it('the shared certificate is refused, as a client and at the start of a service', async () => {
  await expect(send('tls/cluster', 'payments', 'POST /rpc/rates', {})).rejects.toThrow();
  const startWith = (home) => {
    const [cert, key, ca] = ['tls.crt', 'tls.key', 'ca.crt'].map((file) => join(folder.data, home, file));
    const files = { HOLDFAST_TLS_CERT: cert, HOLDFAST_TLS_KEY: key, HOLDFAST_TLS_CA: ca };
    return folder.start(['run', 'payments'], { ...files, PORT: '0' });
  };
  await startWith('tls/cluster').sees(/is no service's own certificate/);
  await startWith('identities/mail').sees(/payments has the certificate of mail/);
});

it('the console works, and its token cannot be derived from the cluster key', async () => {
  const logs = (token) => fetch(`${consoleUrl.origin}/api/telemetry/logs?token=${token}`);
  const own = async () => (await logs(consoleUrl.searchParams.get('token'))).text();
  await expect.poll(own).toContain('payments');
  const derived = createHmac('sha256', read('cluster.key').trim()).update('console').digest('base64url');
  expect((await logs(derived.slice(0, 32))).status).toBe(401);
});

it('the metrics token opens the metrics without a certificate, and nothing else', async () => {
  const statusOf = async (path, token) => {
    const headers = { authorization: `Bearer ${token}`, 'x-holdfast-key': token };
    return (await fetch(`http://127.0.0.1:${ports.payments}${path}`, { headers })).status;
  };
  expect(await statusOf('/metrics', 'read-only')).toBe(200);
  expect(await statusOf('/metrics', 'another')).toBe(403);
  expect(await statusOf('/_holdfast/settings', 'read-only')).toBe(403);
});

it('the config cannot have both service identity and a shared certificate', async () => {
  const other = new TestFolder(configOf("tls: { cert: 'a', key: 'b', ca: 'c' }"));
  onTestFinished(() => other.close());
  expect(await other.run('up')).toMatchObject({ code: 1, err: expect.stringContaining('remove tls') });
});
