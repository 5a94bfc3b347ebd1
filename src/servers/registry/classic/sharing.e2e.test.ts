import { describe, expect, it, vi } from 'vitest';
import { createLogger } from '../../../foundation/telemetry/index.ts';
import { EmbeddedStore, type ListOutcome } from '../../../network/registry/index.ts';
import { testHost } from '../testing/registry-under-test.ts';
import { ProbedInstanceRegistry } from './classic-registry.ts';
import { LocalRegistrationStore } from './local-enrolments.ts';
import { parseInstanceRegistration } from './registration.ts';
import { FakeHealthProbeTarget } from './testing/classic-under-test.ts';
import { createFixtureTestWrapper } from './testing/on-stage.ts';

const patience = { timeout: 60_000, interval: 20 };

/** Two registries that share one store and one set of stored registrations. */
class Stage {
  readonly changes: string[] = [];
  readonly store = new EmbeddedStore({
    host: testHost,
    warmingMs: 0,
    observe: (event) => {
      if (event.type === 'changed') this.changes.push(event.change.kind);
    },
  });
  first!: ProbedInstanceRegistry;
  second!: ProbedInstanceRegistry;
  server!: FakeHealthProbeTarget;

  async start(): Promise<void> {
    this.server = await FakeHealthProbeTarget.start();
    const log = createLogger({ format: 'text', level: 'info', write: () => {} });
    const options = {
      host: testHost,
      log,
      store: this.store,
      enrolments: new LocalRegistrationStore(),
      refreshMs: 250,
    };
    this.first = await ProbedInstanceRegistry.start(options);
    this.second = await ProbedInstanceRegistry.start(options);
  }

  async close(): Promise<void> {
    await this.first.close();
    await this.second.close();
    this.store.close();
    await this.server.die();
  }

  async incarnationListed(): Promise<string | undefined> {
    const listing = await new Promise<ListOutcome>((resolve) => this.store.list('authen', resolve));
    if (listing.result === 'unavailable') throw new Error(listing.why);
    return listing.instances[0]?.instance.incarnation;
  }

  async register(): Promise<void> {
    const registration = parseInstanceRegistration({ host: this.server.host, type: 'authen' });
    expect(await this.first.register(registration)).toEqual({ result: 'registered' });
  }

  untilUnlisted(): Promise<void> {
    return vi.waitFor(async () => expect(await this.incarnationListed()).toBeUndefined(), patience);
  }

  untilListed(): Promise<void> {
    return vi.waitFor(async () => expect(await this.incarnationListed()).toBeDefined(), patience);
  }
}

const on = createFixtureTestWrapper(async () => {
  const stage = new Stage();
  await stage.start();
  return stage;
});

describe('two registries with shared storage', { concurrent: true }, () => {
  it(
    'both registries use one incarnation, and either keeps the instance listed alone',
    on(async (stage) => {
      await stage.register();
      const incarnation = await stage.incarnationListed();
      await vi.waitFor(() => expect(stage.server.requests.length).toBeGreaterThan(1), patience);
      await stage.first.close();
      const asked = stage.server.requests.length;
      // The second registry reloads the stored registrations periodically.
      await vi.waitFor(() => expect(stage.server.requests.length).toBeGreaterThan(asked + 1), patience);
      expect(await stage.incarnationListed()).toBe(incarnation);
      expect(stage.changes).toEqual(['put']);
      await stage.server.die();
      await stage.untilUnlisted();
      await stage.server.listen();
      await stage.untilListed();
      expect(stage.changes).toEqual(['put', 'remove', 'put']);
    }),
  );

  it(
    'both registries stop probing an instance that is deregistered at one of them',
    on(async (stage) => {
      await stage.register();
      await stage.server.die();
      await stage.untilUnlisted();
      await stage.server.listen();
      await stage.untilListed();
      const incarnation = (await stage.incarnationListed()) ?? '';
      const id = `authen@${stage.server.host}`;
      expect(await stage.first.end('authen', id, 'another')).toBe(false);
      expect(await stage.first.end('authen', id, incarnation)).toBe(true);
      await new Promise((resolve) => stage.store.remove({ service: 'authen', id, incarnation }, resolve));
      // Five probes of a second instance show that enough time has passed for the removed one to reappear.
      const witness = await FakeHealthProbeTarget.start();
      try {
        await stage.first.register(parseInstanceRegistration({ host: witness.host, type: 'witness' }));
        await vi.waitFor(() => expect(witness.requests.length).toBeGreaterThan(4), patience);
      } finally {
        await witness.die();
      }
      expect(await stage.incarnationListed()).toBeUndefined();
      expect(stage.changes).toEqual(['put', 'remove', 'put', 'remove', 'put']);
    }),
  );
});
