import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { Variables } from '../../../application/service/index.ts';
import { type RegistryUnderTest, testHost } from '../testing/registry-under-test.ts';
import {
  FakeHealthProbeTarget,
  listedInstances,
  postInstanceRegistration,
  startRegistry,
} from './testing/classic-under-test.ts';

let registry: RegistryUnderTest;
let server: FakeHealthProbeTarget;
const withKey = { 'x-holdfast-key': 'k3y' };

beforeEach(async () => {
  server = await FakeHealthProbeTarget.start();
});

afterEach(async () => {
  await registry.stop();
  await server.die();
});

const start = async (env: Variables): Promise<void> => {
  registry = await startRegistry(env);
};

const isEmpty = async (): Promise<void> => {
  expect((await registry.ask('GET', '/v1/services')).body).toMatchObject({ revision: 0, services: {} });
};

describe('POST /register in lab mode', () => {
  beforeEach(() => start({ AUTH: 'lab', REGISTER_ALLOW: '10.9.0.0/16, chat.example' }));

  it('lists the instance immediately, and returns the legacy response', async () => {
    expect(await postInstanceRegistration(registry, { host: server.host, type: 'authenService' })).toEqual({
      status: 200,
      body: { message: `Service registered: ${server.host} as authenService` },
    });
    expect(await listedInstances(registry, 'authen')).toEqual([
      {
        id: `authen@${server.host}`,
        incarnation: expect.stringMatching(/^[0-9a-z]{9}-[0-9a-f]{8}$/),
        host: '127.0.0.1',
        port: server.port,
        state: 'ready',
        weight: 1,
        metadata: { probed: '/utilities/status' },
      },
    ]);
    await expect.poll(() => server.requests.length).toBeGreaterThan(0);
    expect(server.requests[0]).toMatchObject({ method: 'GET', url: '/utilities/status' });
    expect(server.requests[0]?.headers).not.toHaveProperty('x-holdfast-key');
  });

  it.each(['text/plain', 'application/x-www-form-urlencoded', 'application/json; charset=x'])(
    'parses the body as JSON when its content type is %s',
    async (type) => {
      const body = { host: server.host, type: 'chat', more: 1 };
      expect((await postInstanceRegistration(registry, body, { 'content-type': type })).status).toBe(200);
      expect(await listedInstances(registry, 'chat')).toHaveLength(1);
    },
  );

  it('rejects a request with an Origin header', async () => {
    for (const origin of ['http://evil.example', 'null', 'http://127.0.0.1:8500']) {
      const answer = await postInstanceRegistration(
        registry,
        { host: server.host, type: 'authen' },
        { origin },
      );
      expect(answer).toEqual({ status: 401, body: { detail: expect.stringMatching(/web page/) } });
    }
    await isEmpty();
  });

  it('treats a repeated registration as a new incarnation of the same instance', async () => {
    await postInstanceRegistration(registry, { host: server.host, type: 'authen' });
    const [before] = await listedInstances(registry, 'authen');
    const same = `127.1:${server.port}`;
    expect((await postInstanceRegistration(registry, { host: same, type: 'AUTHEN' })).body).toEqual({
      message: `Service registered: ${same} as AUTHEN`,
    });
    const after = await listedInstances(registry, 'authen');
    expect(after).toHaveLength(1);
    expect(after[0].id).toBe(before.id);
    expect(after[0].incarnation).not.toBe(before.incarnation);
  });

  it('accepts 60 concurrent registrations', async () => {
    const ports = Array.from({ length: 60 }, (_, index) => 20_001 + index);
    const answers = await Promise.all(
      ports.map((port) => postInstanceRegistration(registry, { host: `127.0.0.1:${port}`, type: 'kvs' })),
    );
    expect(new Set(answers.map(({ status }) => status))).toEqual(new Set([200]));
    expect(await listedInstances(registry, 'kvs')).toHaveLength(60);
  });

  it.each([
    ['no body', undefined],
    ['null', 'null'],
    ['a list', []],
    ['no type', { host: '127.0.0.1' }],
    ['no host', { type: 'authen' }],
    ['an empty host', { host: '', type: 'authen' }],
    ['a number', { host: 8200, type: 'authen' }],
  ])('returns 400 for a missing host or type: %s', async (_, body) => {
    const detail = 'Host and service type are required.';
    expect(await postInstanceRegistration(registry, body)).toEqual({ status: 400, body: { detail } });
    await isEmpty();
  });

  it.each([
    ['invalid JSON', '{', 400, /^The body is not JSON: /],
    [
      'bad UTF-8',
      Buffer.from([0x22, 0xff, 0x22]).toString('latin1'),
      400,
      /Host and service type|not JSON/,
    ],
    ['a prototype', '{"__proto__":{"host":"127.0.0.1","type":"a"}}', 400, /key that is not accepted/],
    ['a huge body', JSON.stringify({ host: 'x'.repeat(20_000), type: 'a' }), 413, /16384 bytes/],
    [
      'a huge host',
      { host: 'x'.repeat(10_000), type: 'a' },
      400,
      /^The host "x{80}\.\.\." is not possible/,
    ],
    ['an invalid host', { host: 'http://127.0.0.1:8200', type: 'a' }, 400, /^The host .* is not possible/],
    ['an invalid type', { host: '127.0.0.1', type: '../a' }, 400, /^The service type .* is not possible/],
    ['a wildcard address', { host: '0.0.0.0:80', type: 'a' }, 400, /every address of a machine/],
  ])('rejects an invalid body with an explanation: %s', async (_, body, status, text) => {
    expect(await postInstanceRegistration(registry, body)).toEqual({
      status,
      body: { detail: expect.stringMatching(text) },
    });
    await isEmpty();
  });

  it.each([
    '169.254.169.254',
    '169.254.169.254:80',
    '[fd00:ec2::254]:80',
    '[::ffff:169.254.169.254]',
    '2852039166',
    '0xa9fea9fe',
    'metadata.google.internal',
    '10.8.0.1',
    '192.168.1.1:8200',
    'localhost.example',
    '127.0.0.1.example',
  ])('rejects %s, which is neither loopback nor in REGISTER_ALLOW', async (name) => {
    const detail = expect.stringMatching(
      /^Without the cluster key only hosts of this machine .*REGISTER_ALLOW/,
    );
    expect(await postInstanceRegistration(registry, { host: name, type: 'authen' })).toEqual({
      status: 401,
      body: { detail },
    });
    await isEmpty();
  });

  it.each(['10.9.1.1:8200', 'Chat.Example', '[::1]:9', 'localhost:9', '127.9.9.9:9'])(
    'accepts the host %s without a key',
    async (name) => {
      expect((await postInstanceRegistration(registry, { host: name, type: 'authen' })).status).toBe(200);
    },
  );

  it('warns about lab mode, and logs that registrations are not persisted', async () => {
    const log = registry.logged.join('');
    expect(log).toMatch(/WARN .*AUTH=lab: ANY CLIENT .*passwords/);
    expect(log).toMatch(/INFO "?classic registrations are lost with a restart"? set=HOLDFAST_DATA/);
  });

  it('returns 405 for GET', async () => {
    expect((await registry.ask('GET', '/register')).status).toBe(405);
  });
});

describe('POST /register outside lab mode', () => {
  it('requires the cluster key, and accepts any host with it', async () => {
    await start({ CLUSTER_KEY: 'k3y', REGISTER_ALLOW: '127.0.0.1' });
    const body = { host: server.host, type: 'authen' };
    for (const headers of [{}, { 'x-holdfast-key': 'wrong' }, { 'x-holdfast-key': '' }]) {
      expect(await postInstanceRegistration(registry, body, headers as Record<string, string>)).toEqual({
        status: 401,
        body: { detail: 'Registering needs the cluster key in the header x-holdfast-key.' },
      });
    }
    expect((await postInstanceRegistration(registry, 'no JSON')).status).toBe(401);
    await isEmpty();
    expect((await postInstanceRegistration(registry, body, withKey)).status).toBe(200);
    expect(
      (await postInstanceRegistration(registry, { host: '192.0.2.1', type: 'authen' }, withKey)).status,
    ).toBe(200);
    expect(await listedInstances(registry, 'authen')).toHaveLength(2);
    expect((await postInstanceRegistration(registry, { host: '' }, withKey)).body).toEqual({
      detail: 'Host and service type are required.',
    });
    const log = registry.logged.join('');
    expect(log).not.toContain('k3y');
    expect(log).not.toContain('AUTH=lab');
  });

  it('rejects every request when the registry has no cluster key', async () => {
    await start({ REGISTER_ALLOW: '127.0.0.1' });
    for (const headers of [{}, withKey]) {
      const answer = await postInstanceRegistration(
        registry,
        { host: server.host, type: 'authen' },
        headers as never,
      );
      expect(answer).toEqual({
        status: 401,
        body: { detail: expect.stringMatching(/with CLUSTER_KEY, or, in/) },
      });
    }
    await isEmpty();
  });
});

describe('the cluster key in lab mode', () => {
  it('allows registering a host that is not in REGISTER_ALLOW', async () => {
    await start({ AUTH: 'lab', CLUSTER_KEY: 'k3y' });
    const body = { host: '192.0.2.1', type: 'authen' };
    expect((await postInstanceRegistration(registry, body)).status).toBe(401);
    expect((await postInstanceRegistration(registry, body, { 'x-holdfast-key': 'wrong' })).status).toBe(
      401,
    );
    expect((await postInstanceRegistration(registry, body, withKey)).status).toBe(200);
    expect((await postInstanceRegistration(registry, { host: server.host, type: 'authen' })).status).toBe(
      200,
    );
  });
});

describe('a registry with unsafe or invalid settings', () => {
  beforeEach(() => start({}));

  it.each([
    [
      { AUTH: 'lab', HOST: '0.0.0.0' },
      /^AUTH=lab is for this machine alone, and HOST=0\.0\.0\.0 lets others in/,
    ],
    [{ AUTH: 'laboratory' }, /^AUTH must be lab, or not be set/],
    [{ REGISTER_ALLOW: '10.0.0.0/99' }, /^REGISTER_ALLOW must be hosts/],
  ])('does not start: %j', async (env, text) => {
    await expect(startRegistry(env)).rejects.toThrow(text);
  });
});

describe('a full disk', () => {
  it('rejects a registration with 507, and changes nothing', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'holdfast-classic-'));
    try {
      await start({ AUTH: 'lab', HOLDFAST_DATA: folder });
      await postInstanceRegistration(registry, { host: server.host, type: 'authen' });
      const before = await listedInstances(registry, 'authen');
      testHost.faults.inject({ kind: 'disk', full: true });
      const detail = 'There is no disk space to store the registration: nothing has changed.';
      for (const type of ['chat', 'authen']) {
        expect(await postInstanceRegistration(registry, { host: server.host, type })).toEqual({
          status: 507,
          body: { detail },
        });
      }
      expect(await listedInstances(registry, 'chat')).toEqual([]);
      expect(await listedInstances(registry, 'authen')).toEqual(before);
      // A removal that cannot be persisted changes nothing either.
      const path = `/v1/services/authen/instances/${before[0].id}?incarnation=${before[0].incarnation}`;
      expect((await registry.ask('DELETE', path)).status).toBe(503);
      expect(await listedInstances(registry, 'authen')).toEqual(before);
      testHost.faults.healAll();
      expect((await postInstanceRegistration(registry, { host: server.host, type: 'chat' })).status).toBe(
        200,
      );
      expect((await registry.ask('DELETE', path)).body).toMatchObject({ removed: true });
    } finally {
      testHost.faults.healAll();
      rmSync(folder, { recursive: true, force: true });
    }
  });
});

describe('the classic registration limit', () => {
  it('returns 429 beyond 1000 instances, but lets an existing one register again', async () => {
    await start({ CLUSTER_KEY: 'k3y' });
    const one = (index: number) =>
      postInstanceRegistration(registry, { host: `127.0.0.1:${10_000 + index}`, type: 'many' }, withKey);
    for (let index = 0; index < 1000; index += 50) {
      const answers = await Promise.all(Array.from({ length: 50 }, (_, offset) => one(index + offset)));
      expect(new Set(answers.map(({ status }) => status))).toEqual(new Set([200]));
    }
    expect(await one(1000)).toEqual({
      status: 429,
      body: { detail: '1000 instances are registered in this form, and no more are possible.' },
    });
    expect((await one(0)).status).toBe(200);
  });
});
