import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { createClient } from '@connectrpc/connect';
import { createCalls, fixedDiscovery, instanceAt } from 'holdfast/calls';
import { newSqlite, type TestPlace } from 'holdfast/database/testing';
import { nodeHost } from 'holdfast/host/node';
import { createSigningKey, identityHeader, KeySet, TokenIssuer } from 'holdfast/identity';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Authen } from '../contracts/gen/authen_pb.js';
import { badTokens, forgedToken } from './testing/bad-tokens.ts';
import { AuthenInstances, clusterKey, type SignedInTestUser } from './testing/instances.ts';

const host = nodeHost({ faultsAllowed: false });
const { clock } = host;
const invalid = [401, { detail: 'Invalid auth. credentials.' }];

let place: TestPlace;
let authen: AuthenInstances;

beforeAll(async () => {
  place = await newSqlite();
  authen = await AuthenInstances.start(place, {
    env: { SLEEP_DURATION_S: '0.05', PASSWORD_MEMORY_KIB: '8' },
  });
});
afterAll(() => authen?.stop());

const bearer = (token: string) => ({ authorization: `Bearer ${token}` });

async function answerTo(headers: Readonly<Record<string, string>>, path = '/utilities/check?user_id=1') {
  const { status, body } = await authen.ask('GET', path, { headers });
  return [status, body];
}

const forged = (content: object, { id }: SignedInTestUser) =>
  forgedToken(place.place, { user: String(id), ...content });

describe('a token', () => {
  it('a token is refused when it is forged or invalid in any way', async () => {
    const other = await authen.join('other');
    const anna = await authen.join('anna');
    const bad = await badTokens(place.place, anna.token, other.id);
    for (const [what, token] of bad) {
      expect([what, ...(await answerTo(bearer(token)))]).toEqual([what, ...invalid]);
    }
    expect(await answerTo({ authorization: `Basic ${anna.token}` })).toEqual(invalid);
    expect((await answerTo(bearer(await forged({}, anna))))[0]).toBe(200);
  });

  it('a token is not accepted as a gateway identity token, and X-User is ignored', async () => {
    const { id, token } = await authen.join('ben');
    const none = [401, { detail: 'No auth. credentials provided.' }];
    expect(await answerTo({ 'x-user': String(id) })).toEqual(none);
    expect(await answerTo({ [identityHeader]: token })).toEqual(invalid);
    expect(await answerTo({ [identityHeader]: token, ...bearer('hello') })).toEqual(invalid);
    expect((await answerTo({ [identityHeader]: 'of a gateway not known yet', ...bearer(token) }))[0]).toBe(
      200,
    );
  });

  it('a token can be exchanged for a new one', async () => {
    const carl = await authen.join('carl');
    const { status, body } = await authen.ask('POST', '/authen/refresh', { headers: carl.headers });
    expect([status, body]).toEqual([200, { user_id: carl.id, token: expect.any(String) }]);
    expect((await answerTo(bearer((body as SignedInTestUser).token)))[0]).toBe(200);
    const old = await forged({ claims: { session: 0, auth_time: 1 } }, carl);
    const late = await authen.ask('POST', '/authen/refresh', { headers: bearer(old) });
    expect([late.status, late.body]).toEqual(invalid);
  });

  it('a token is revoked by a password change or a sign-out', async () => {
    const dora = await authen.join('dora');
    const change = (body: object) =>
      authen.ask('POST', '/authen/password', { headers: dora.headers, body });
    expect((await change({ password: 'wrong', new_password: 'new' })).body).toEqual({
      detail: 'Invalid credentials.',
    });
    expect((await change({ password: 'secret of dora' })).body).toEqual({
      new_password: ['This field is required.'],
    });
    expect((await answerTo(dora.headers))[0]).toBe(200);
    expect((await change({ password: 'secret of dora', new_password: 'new' })).status).toBe(204);
    expect(await answerTo(dora.headers)).toEqual(invalid);
    await expect(authen.signIn('dora')).rejects.toThrow('Invalid credentials.');
    const again = { username: 'dora', password: 'new' };
    const { body } = await authen.ask('POST', '/authen/signin', { body: again });
    const headers = bearer((body as SignedInTestUser).token);
    expect((await answerTo(headers))[0]).toBe(200);
    expect((await authen.ask('POST', '/authen/signout', { headers })).status).toBe(204);
    expect(await answerTo(headers)).toEqual(invalid);
  });
});

describe('a way into an account', () => {
  const statusOf = async (path: string, request: object) =>
    (await authen.ask('POST', path, request)).status;
  const tokenIn = ({ body }) => new URL(body.url).hash.slice(1);

  it('a password link works once, and ends the sessions and the remembered devices', async () => {
    const owner = await authen.joinAsAdmin('ida');
    const { id, headers } = await authen.join('jon');
    const remembered = await authen.ask('POST', '/authen/device', { headers });
    const [cookie] = remembered.headers.get('set-cookie').split(';');
    const resume = () => statusOf('/authen/device/token', { headers: { cookie } });
    const token = tokenIn(await authen.ask('POST', `/users/${id}/password-link`, owner));
    const reset = () => statusOf('/links/password', { body: { token, password: 'a long secret' } });
    expect([await resume(), await reset()]).toEqual([200, 200]);

    expect({
      link: await reset(),
      device: await resume(),
      session: await statusOf('/authen/refresh', { headers }),
    }).toEqual({ link: 404, device: 401, session: 401 });
  });

  it('a barber who has left cannot sign in', async () => {
    const { id } = await authen.join('kai', 'employee');

    await authen.ask('POST', '/rpc/disableBarber', {
      body: { id },
      headers: { 'x-holdfast-key': clusterKey },
    });

    await expect(authen.signIn('kai')).rejects.toThrow('Invalid credentials.');
  });
});

describe('a gateway identity token', () => {
  it('an identity token is accepted only for this audience, unexpired and in a live session', async () => {
    const keys = new KeySet([await createSigningKey()]);
    const requested: string[] = [];
    const server = createServer(({ url = '' }, response) => {
      requested.push(url);
      response.end(JSON.stringify(keys.publicKeys));
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const { port } = server.address() as AddressInfo;
    const behind = await AuthenInstances.start(await newSqlite(), {
      env: { GATEWAYS: `127.0.0.1:${port}` },
    });
    try {
      const { id, headers: own } = await behind.join('anna');
      const word = new TokenIssuer('gateway', keys, clock);
      const content = { user: String(id), audience: 'authen', lifetimeMs: 60_000, claims: { session: 0 } };
      const statusFor = async (given: object) => {
        const headers = { [identityHeader]: await word.issue({ ...content, ...given }) };
        return (await behind.ask('GET', `/utilities/check?user_id=${id}`, { headers })).status;
      };
      expect(await statusFor({})).toBe(200);
      expect(await statusFor({ audience: 'chat' })).toBe(401);
      expect(await statusFor({ lifetimeMs: -60_000 })).toBe(401);
      await behind.ask('POST', '/authen/signout', { headers: own });
      expect(await statusFor({})).toBe(401);
      await expect.poll(() => requested.join()).toContain(`/_holdfast/revocations/${id}?`);
    } finally {
      await behind.stop();
      server.close();
    }
  });
});

describe('other services', () => {
  it('other services check users over gRPC, with the cluster key', async () => {
    const { id } = await authen.join('emil', 'employee');
    const addresses = authen.services.map(({ address }) => instanceAt('authen', address));
    const discovery = fixedDiscovery({ authen: addresses });
    const calls = createCalls({ host: nodeHost({ faultsAllowed: false }), discovery });
    try {
      const client = createClient(Authen, calls.transport('authen'));
      const headers = { 'x-holdfast-key': clusterKey };
      const named = { firstName: 'Anna', lastName: 'Dunn', userType: 'employee' };
      expect(await client.check({ userId: id }, { headers })).toMatchObject(named);
      const codeOf = (call: Promise<unknown>) =>
        call.then(
          () => 'ok',
          ({ code }) => code,
        );
      expect(await codeOf(client.check({ userId: 999_999 }, { headers }))).toBe('not_found');
      expect(await codeOf(client.check({ userId: id }))).toBe('unauthenticated');
    } finally {
      await calls.close();
    }
  });

  it('other services get 202 from the slow test route once its delay ends', async () => {
    const message = 'You are not supposed to see this message!';
    expect(await answerTo({}, '/utilities/sleepy')).toEqual([202, { message }]);
  });
});

describe('an admin', () => {
  it('an admin can be appointed only with the cluster key', async () => {
    await authen.join('fred');
    const make = (by: AuthenInstances, name: string, headers = {}) =>
      by.ask('PUT', `/_holdfast/admins/${name}`, { headers }).then(({ status }) => status);
    expect(await make(authen, 'fred')).toBe(401);
    expect(await make(authen, 'nobody', { 'x-holdfast-key': clusterKey })).toBe(404);
    const open = await AuthenInstances.start(await newSqlite(), { count: 1, env: { CLUSTER_KEY: '' } });
    try {
      const { id } = await open.join('fred');
      expect(await make(open, 'fred')).toBe(403);
      expect((await open.ask('GET', `/utilities/check?user_id=${id}`)).status).toBe(401);
    } finally {
      await open.stop();
    }
  });
});

describe('with AUTH=lab', () => {
  it('with AUTH=lab, all routes are open, X-User is trusted and a warning is logged', async () => {
    const lab = await AuthenInstances.start(await newSqlite(), { env: { AUTH: 'lab' } });
    try {
      expect(lab.logged.join('\n')).toMatch(/WARN .*AUTH=lab: ANY CLIENT may/);
      const { id } = await lab.join('gina', 'employee');
      const asked = [
        ['GET', '/users/list/all', 200],
        ['GET', `/utilities/check?user_id=${id}`, 200],
        ['PATCH', `/users/patch/rating?user_id=${id}&new_rating=2`, 200],
        ['POST', '/authen/signout', 401],
        ['DELETE', `/users/delete/${id}`, 204],
        ['DELETE', `/users/delete/${id}`, 404],
      ] as const;
      for (const [method, path, status] of asked) {
        expect([path, (await lab.ask(method, path)).status]).toEqual([path, status]);
      }
      const { id: other } = await lab.join('hans');
      const headers = { 'x-user': String(other) };
      expect((await lab.ask('POST', '/authen/refresh', { headers })).body).toMatchObject({
        user_id: other,
      });
    } finally {
      await lab.stop();
    }
    const outside = AuthenInstances.start(await newSqlite(), { env: { AUTH: 'lab', HOST: '0.0.0.0' } });
    await expect(outside).rejects.toThrow('for this machine alone');
  });
});
