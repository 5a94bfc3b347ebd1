import { once } from 'node:events';
import { connect } from 'node:net';
import tls from 'node:tls';
import { expect, it, onTestFinished } from 'vitest';
import { nodeHost } from '../../../foundation/host/node/index.ts';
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
