import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import tls from 'node:tls';
import { expect, it, onTestFinished } from 'vitest';
import { nodeHost } from '../../../foundation/host/node/index.ts';
import { freePort } from '../../../foundation/ports/index.ts';
import { TestCertificateAuthority } from '../../../foundation/tls/testing/index.ts';
import { RedisServer } from '../../../network/registry/testing/index.ts';
import { RedisShard } from './redis-shard.ts';

it.each([
  ['localhost', 'localhost'],
  ['127.0.0.1', false],
])('reaches Redis through a TLS proxy at %s, with the server name %s', async (host, servername) => {
  const redis = await RedisServer.start();
  const authority = new TestCertificateAuthority();
  tls.setDefaultCACertificates([authority.ca.cert]);

  const names = new Set();
  const certificate = authority.issue('proxy', { hosts: ['localhost', '127.0.0.1'] });
  const proxy = tls.createServer(certificate, (client) => {
    names.add(client.servername);
    const backend = connect(redis.port, '127.0.0.1').on('error', () => client.destroy());
    client
      .on('error', () => backend.destroy())
      .pipe(backend)
      .pipe(client);
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');

  const shard = await RedisShard.open(
    [`rediss://${host}:${proxy.address().port}`],
    'test:',
    nodeHost({ faultsAllowed: false }).clock,
  );
  onTestFinished(async () => {
    shard.close();
    proxy.close();
    authority.remove();
    await redis.close();
  });

  await expect.poll(() => shard.set('key', 'value', 60_000).then(() => shard.get('key'))).toBe('value');
  expect([...names]).toEqual([servername]);
});

async function startRedis(...options) {
  const redis = await RedisServer.start(options);
  onTestFinished(() => redis.close());
  return redis;
}

/** Returns a function that stores a new key, and resolves to `value` or to the error's message. */
async function writerAt(url) {
  const shard = await RedisShard.open([url], 'test:', nodeHost({ faultsAllowed: false }).clock);
  onTestFinished(() => shard.close());
  let count = 0;
  return () => {
    const key = String(count++);
    return shard
      .set(key, 'value', 60_000)
      .then(() => shard.get(key))
      .catch(({ message }) => message);
  };
}

it.each(['redis://127.0.0.1:6379/cache', 'redis://user:50%off@127.0.0.1:6379'])(
  'refuses %s',
  async (url) => {
    await expect(writerAt(url)).rejects.toMatchObject({ code: 'invalid_argument' });
  },
);

it('works without HELLO, and at an IPv6 address', async () => {
  const { port } = await startRedis('--rename-command', 'HELLO', '', '--bind', '::1');
  await expect.poll(await writerAt(`redis://[::1]:${port}`)).toBe('value');
});

it('follows an address to the new primary, while the former one stays up as a replica', async () => {
  const former = await startRedis();
  const next = await startRedis();
  let primary = former;
  const proxy = createServer((client) => {
    const backend = connect(primary.port, '127.0.0.1').on('error', () => client.destroy());
    client
      .on('error', () => backend.destroy())
      .pipe(backend)
      .pipe(client);
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => proxy.close());
  const write = await writerAt(`redis://127.0.0.1:${proxy.address().port}`);
  await expect.poll(write).toBe('value');

  await former.command('REPLICAOF', '127.0.0.1', String(next.port));
  primary = next;

  await expect.poll(write).toBe('value');
  expect(await next.command('DBSIZE')).toBeGreaterThan(0);
});

it.each([
  ["the cluster's name", 'localhost', 'value'],
  ["the node's address", '127.0.0.1', 'value'],
  ['another name', 'elsewhere.test', expect.stringMatching(/does not match/)],
])('checks a discovered node of a TLS cluster, whose certificate has %s', async (_what, host, outcome) => {
  const authority = new TestCertificateAuthority();
  onTestFinished(() => authority.remove());
  tls.setDefaultCACertificates([authority.ca.cert]);

  async function startNode(name, hosts) {
    const { HOLDFAST_TLS_CERT: cert, HOLDFAST_TLS_KEY: key } = authority.mount(name);
    const issued = authority.issue(name, { hosts });
    writeFileSync(cert, issued.cert);
    writeFileSync(key, issued.key);
    const tlsPort = await freePort();
    const busPort = await freePort();
    const redis = await startRedis(
      ...`--cluster-enabled yes --cluster-port ${busPort} --cluster-announce-ip 127.0.0.1`.split(' '),
      ...`--tls-port ${tlsPort} --cluster-announce-port ${tlsPort} --tls-auth-clients no`.split(' '),
      ...['--tls-cert-file', cert, '--tls-key-file', key],
    );
    return { redis, tlsPort, busPort };
  }
  const [seed, owner] = [await startNode('seed', ['localhost']), await startNode('owner', [host])];
  await owner.redis.command('CLUSTER', 'ADDSLOTSRANGE', '0', '16383');
  await seed.redis.command('CLUSTER', 'MEET', '127.0.0.1', String(owner.tlsPort), String(owner.busPort));

  await expect.poll(await writerAt(`rediss://localhost:${seed.tlsPort}`)).toEqual(outcome);
});
