import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from 'vitest';
import { FakeHealthProbeTarget } from './classic-under-test.ts';
import { createFixtureTestWrapper } from './on-stage.ts';
import { SpawnedRegistry } from './spawned-registry.ts';

/** The processes of one test. Each test has its own, so that tests can run concurrently. */
export class ProcessFixture {
  readonly folder = mkdtempSync(join(tmpdir(), 'holdfast-classic-'));
  readonly #registries: SpawnedRegistry[] = [];
  readonly #servers: FakeHealthProbeTarget[] = [];

  spawn(env: Record<string, string>): SpawnedRegistry {
    const registry = new SpawnedRegistry(env);
    this.#registries.push(registry);
    return registry;
  }

  /** Starts a server and registers it at the registry. */
  async registered(registry: SpawnedRegistry, type: string): Promise<FakeHealthProbeTarget> {
    const server = await FakeHealthProbeTarget.start();
    this.#servers.push(server);
    expect(await registry.ask('POST', '/register', { host: server.host, type })).toEqual({
      status: 200,
      body: { message: `Service registered: ${server.host} as ${type}` },
    });
    return server;
  }

  async close(): Promise<void> {
    await Promise.all(this.#registries.map((registry) => registry.kill()));
    await Promise.all(this.#servers.map((server) => server.die()));
    rmSync(this.folder, { recursive: true, force: true });
  }
}

export const testWithProcesses = createFixtureTestWrapper(() => new ProcessFixture());
