import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { nodeHost } from '../../foundation/host/node/index.ts';
import { Credentials, createSigningKey, Gateways, identityHeader, KeySet, TokenIssuer } from './index.ts';

const host = nodeHost({ faultsAllowed: false });

/** A stand-in that publishes its key, signs identities and records requests. */
async function startGateway() {
  const state = { keys: new KeySet([await createSigningKey()]), status: 200, requests: [] as unknown[] };
  const server = createServer(({ method, url, headers }, response) => {
    state.requests.push([method, url, headers['x-holdfast-key']]);
    response.writeHead(state.status).end(JSON.stringify(state.keys.publicKeys));
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close());
  const { port } = server.address() as AddressInfo;
  const sign = async (user: string, audience = 'orders') => {
    const issuer = new TokenIssuer('gateway', state.keys, host.clock);
    return { [identityHeader]: await issuer.issue({ user, audience, lifetimeMs: 60_000 }) };
  };
  return { state, sign, host: '127.0.0.1', port, address: `127.0.0.1:${port}` };
}

function open(variables: Record<string, string> = {}) {
  const registry = { list: (_instances: { host: string; port: number }[]): void => {} };
  const gateways = new Gateways({
    host,
    log: { warn() {} },
    env: { clusterKey: 'secret', registries: ['registry'], variables },
    discovery: {
      watch(_service, listener) {
        registry.list = (instances) => listener({ status: 'known', instances });
        listener({ status: 'asking' });
        return () => {};
      },
    },
  });
  const credentials = new Credentials({ service: 'orders', gateways, clock: host.clock });
  return { registry, gateways, credentials };
}

it('trusts the gateways that the registry lists, at once and after a restart', async () => {
  const [first, second, stranger] = [await startGateway(), await startGateway(), await startGateway()];
  const { registry, credentials } = open();
  await expect(credentials.identify(await first.sign('ada'))).rejects.toMatchObject({
    code: 'unavailable',
  });
  registry.list([first]);
  expect((await credentials.require(await first.sign('ada'))).user).toBe('ada');
  registry.list([first, second]);
  first.state.status = 503;
  expect((await credentials.require(await second.sign('bob'))).user).toBe('bob');
  expect((await credentials.require(await first.sign('cy'))).user).toBe('cy');
  const inFlight = await second.sign('di');
  second.state.keys = new KeySet([await createSigningKey()]);
  expect((await credentials.require(await second.sign('ed'))).user).toBe('ed');
  expect((await credentials.require(inFlight)).user).toBe('di');
  for (const headers of [await stranger.sign('ada'), await second.sign('ada', 'mail'), {}]) {
    await expect(credentials.require(headers)).rejects.toMatchObject({ code: 'unauthenticated' });
  }
});

it('uses GATEWAYS in place of the registry, and sends revocations with the cluster key', async () => {
  const gateway = await startGateway();
  const { gateways, credentials } = open({ GATEWAYS: ` ${gateway.address},` });
  await gateways.revoke(gateway.address, 'a/b', 1_234);
  expect(gateway.state.requests).toEqual([
    ['POST', '/_holdfast/revocations/a%2Fb?until_ms=1234', 'secret'],
  ]);
  expect((await credentials.require(await gateway.sign('ada'))).user).toBe('ada');
  expect(() => open({ GATEWAYS: 'gateway:8000' })).toThrow(/^GATEWAYS must be .*"gateway:8000"/);
});

it('trusts X-Forwarded-For only from a gateway', () => {
  const { gateways } = open({ GATEWAYS: '10.0.0.1:8000,[2001:db8::1]:8000' });
  const from = (remoteAddress: string, hops?: string) =>
    gateways.clientOf({ socket: { remoteAddress }, headers: hops ? { 'x-forwarded-for': hops } : {} });
  expect(from('::ffff:10.0.0.1', '203.0.113.7')).toBe('203.0.113.7');
  expect(from('10.0.0.1', '1.1.1.1, 203.0.113.7')).toBe('203.0.113.7');
  expect(from('10.0.0.1')).toBe('10.0.0.1');
  expect(from('10.0.0.1', '2001:db8::7')).toBe(from('10.0.0.1', '2001:db8::8'));
  expect(from('10.0.0.2', '203.0.113.7')).toBe('10.0.0.2');
  expect(from('2001:db8::2', '203.0.113.7')).toBe('2001:db8:0:0::/64');
});
