import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, vi } from 'vitest';
import type { Variables } from '../../../application/service/index.ts';
import type { RegistryUnderTest } from '../testing/registry-under-test.ts';
import { registrationsFileName } from './local-enrolments.ts';
import {
  FakeHealthProbeTarget,
  listedInstances,
  postInstanceRegistration,
  startRegistry,
} from './testing/classic-under-test.ts';
import { createFixtureTestWrapper } from './testing/on-stage.ts';

const patience = { timeout: 60_000, interval: 20 };

/** A registry and the servers that it probes. Each test has its own, so that tests can run concurrently. */
class Stage {
  readonly folder = mkdtempSync(join(tmpdir(), 'holdfast-classic-'));
  readonly #servers: FakeHealthProbeTarget[] = [];
  registry!: RegistryUnderTest;

  async start(env: Variables = { AUTH: 'lab' }): Promise<void> {
    this.registry = await startRegistry({ HOLDFAST_DATA: this.folder, ...env });
  }

  async close(): Promise<void> {
    await this.registry.stop();
    await Promise.all(this.#servers.map((server) => server.die()));
    rmSync(this.folder, { recursive: true, force: true });
  }

  /** Starts a server and registers it under this service name. */
  async registered(service: string): Promise<FakeHealthProbeTarget> {
    const server = await FakeHealthProbeTarget.start();
    this.#servers.push(server);
    expect(
      (await postInstanceRegistration(this.registry, { host: server.host, type: service })).status,
    ).toBe(200);
    return server;
  }

  listed(service: string) {
    return listedInstances(this.registry, service);
  }

  async isListed(service: string): Promise<boolean> {
    return (await this.listed(service)).length > 0;
  }

  until(service: string, expected: boolean): Promise<void> {
    const check = async () => expect(await this.isListed(service), service).toBe(expected);
    if (expected) return vi.waitFor(check, patience);
    // Promise: two failed probes unlist an instance. The end of its lease would take 20 s.
    return vi.waitFor(check, { timeout: 15_000, interval: 20 });
  }

  async removeListed(service: string) {
    const [{ id, incarnation }] = await this.listed(service);
    return this.registry.ask(
      'DELETE',
      `/v1/services/${service}/instances/${id}?incarnation=${incarnation}`,
    );
  }

  logOf(text: string): string {
    return this.registry.logged.filter((line) => line.includes(text)).join('');
  }
}

const on = createFixtureTestWrapper(async () => {
  const stage = new Stage();
  await stage.start();
  return stage;
});

describe('probing', { concurrent: true }, () => {
  it(
    'keeps instances that respond with 2xx, and unlists the others until they recover',
    on(async (stage) => {
      const fine = await stage.registered('fine');
      const dead = await stage.registered('dead');
      const failing = await stage.registered('failing');
      const hanging = await stage.registered('hanging');
      const moved = await stage.registered('moved');
      const endless = await stage.registered('endless');
      // These healthy instances keep the failures below in the minority. If most instances failed together,
      // the registry would keep them listed.
      for (let count = 0; count < 4; count++) await stage.registered('others');
      const fineBefore = await stage.listed('fine');
      fine.answer = (response) => response.writeHead(204).end();
      failing.answer = (response) => response.writeHead(500).end();
      hanging.answer = () => {};
      moved.answer = (response) => response.writeHead(302, { location: `http://${fine.host}/` }).end();
      endless.answer = (response) => response.writeHead(200, { 'content-length': 100 }).write('x');
      await dead.die();
      const bad = ['dead', 'failing', 'hanging', 'moved', 'endless'];
      await Promise.all(bad.map((service) => stage.until(service, false)));
      expect(await stage.listed('fine')).toEqual(fineBefore);
      const why = {
        dead: 'ECONNREFUSED',
        failing: 'it responded with 500',
        moved: 'it responded with 302',
      };
      for (const [service, text] of Object.entries(why)) {
        expect(stage.logOf('unlisted')).toMatch(
          new RegExp(`WARN unlisted .*of=${service} .*failures=2 .*${text}`),
        );
      }
      expect(stage.logOf('unlisted')).toMatch(/of=hanging .*it did not respond within 1000 ms/);

      await dead.listen();
      const healthy = dead.answer;
      for (const server of [failing, hanging, moved, endless]) server.answer = healthy;
      await Promise.all(bad.map((service) => stage.until(service, true)));
      expect(stage.logOf('listed again')).toMatch(/INFO listed again .*of=dead .*incarnation=/);
      expect(fine.requests.every(({ url }) => url === '/utilities/status')).toBe(true);
      expect(stage.registry.logged.join('')).not.toMatch(/ERROR|FATAL/);
    }),
  );

  it(
    'stops reading an endless probe response, and keeps the instance listed',
    on(async (stage) => {
      const talkative = await stage.registered('talkative');
      let ended = 0;
      talkative.answer = (response) => {
        response.on('close', () => {
          ended += 1;
        });
        const more = (): void => {
          if (!response.destroyed) response.write('x'.repeat(8192), () => setImmediate(more));
        };
        response.writeHead(200);
        more();
      };
      await vi.waitFor(() => expect(ended).toBeGreaterThan(1), patience);
      expect(await stage.isListed('talkative')).toBe(true);
    }),
  );

  it(
    'stops probing after DELETE, and does not resume after a registry restart',
    on(async (stage) => {
      const server = await stage.registered('chat');
      await vi.waitFor(() => expect(server.requests.length).toBeGreaterThan(0), patience);
      const [{ id }] = await stage.listed('chat');
      const other = await stage.registry.ask(
        'DELETE',
        `/v1/services/chat/instances/${id}?incarnation=other`,
      );
      expect(other.body).toMatchObject({ removed: false });
      expect(await stage.isListed('chat')).toBe(true);
      expect((await stage.removeListed('chat')).body).toMatchObject({ removed: true });
      const asked = server.requests.length;
      const witness = await stage.registered('witness');
      // The deleted instance would have been probed several times by now.
      await vi.waitFor(() => expect(witness.requests.length).toBeGreaterThan(3), patience);
      expect(server.requests.length).toBe(asked);
      expect(await stage.isListed('chat')).toBe(false);
      await stage.registry.stop();
      await stage.start();
      await stage.until('witness', true);
      expect(await stage.isListed('chat')).toBe(false);
      // The instance can register again.
      await postInstanceRegistration(stage.registry, { host: server.host, type: 'chat' });
      expect(await stage.isListed('chat')).toBe(true);
    }),
  );

  it(
    'stops probing after DELETE even while the instance is unlisted',
    on(async (stage) => {
      const server = await stage.registered('chat');
      const [{ id }] = await stage.listed('chat');
      await server.die();
      await stage.until('chat', false);
      const path = `/v1/services/chat/instances/${id}?incarnation=any`;
      expect((await stage.registry.ask('DELETE', path)).body).toMatchObject({ removed: true });
      expect((await stage.registry.ask('DELETE', path)).body).toMatchObject({ removed: false });
      expect(stage.logOf('probed no more')).toMatch(/of=chat .*why=unregistered/);
    }),
  );

  it(
    'resumes after a registry restart, and lists only the live instances',
    on(async (stage) => {
      await stage.registered('authen');
      const dead = await stage.registered('chat');
      await dead.die();
      await stage.registry.stop();
      await stage.start({});
      expect(stage.logOf('probing what was registered earlier')).toMatch(/instances=2/);
      await stage.until('authen', true);
      expect(await stage.isListed('chat')).toBe(false);
      await dead.listen();
      await stage.until('chat', true);
    }),
  );

  it(
    'reports and quarantines a corrupt enrolments file, and keeps running',
    on(async (stage) => {
      await stage.registered('authen');
      await stage.registry.stop();
      const file = join(stage.folder, registrationsFileName);
      const damaged = readFileSync(file, 'utf8').replace('127.0.0.1', '127.0.0.2');
      writeFileSync(file, damaged);
      await stage.start();
      expect(stage.logOf('ERROR')).toContain(`${file} is damaged`);
      const keptAs = /kept_as="?([^\s"]+)/.exec(stage.logOf('ERROR'))?.[1] ?? '';
      expect(readFileSync(keptAs, 'utf8')).toBe(damaged);
      await stage.registered('chat');
      expect(await stage.isListed('chat')).toBe(true);
      expect(await stage.isListed('authen')).toBe(false);
    }),
  );

  it(
    'stops probing when a process registers the same id with a lease',
    on(async (stage) => {
      await stage.registered('authen');
      const [{ id }] = await stage.listed('authen');
      // This incarnation is newer than any other.
      const incarnation = 'zzzzzzzzz-00000000';
      const body = { incarnation, host: '127.0.0.1', port: 9, state: 'ready' };
      expect((await stage.registry.ask('PUT', `/v1/services/authen/instances/${id}`, body)).status).toBe(
        200,
      );
      await vi.waitFor(
        () => expect(stage.logOf('probed no more')).toMatch(/is registered with this id/),
        patience,
      );
      expect(await stage.listed('authen')).toMatchObject([{ incarnation, port: 9 }]);
    }),
  );

  it(
    'keeps instances listed when most fail together, and reports the self-preservation',
    on(async (stage) => {
      const services = ['a', 'b', 'c', 'd', 'e'];
      const servers = new Map<string, FakeHealthProbeTarget>();
      // They are probed together if they register together, so none fails twice before all fail once.
      await Promise.all(services.map(async (name) => servers.set(name, await stage.registered(name))));
      const before = await stage.registry.ask('GET', '/v1/services');
      expect(before.body).not.toHaveProperty('probesHeld');
      await Promise.all(services.slice(1).map((service) => servers.get(service)?.die()));
      await vi.waitFor(async () => {
        const { body } = await stage.registry.ask('GET', '/v1/services');
        expect(body.probesHeld).toEqual({ failing: 4, total: 5, remainingMs: expect.any(Number) });
      }, patience);
      expect(stage.logOf('WARN')).toMatch(
        /[34] of 5 probed instances fail together: they stay listed for up to 30 s/,
      );
      for (const service of services.slice(1)) await servers.get(service)?.listen();
      await vi.waitFor(async () => {
        const { body } = await stage.registry.ask('GET', '/v1/services');
        expect(body).not.toHaveProperty('probesHeld');
        expect(body.services).toEqual(before.body.services);
      }, patience);
      expect(stage.logOf('unlisted')).toBe('');
    }),
  );
});
