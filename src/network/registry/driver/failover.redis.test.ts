import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import tls from 'node:tls';
import { expect, it, onTestFinished, vi } from 'vitest';
import { after } from '../../../foundation/host/index.ts';
import { freePort } from '../../../foundation/ports/index.ts';
import { limits } from '../limits.ts';
import { testHost } from '../testing/redis.ts';
import { RedisServer } from '../testing/redis-server.ts';
import { RegistryStoreTestClient } from '../testing/store-stage.ts';
import { redisAddress } from './redis/address.ts';
import { RedisStore } from './redis-store.ts';

const until = (check: () => unknown) => vi.waitFor(check, { timeout: 60_000, interval: 20 });
// Promise: the registry recovers within 5 s once its address names the new primary.
const withinRecovery = (check: () => unknown) => vi.waitFor(check, { timeout: 5_000, interval: 20 });

async function startServer(...options: string[]): Promise<RedisServer> {
  const server = await RedisServer.start(['--repl-diskless-sync-delay', '0', ...options]);
  onTestFinished(() => server.close());
  return server;
}

async function openSession(url: string): Promise<RegistryStoreTestClient> {
  const store = new RedisStore({ host: testHost, address: redisAddress(url), warmingMs: 0 });
  onTestFinished(() => store.close());
  await store.begun();
  const stage = {
    store,
    events: [],
    holdMs: limits.massExpiryHoldMs,
    recoverMs: limits.massExpiryRecoverMs,
    pass: (ms: number) => after(testHost.clock, ms),
    until: async (condition: () => boolean) => void (await until(() => expect(condition()).toBe(true))),
    stall: async () => {},
    close: async () => {},
  };
  return new RegistryStoreTestClient(stage, 60_000);
}

/** Relays the connections of `server` to the Redis that `target` names when each is opened. */
async function relay(server: Server, event: string, target: () => RedisServer): Promise<number> {
  server.on(event, (client: Socket) => {
    const redis = connect(target().port, '127.0.0.1');
    client.pipe(redis).pipe(client);
    for (const socket of [client, redis])
      socket.on('error', () => (socket === client ? redis : client).destroy());
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return (server.address() as AddressInfo).port;
}

it.each([
  ['a replica of its successor', (port: number) => ['REPLICAOF', '127.0.0.1', String(port)], false],
  ['a replica that is cut off', (port: number) => ['REPLICAOF', '127.0.0.1', String(port)], true],
  ['a primary without replicas', () => ['CONFIG', 'SET', 'min-replicas-to-write', '1'], true],
])('recovers within 5 s when the primary becomes %s', async (_what, demote, isCutOff) => {
  const old = await startServer();
  const next = await startServer('--replicaof', '127.0.0.1', String(old.port));
  let primary = old;
  const port = await relay(createServer(), 'connection', () => primary);
  const session = await openSession(`redis://127.0.0.1:${port}`);
  await session.put('a-1', 'i1');
  await until(async () => expect(await next.command('HLEN', 'holdfast:registry:instances')).toBe(1));

  await next.command('REPLICAOF', 'NO', 'ONE');
  if (isCutOff) await old.command('CONFIG', 'SET', 'masterauth', 'wrong', 'masteruser', 'nobody');
  await old.command(...demote(next.port));
  // The address switches to the new primary later, as a DNS record does. Open connections stay on the old
  // primary.
  await until(async () => expect((await session.answerToPut('a-2', 'i2')).result).toBe('unavailable'));
  await after(testHost.clock, 500);
  primary = next;

  await withinRecovery(async () => {
    await session.put('a-2', 'i2');
    expect(await session.ids()).toMatch(/a-1.*a-2/);
  });
  // Only this query's connection is left on the old primary, so the change feed has moved too.
  await withinRecovery(async () =>
    expect(await old.command('CLIENT', 'LIST')).not.toMatch(/cmd=(xread|eval)/),
  );
});

it('authenticates as a Redis user with the documented permissions, over TLS with a private CA', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-tls-'));
  const trusted = tls.getCACertificates();
  onTestFinished(() => {
    tls.setDefaultCACertificates(trusted);
    rmSync(folder, { recursive: true });
  });
  const [key, cert] = [join(folder, 'key.pem'), join(folder, 'cert.pem')];
  const request = 'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=localhost';
  const names = ['-addext', 'subjectAltName=DNS:localhost,IP:127.0.0.1'];
  execFileSync('openssl', [...request.split(' '), ...names, '-keyout', key, '-out', cert], {
    stdio: 'ignore',
  });
  const port = await freePort();
  const files = ['--tls-cert-file', cert, '--tls-key-file', key, '--tls-auth-clients', 'no'];
  const server = await startServer('--tls-port', String(port), ...files);
  const rights = '~holdfast:registry:* +@all -@dangerous +info'.split(' ');
  await server.command('ACL', 'SETUSER', 'registry', 'on', '>p@ss/w%rd', ...rights);
  await server.command('CONFIG', 'SET', 'requirepass', 'other');
  const user = `registry:${encodeURIComponent('p@ss/w%rd')}`;
  // A session begins before its first handshake has ended, if that is slow.
  const expectRefusal = async (url, reason) => {
    const session = await openSession(url);
    await expect.poll(async () => (await session.answerToPut('a-0', 'i0')).why).toContain(reason);
  };
  const connect = async (url) => {
    const session = await openSession(url);
    await expect.poll(() => session.list()).toMatchObject({ result: 'listing' });
    return session;
  };

  await expectRefusal(`rediss://${user}@127.0.0.1:${port}`, 'NODE_EXTRA_CA_CERTS');
  tls.setDefaultCACertificates([readFileSync(cert)]);
  await expectRefusal(`rediss://registry:wrong@127.0.0.1:${port}`, 'refuses the user or the password');
  await (await connect(`rediss://${user}@127.0.0.1:${port}/2`)).put('a-1', 'i1');
  expect(await (await connect(`rediss://:other@127.0.0.1:${port}/2`)).ids()).toContain('a-1');

  const byName = tls.createServer({ key: readFileSync(key), cert: readFileSync(cert) });
  const named = once(byName, 'secureConnection');
  await openSession(`rediss://${user}@localhost:${await relay(byName, 'secureConnection', () => server)}`);
  expect((await named)[0].servername).toBe('localhost');
});
