import { once } from 'node:events';
import { mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { WebSocket, WebSocketServer } from 'ws';
import * as z from 'zod';
import { defineApi, implement } from '../../../application/api/index.ts';
import { defineService, startService } from '../../../application/service/index.ts';
import { after } from '../../../foundation/host/index.ts';
import { nodeHost } from '../../../foundation/host/node/index.ts';
import { createFolderWith } from '../../../foundation/typescript/testing/index.ts';
import { createSigningKey, KeySet, TokenIssuer } from '../../../network/identity/index.ts';
import { newPostgres } from '../../../storage/database/testing/postgres/index.ts';
import { fixedConfigSource } from '../config/index.ts';
import { gatewayService } from '../service.ts';
import { ownRevocationStore } from './own-database.ts';

const host = nodeHost({ faultsAllowed: false });
const keys = new KeySet([await createSigningKey()]);
const issuer = new TokenIssuer('accounts', keys, host.clock);

async function signIn(user, lifetimeMs = 60_000) {
  const token = await issuer.issue({ user, audience: 'gateway', lifetimeMs });
  return { headers: { authorization: `Bearer ${token}` } };
}

async function start(definition, variables = {}) {
  const env = { HOLDFAST_REGISTRY: 'none', LOG_LEVEL: 'silent', ...variables };
  const service = await startService(definition, { host, env });
  onTestFinished(() => service.drain(100));
  return service;
}

const revoke = (gateway, user) => fetch(`${gateway}/_holdfast/revocations/${user}`, { method: 'POST' });
const statusOf = async ({ address }, token) => (await fetch(`${address}/accounts/me`, token)).status;

const accounts = defineService({
  name: 'accounts',
  http(app, { acceptWebSockets }) {
    app.get('/.well-known/jwks.json', () => keys.publicKeys);
    app.get('/me', () => 'me');
    app.post('/sign-out', async ({ query }) => `signed out ${(await revoke(query.gateway, 'ada')).status}`);
    const sockets = new WebSocketServer({ noServer: true });
    acceptWebSockets((request, socket, head) => sockets.handleUpgrade(request, socket, head, () => {}));
  },
});

async function* ticks(_, { signal }) {
  for (let tick = 0; !signal.aborted; tick++) {
    yield tick;
    await after(host.clock, 20);
  }
}
const Inbox = defineApi('inbox', {
  follow: { http: 'GET /follow', stream: z.int(), cursor: (tick) => tick },
  reply: { http: 'GET /reply', stream: z.int() },
});
const inbox = implement(Inbox, { handlers: { follow: ticks, reply: ticks } });

async function startGateway(variables = { DATA_DIR: createFolderWith({}) }) {
  const addresses = { accounts: (await start(accounts)).address, inbox: (await start(inbox)).address };
  const routes = Object.keys(addresses).map((service) => ({
    prefix: `/${service}`,
    service,
    auth: 'optional',
  }));
  const source = fixedConfigSource({ routes, auth: { service: 'accounts' } });
  return start(
    { ...gatewayService(source, { revocations: ownRevocationStore }), addresses: () => addresses },
    variables,
  );
}

async function listen({ address }, path, token) {
  const { body } = await fetch(address + path, token);
  const stream = { reads: 0, isOver: false };
  const end = () => (stream.isOver = true);
  body.pipeTo(new WritableStream({ write: () => void stream.reads++ })).then(end, end);
  return stream;
}

async function expectFlowing(stream) {
  const { reads } = stream;
  await expect.poll(() => stream.reads > reads + 2).toBe(true);
}

const places = {
  SQLite: async () => ({ DATA_DIR: createFolderWith({}) }),
  async PostgreSQL() {
    const { place, remove } = await newPostgres();
    onTestFinished(remove);
    return { DATABASE_URL: place.url };
  },
};

describe.each(Object.entries(places))('revocations on %s', (_name, newPlace) => {
  it('reach a peer and a later gateway, and sign nobody else out', async () => {
    const place = await newPlace();
    const ada = await signIn('ada');
    const bob = await signIn('bob');
    const first = await startGateway(place);
    const peer = await startGateway(place);

    expect((await revoke(first.address, 'ada')).status).toBe(204);
    await first.drain(100);
    const later = await startGateway(place);

    expect([await statusOf(later, ada), await statusOf(later, bob)]).toEqual([401, 200]);
    expect(await statusOf(later, await signIn('ada'))).toBe(200);
    await expect.poll(() => statusOf(peer, ada)).toBe(401);
  });
});

it('responds 503 only to requests with a token, until the revocations can be read', async () => {
  const file = join(createFolderWith({}), 'blocked');
  mkdirSync(file);
  const gateway = await startGateway({ DATABASE_FILE: file });
  const ada = await signIn('ada');

  expect([await statusOf(gateway, ada), await statusOf(gateway)]).toEqual([503, 200]);
  expect((await revoke(gateway.address, 'bob')).ok).toBe(false);
  rmSync(file, { recursive: true });
  await expect.poll(() => statusOf(gateway, ada)).toBe(200);
});

it("ends a revoked user's streams and WebSockets, but not the request that signs out", async () => {
  const gateway = await startGateway();
  const ada = await signIn('ada');
  const streams = [await listen(gateway, '/inbox/follow', ada), await listen(gateway, '/inbox/reply', ada)];
  const others = await listen(gateway, '/inbox/reply', await signIn('bob'));
  const socket = new WebSocket(`${gateway.address}/accounts/chat`, ada);
  await once(socket, 'open');
  const closed = once(socket, 'close');

  const signOut = `${gateway.address}/accounts/sign-out?gateway=${gateway.address}`;
  expect(await (await fetch(signOut, { method: 'POST', ...ada })).text()).toBe('signed out 204');

  expect((await closed)[0]).toBe(1008);
  await expect.poll(() => streams.every(({ isOver }) => isOver)).toBe(true);
  await expectFlowing(others);
});

it('breaks off only a resumable stream when its token expires', async () => {
  const gateway = await startGateway();
  const ada = await signIn('ada', 0);
  const [resumable, reply] = [
    await listen(gateway, '/inbox/follow', ada),
    await listen(gateway, '/inbox/reply', ada),
  ];
  await expectFlowing(resumable);

  await expect.poll(() => resumable.isOver).toBe(true);

  await expect.poll(() => statusOf(gateway, ada)).toBe(401);
  await expectFlowing(reply);
});

it('fails the start of a gateway that would leave its revocations behind', async () => {
  const home = { HOLDFAST_DATA_FOLDER: createFolderWith({}), DATA_DIR: createFolderWith({}) };
  await (await startGateway(home)).drain(100);
  const { env, remove } = await newPostgres();
  onTestFinished(remove);

  await expect(startGateway({ ...home, ...env })).rejects.toThrow(/db copy.*db accept gateway/);
});
