import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { startService } from '../../application/service/index.ts';
import { nodeHost } from '../../foundation/host/node/index.ts';
import { createSigningKey, KeySet, TokenIssuer } from '../../network/identity/index.ts';
import {
  fixedConfigSource,
  type GatewayConfigSource,
  type GatewayRules,
  openGatewayConfigSource,
} from './config/index.ts';
import { gatewayService } from './service.ts';
import { addCleanup, startHttpUpstream } from './testing/stage.ts';

it('enforces its route rules, and applies new ones when the config file changes', async () => {
  const { port } = await startHttpUpstream((request, response) => response.end(request.url));
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-gateway-'));
  addCleanup(() => rmSync(folder, { recursive: true }));
  const file = join(folder, 'gateway.json');
  const rate = { perS: 0.01, burst: 1 };
  const write = (...routes: object[]) =>
    writeFileSync(file, JSON.stringify(routes.map((route) => ({ service: 'up', ...route }))));
  write({ prefix: '/a', methods: ['GET'] }, { prefix: '/b', rateLimit: rate, errors: 'detail' });
  const source = await openGatewayConfigSource({ HOLDFAST_GATEWAY_CONFIG: file });
  const service = await startService(
    { ...gatewayService(source), addresses: () => ({ up: `http://127.0.0.1:${port}` }) },
    { host: nodeHost({ faultsAllowed: false }), env: { HOLDFAST_REGISTRY: 'none', LOG_LEVEL: 'silent' } },
  );
  addCleanup(() => service.drain(100));
  const ask = async (path: string, method = 'GET') => {
    const reply = await fetch(service.address + path, { method });
    return [reply.status, await reply.text()];
  };
  expect(await ask('/a/x')).toEqual([200, '/x']);
  expect((await ask('/a/x', 'PUT'))[0]).toBe(405);
  expect((await ask('/a//x'))[0]).toBe(400);
  expect(await ask('/b/x')).toEqual([200, '/x']);
  expect(await ask('/b/x')).toEqual([429, '{"detail":"Too many requests."}']);
  write({ path: '/a/:id' }, { prefix: '/b', rateLimit: rate });
  await expect.poll(() => ask('/a/x')).toEqual([200, '/a/x']);
  expect((await ask('/b/x'))[0]).toBe(429);
  const [, state] = await ask('/_holdfast/gateway');
  expect(JSON.parse(String(state))).toMatchObject({
    routes: [
      { name: '/a/:id', service: 'up', timeoutMs: 6_000, rateLimit: { perS: 1_000 } },
      { name: '/b/*', rateLimit: { perS: 0.01, burst: 1 } },
    ],
    file: { file, refused: null },
  });
});

it('serves a request whose route loses its rate limit during authentication', async () => {
  const asked = Promise.withResolvers<void>();
  const answer = Promise.withResolvers<void>();
  const keys = new KeySet([await createSigningKey()]);
  const { port } = await startHttpUpstream(async (request, response) => {
    if (request.url !== '/.well-known/jwks.json') {
      response.end('welcome');
      return;
    }
    asked.resolve();
    await answer.promise;
    response.end(JSON.stringify(keys.publicKeys));
  });
  const rulesWith = (terms: object): GatewayRules =>
    fixedConfigSource({
      routes: [{ prefix: '/up', service: 'up', auth: 'required', ...terms }],
      auth: { service: 'up' },
    }).rules;
  let change = (_rules: GatewayRules): void => {};
  const source: GatewayConfigSource = {
    rules: rulesWith({ rateLimit: { perS: 1 } }),
    watch: ({ changed }) => {
      change = changed;
    },
    close: () => {},
  };
  const host = nodeHost({ faultsAllowed: false });
  const service = await startService(
    { ...gatewayService(source), addresses: () => ({ up: `http://127.0.0.1:${port}` }) },
    { host, env: { HOLDFAST_REGISTRY: 'none', LOG_LEVEL: 'silent' } },
  );
  addCleanup(() => service.drain(100));
  const issuer = new TokenIssuer('up', keys, host.clock);
  const token = await issuer.issue({ user: '7', audience: 'gateway', lifetimeMs: 60_000 });
  const reply = fetch(`${service.address}/up`, { headers: { authorization: `Bearer ${token}` } });
  await asked.promise;
  change(rulesWith({ rateLimit: false }));
  answer.resolve();
  expect(await (await reply).text()).toBe('welcome');
});
