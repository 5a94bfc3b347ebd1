import type { IncomingHttpHeaders } from 'node:http';
import { request } from 'undici';
import { describe, expect, it } from 'vitest';
import { type RunningService, startService } from '../../application/service/index.ts';
import { nodeHost } from '../../foundation/host/node/index.ts';
import {
  createSigningKey,
  identityHeader,
  KeySet,
  KeySource,
  type PublicKeys,
  TokenIssuer,
  TokenVerifier,
} from '../../network/identity/index.ts';
import type { GatewayConfig } from '../../operations/topology/index.ts';
import { fixedConfigSource } from './config/index.ts';
import type { RevocationStore } from './revocations/store.ts';
import { gatewayService } from './service.ts';
import { addCleanup, startHttpUpstream } from './testing/stage.ts';

const host = nodeHost({ faultsAllowed: false });

interface ServeOptions {
  readonly env?: Record<string, string>;
  readonly config?: object;
  readonly revocations?: RevocationStore;
}

/** Starts a gateway that trusts the tokens of `authen`. Its services echo the request headers. */
async function serve(options: ServeOptions = {}) {
  const keys = new KeySet([await createSigningKey()]);
  const issuer = new TokenIssuer('authen', keys, host.clock);
  const { port } = await startHttpUpstream(({ url, headers }, response) => {
    response.end(JSON.stringify(url === '/.well-known/jwks.json' ? keys.publicKeys : headers));
  });
  const config: GatewayConfig = {
    routes: [
      { prefix: '/shop', service: 'shop', auth: 'required' },
      { prefix: '/window', service: 'shop', auth: 'optional' },
      { prefix: '/open', service: 'shop' },
      { prefix: '/old', service: 'shop', auth: 'required', errors: 'detail' },
    ],
    auth: { service: 'authen' },
    ...options.config,
  };
  const address = `http://127.0.0.1:${port}`;
  const definition = {
    ...gatewayService(fixedConfigSource(config), { revocations: () => options.revocations }),
    addresses: () => ({ authen: address, shop: address }),
  };
  const service = await startService(definition, {
    host,
    env: { HOLDFAST_REGISTRY: 'none', LOG_LEVEL: 'silent', ...options.env },
  });
  addCleanup(() => service.drain(100));
  const issue = (user = '7', lifetimeMs = 60_000): Promise<string> =>
    issuer.issue({ user, audience: 'gateway', lifetimeMs, claims: { role: 'admin' } });
  return { service, issue };
}

async function ask(service: RunningService, path: string, headers: Record<string, string> = {}) {
  const reply = await fetch(service.address + path, { headers });
  return { status: reply.status, body: (await reply.json()) as never, headers: reply.headers };
}

const bearer = (token: string) => ({ authorization: `Bearer ${token}` });

describe('client identity', () => {
  it('sends the service a signed identity for a verified token', async () => {
    const { service, issue } = await serve();
    for (let time = 0; time < 2; time++) {
      const { status, body } = await ask(service, '/shop/x', bearer(await issue()));
      expect(status).toBe(200);
      const pass = (body as IncomingHttpHeaders)[identityHeader] as string;
      const keys = new KeySource(async () => {
        const reply = await fetch(`${service.address}/_holdfast/identity-keys`);
        return (await reply.json()) as PublicKeys;
      }, host.clock);
      const verifier = new TokenVerifier({ issuer: 'gateway', audience: 'shop', keys, clock: host.clock });
      expect(await verifier.verify(pass)).toMatchObject({ user: '7', claims: { role: 'admin' } });
    }
  });

  it('strips identity headers that a client forges', async () => {
    const { service } = await serve();
    const forged = { [identityHeader]: 'x.y.z', 'x-user': '1', X_Holdfast_Identity: 'x.y.z' };
    for (const path of ['/window/x', '/open/x']) {
      const { status, body } = await ask(service, path, forged);
      const heard = Object.keys(body);
      expect([status, heard.filter((name) => /identity|user$/.test(name))]).toEqual([200, []]);
    }
  });

  it('returns 401 for a missing required token, and for a bad one unless auth is none', async () => {
    const { service, issue } = await serve();
    const none = await ask(service, '/shop/x');
    expect([none.status, none.headers.get('www-authenticate')]).toEqual([401, 'Bearer']);
    expect((await ask(service, '/old/x')).body).toEqual({ detail: 'No auth. credentials provided.' });
    const expired = await issue('7', -60_000);
    for (const path of ['/old/x', '/old/x?again']) {
      const { status, body } = await ask(service, path, bearer(expired));
      expect([status, body]).toEqual([401, { detail: 'Invalid auth. credentials.' }]);
    }
    expect((await ask(service, '/window/x', bearer('nonsense'))).status).toBe(401);
    expect((await ask(service, '/window/x', { authorization: 'Basic eDp5' })).status).toBe(401);
    expect((await ask(service, '/open/x', bearer('nonsense'))).status).toBe(200);
  });

  it('rejects a token after its user is revoked', async () => {
    const { service, issue } = await serve({ env: { CLUSTER_KEY: 'secret' } });
    const token = await issue();
    expect((await ask(service, '/shop/x', bearer(token))).status).toBe(200);
    const revoke = (key: string, query = '') =>
      fetch(`${service.address}/_holdfast/revocations/7${query}`, {
        method: 'POST',
        headers: { 'x-holdfast-key': key },
      });
    expect((await revoke('guess')).status).toBe(401);
    expect((await ask(service, '/shop/x', bearer(token))).status).toBe(200);
    expect((await revoke('secret')).status).toBe(204);
    expect((await ask(service, '/shop/x', bearer(token))).status).toBe(401);
    expect((await ask(service, '/shop/x', bearer(await issue('8')))).status).toBe(200);
    // A revocation that arrives late, or from a fast clock, does not affect tokens issued afterwards.
    const [untilMs, issued] = [Math.floor(host.clock.wallMs()) - 1, await issue()];
    expect((await revoke('secret', `?until_ms=${untilMs}`)).status).toBe(204);
    expect((await ask(service, '/shop/x', bearer(issued))).status).toBe(200);
    expect((await revoke('secret', '?until_ms=999999999999999')).status).toBe(204);
    expect((await ask(service, '/shop/x', bearer(issued))).status).toBe(401);
    expect((await ask(service, '/shop/x', bearer(await issue()))).status).toBe(200);
    expect((await revoke('secret', '?until_ms=soon')).status).toBe(400);
  });

  it('applies the revocations of its store, and adds its own', async () => {
    const added: string[] = [];
    const revocations: RevocationStore = {
      follow: async (apply) => apply('7', host.clock.wallMs() + 3_600_000),
      add: async (user) => void added.push(user),
    };
    const { service, issue } = await serve({ revocations });

    await fetch(`${service.address}/_holdfast/revocations/8`, { method: 'POST' });

    const { status } = await ask(service, '/shop/x', bearer(await issue('7')));
    expect({ status, added }).toEqual({ status: 401, added: ['8'] });
  });

  it("refuses a user's token on its own internal routes", async () => {
    const { service, issue } = await serve({ env: { CLUSTER_KEY: 'secret' } });
    const headers = bearer(await issue());

    for (const path of ['/_holdfast/gateway', '/_holdfast/transactions', '/metrics']) {
      const response = await fetch(service.address + path, { headers });
      expect.soft(response.status, path).toBe(401);
    }
  });

  it.each([
    [{ AUTH: 'lab' }, 200],
    [{ AUTH: 'lab', HOLDFAST_LAB: 'on' }, 421],
    [{ AUTH: 'lab', HOLDFAST_LAB: 'container' }, 421],
  ])("with %j, responds %i to a foreign Host, and serves a container's name", async (env, status) => {
    const { service } = await serve({ env });
    const statuses = [];
    for (const host of ['site.example', 'gateway:8000']) {
      const { statusCode, body } = await request(`${service.address}/shop/x`, { headers: { host } });
      await body.dump();
      statuses.push(statusCode);
    }
    expect(statuses).toEqual([status, 200]);
  });

  it('trusts x-user in lab mode, which is allowed only on loopback', async () => {
    const { service } = await serve({ env: { AUTH: 'lab' } });
    const { status, body } = await ask(service, '/shop/x', { 'x-user': '3' });
    expect([status, (body as IncomingHttpHeaders)['x-user']]).toEqual([200, '3']);
    await expect(serve({ env: { AUTH: 'lab', HOST: '0.0.0.0' } })).rejects.toThrow(
      'for this machine alone',
    );
    await expect(serve({ env: { AUTH: 'open' } })).rejects.toThrow('AUTH must be lab');
  });

  it('accepts X-Forwarded headers only from a trusted proxy', async () => {
    const said = {
      'x-forwarded-for': '203.0.113.7',
      'x-forwarded-proto': 'https',
      'x-forwarded-host': 'shop',
    };
    const { service } = await serve();
    const { body } = await ask(service, '/open/x', said);
    expect(body).toMatchObject({ 'x-forwarded-for': '127.0.0.1', 'x-forwarded-proto': 'http' });
    const marker = 'x-holdfast-untrusted-proxy';
    expect(body[marker]).toBe('127.0.0.1');
    expect((await ask(service, '/open/x', { [marker]: 'forged' })).body[marker]).toBeUndefined();
    const { service: behind } = await serve({ config: { trustedPeers: ['127.0.0.0/8'] } });
    expect((await ask(behind, '/open/x', said)).body[marker]).toBeUndefined();
    expect((await ask(behind, '/open/x', said)).body).toMatchObject({
      ...said,
      'x-forwarded-for': '203.0.113.7, 127.0.0.1',
    });
  });
});

describe('CORS', () => {
  it('passes the origin to the service only if the route allows it', async () => {
    const { service } = await serve({
      config: { defaults: { cors: { origins: ['https://shop.example'] } } },
    });
    const name = 'x-holdfast-allowed-origin';
    const told = async (origin: string) =>
      (await ask(service, '/open', { origin, [name]: origin })).body[name];
    expect(await told('https://shop.example')).toBe('https://shop.example');
    expect(await told('https://other.example')).toBeUndefined();
  });

  it("responds to a preflight, and grants access only to the route's origins", async () => {
    const cors = { origins: ['https://shop.example'], headers: ['authorization'] };
    const { service } = await serve({ config: { defaults: { cors } } });
    const asked = await fetch(`${service.address}/shop/x`, {
      method: 'OPTIONS',
      headers: { origin: 'https://shop.example', 'access-control-request-method': 'GET' },
    });
    expect([asked.status, asked.headers.get('access-control-allow-origin')]).toEqual([
      204,
      'https://shop.example',
    ]);
    const refused = await ask(service, '/shop/x', { origin: 'https://shop.example' });
    const allowed = 'access-control-allow-origin';
    expect([refused.status, refused.headers.get(allowed)]).toEqual([401, 'https://shop.example']);
    const other = await ask(service, '/open/x', { origin: 'https://evil.example' });
    expect([other.status, other.headers.get(allowed), other.headers.get('vary')]).toEqual([
      200,
      null,
      'origin',
    ]);
  });
});
