import * as http2 from 'node:http2';
import { decodeJwt, exportJWK, generateKeyPair, SignJWT } from 'jose';
import { describe, expect, it } from 'vitest';
import { startUnderTest } from '../../application/service/testing/index.ts';
import { frameOf, grpcService } from '../../network/grpc/index.ts';
import { stringGrpcServiceDescriptor } from '../../network/grpc/testing/index.ts';
import { identityHeader } from '../../network/identity/index.ts';
import { fixedConfigSource } from './config/index.ts';
import { postGrpcRequest } from './grpc/testing/stage.ts';
import { gatewayService } from './service.ts';
import { addCleanup, startHttpUpstream } from './testing/stage.ts';

const issuer = 'https://login.example/';
const groups = Array.from({ length: 200 }, () => crypto.randomUUID());

/** A mock identity provider with two keys, a gateway that trusts it, and an HTTP and a gRPC service. */
async function serve(alg = 'ES256', keysPath = '/keys', expected = {}) {
  const [former, current] = [await generateKeyPair(alg), await generateKeyPair(alg)];
  const keys = [
    { ...(await exportJWK(former.publicKey)), kid: 'k0' },
    { ...(await exportJWK(current.publicKey)), kid: 'k1' },
  ];
  const { port } = await startHttpUpstream(({ url = '', headers }, response) => {
    const documents = {
      '/keys': { keys },
      '/discovery': { issuer, jwks_uri: `${issuer}keys` },
      '/empty': {},
    };
    if (url === '/missing') response.statusCode = 404;
    response.end(url === '/page' ? '<html>' : JSON.stringify(documents[url as never] ?? headers));
  });
  const rpc = await startUnderTest({
    grpc: () => [
      grpcService(stringGrpcServiceDescriptor('test.Rpc', [{ name: 'Say' }]), { say: () => ({}) } as never),
    ],
  });
  addCleanup(() => rpc.stop());
  const address = `http://127.0.0.1:${port}`;
  const source = fixedConfigSource({
    routes: [
      { prefix: '/shop', service: 'shop' },
      { prefix: '/never', service: 'shop', forwardToken: false },
      { prefix: '/test.Rpc', keepPrefix: true, service: 'rpc', forwardToken: true },
    ],
    defaults: { auth: 'required' },
    auth: { jwksUrl: address + keysPath, issuer, audience: 'shop', ...expected },
  });
  const front = await startUnderTest({
    ...gatewayService(source),
    addresses: () => ({ shop: address, rpc: rpc.service.address }),
  });
  addCleanup(() => front.stop());
  const sign = (claims = {}, header = {}) => {
    const nowS = Math.floor(Date.now() / 1_000);
    return new SignJWT({
      iss: issuer,
      aud: ['other', 'shop'],
      sub: 'ann',
      iat: nowS,
      exp: nowS + 600,
      ...claims,
    })
      .setProtectedHeader({ alg, kid: 'k1', typ: 'at+jwt', ...header })
      .sign(current.privateKey);
  };
  const ask = (token: string, path = '/shop/') =>
    fetch(front.url(path), { headers: { authorization: `Bearer ${token}` } });
  return {
    front,
    sign,
    ask,
    logged: () => front.logged.filter((line) => /token rejected|keys unavailable/.test(line)),
  };
}

describe("an identity provider's token", () => {
  it.each(['RS256', 'RS384', 'RS512', 'PS256', 'PS384', 'PS512', 'ES256', 'ES384', 'ES512', 'EdDSA'])(
    'accepts a token signed with %s',
    async (alg) => {
      const { sign, ask } = await serve(alg);
      expect((await ask(await sign())).status).toBe(200);
    },
  );

  it('accepts a token without iat, without kid, or with a numeric sub', async () => {
    const { sign, ask } = await serve();
    for (const token of [sign({ iat: undefined }), sign({}, { kid: undefined }), sign({ sub: 7 })]) {
      expect((await ask(await token)).status).toBe(200);
    }
  });

  it('rejects a token without iat after a revocation', async () => {
    const { front, sign, ask, logged } = await serve();
    await fetch(front.url('/_holdfast/revocations/ann'), { method: 'POST' });
    expect((await ask(await sign({ iat: undefined }))).status).toBe(401);
    expect(logged().join()).toContain('no iat or nbf');
  });

  it('reaches HTTP and gRPC services within their header limits with 200 groups', async () => {
    const { front, sign, ask } = await serve();
    const token = await sign({ groups });
    expect(token.length).toBeGreaterThan(10_000);
    const heard = (await (await ask(token)).json()) as Record<string, string>;
    expect(decodeJwt(heard[identityHeader] ?? '')).toMatchObject({ sub: 'ann', groups });
    const session = http2.connect(front.service.address);
    addCleanup(() => session.destroy());
    const headers = { ':path': '/test.Rpc/Say', authorization: `Bearer ${token}` };
    expect(
      (await postGrpcRequest(session, headers, frameOf(new Uint8Array()))).trailers?.['grpc-status'],
    ).toBe('0');
  });

  it('forwards a small token to the service, unless forwardToken is false', async () => {
    const { sign, ask } = await serve();
    const token = await sign();
    expect(await (await ask(token)).json()).toHaveProperty('authorization', `Bearer ${token}`);
    expect(await (await ask(token, '/never/')).json()).not.toHaveProperty('authorization');
  });
});

describe('authentication log', () => {
  it('says why tokens are rejected, once for each kind of reason, without the token', async () => {
    const { sign, ask, logged } = await serve();
    const shared = new SignJWT({}).setProtectedHeader({ alg: 'HS256' }).sign(new Uint8Array(32));
    const cases = [
      [await sign({ exp: 1 }), 'expired'],
      [await sign({ nbf: Date.now() / 1_000 + 300 }), 'check the clocks'],
      [await sign({ aud: 'bank' }), /audience is .*bank.*shop/],
      [await sign({ iss: 'https://login.example' }), 'differ only by a trailing slash'],
      [await sign({ sub: undefined }), /has no .*sub.* claim/],
      [await sign({}, { kid: 'k9' }), /no ES256 key with kid .*k9/],
      [await sign({}, { kid: 'k0' }), 'signature does not match'],
      [await shared, /signed with .*HS256/],
      ['opaque-token', 'not a signed JWT'],
    ] as const;
    for (const [token, reason] of cases) {
      expect((await ask(token)).status).toBe(401);
      expect(logged().at(-1)).toMatch(reason);
      expect(logged().at(-1)).not.toContain(token.slice(-12));
    }
    for (let exp = 2; exp < 10; exp++) await ask(await sign({ exp }));
    expect(logged()).toHaveLength(cases.length);
  });

  it.each([
    ['/discovery', `discovery document, not a key set: set jwksUrl to its jwks_uri, ${issuer}keys`],
    ['/empty', 'not a JSON Web Key Set'],
    ['/page', 'not JSON'],
    ['/missing', 'status 404'],
  ])('diagnoses a jwksUrl that leads to %s', async (path, reason) => {
    const { sign, ask, logged } = await serve('ES256', path);
    for (let time = 0; time < 2; time++) expect((await ask(await sign())).status).toBe(503);
    expect(logged()).toEqual([expect.stringContaining(reason)]);
    expect(logged()[0]).toContain(path);
  });
});

it('accepts a token without aud only from an authorized party', async () => {
  const { sign, ask, logged } = await serve('ES256', '/keys', {
    audience: false,
    authorizedParties: ['web'],
  });
  const statusOf = async (claims) => (await ask(await sign({ aud: undefined, ...claims }))).status;

  expect([await statusOf({ azp: 'web' }), await statusOf({ client_id: 'web' })]).toEqual([200, 200]);
  const others = [
    { azp: 'other' },
    {},
    { azp: ['web'] },
    { azp: 'other', client_id: 'web' },
    { azp: 'web', aud: 'api' },
  ];
  for (const claims of others) expect(await statusOf(claims), JSON.stringify(claims)).toBe(401);
  expect(logged().join()).toContain('is not among authorizedParties');
});

it('checks azp beside an audience', async () => {
  const { sign, ask } = await serve('ES256', '/keys', { authorizedParties: ['web'] });
  expect((await ask(await sign({ azp: 'web' }))).status).toBe(200);
  expect((await ask(await sign({ azp: 'other' }))).status).toBe(401);
  expect((await ask(await sign({ azp: 'web', aud: undefined }))).status).toBe(401);
});
