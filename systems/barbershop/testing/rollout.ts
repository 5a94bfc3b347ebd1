import { randomUUID } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { freePort, ServiceProcess, type ServiceResponse } from 'holdfast/service/testing';
import { keyHeader, must } from 'holdfast/std';
import type { ProcessSpec } from 'holdfast/topology';
import { expect } from 'vitest';
import { checkOutRelease, currentCheckoutPath } from './release.ts';

const released = '3a11edb';
const counts = { authen: 2, chat: 3, booking: 2, analytics: 1 };

/** A barbershop whose instances are replaced one by one, each on its port and with its data. */
export class RollingUpgradeFixture {
  readonly #folder = mkdtempSync(path.join(tmpdir(), 'holdfast-rollout-'));
  readonly #key = randomUUID();
  readonly #ports = new Map<string, number[]>();
  readonly #running = new Map<string, ServiceProcess>();

  /**
   * Starts the previous release, from the installed checkout in `RELEASED_CHECKOUT`, or else from a new git
   * checkout.
   */
  async start(): Promise<void> {
    for (const [name, count] of Object.entries({ ...counts, registry: 1, gateway: 1, collector: 1 }))
      this.#ports.set(name, await Promise.all(Array.from({ length: count }, () => freePort())));
    const processes = this.#processesOf(
      process.env.RELEASED_CHECKOUT || checkOutRelease(released, this.#folder),
    );
    for (const [instance, next] of processes) await this.#replace(instance, next);
  }

  /**
   * Stops the instance if it is running, and resolves when its replacement, which runs the current version,
   * is ready.
   */
  upgrade(instance: string): Promise<void> {
    return this.#replace(instance, must(this.#processesOf(currentCheckoutPath).get(instance), instance));
  }

  get gateway(): string {
    return this.#process('gateway').address;
  }

  ask(method: string, target: string, body?: unknown, headers = {}): Promise<ServiceResponse> {
    return this.#process('gateway').ask(method, target, body, headers);
  }

  /** Sends a request with the cluster key directly to an instance, bypassing the gateway. */
  askInternal(instance: string, method: string, target: string): Promise<ServiceResponse> {
    return this.#process(instance).ask(method, target, undefined, { [keyHeader]: this.#key });
  }

  async stop(): Promise<void> {
    await Promise.all([...this.#running.values()].map((each) => each.kill()));
    rmSync(this.#folder, { recursive: true });
  }

  #process(instance: string): ServiceProcess {
    return must(this.#running.get(instance), instance);
  }

  async #replace(instance: string, next: ServiceProcess): Promise<void> {
    await this.#running.get(instance)?.stop();
    this.#running.set(instance, next);
    await next.start();
    const poll = { message: instance };
    await expect.poll(async () => (await next.ask('GET', '/ready')).status, poll).toBe(200);
    if (!/-\d$/.test(instance)) return;
    const listed = async () => (await this.askInternal('registry', 'GET', '/v1/services')).text;
    await expect.poll(listed, poll).toContain(`"${instance}"`);
  }

  /**
   * Each version's own code computes the environment variables of its processes, as its `holdfast up` would.
   */
  #processesOf(root: string): Map<string, ServiceProcess> {
    const load = createRequire(path.resolve(root, 'package.json'));
    const { resolveTopology, fillPlaceholders, environmentOf } = {
      ...load('./src/cli/up/driver/launch.ts'),
      ...load('holdfast/topology'),
    };
    const system = load('./systems/barbershop/system.ts').default;
    // Hashing a password on a busy machine can exceed the default timeout, which would fail the test for a
    // reason unrelated to the upgrade.
    const defaults = { ...system.gateway.defaults, timeoutMs: 30_000 };
    const server = (name: string) => ({ port: this.#ports.get(name)?.[0] });
    const { processes, gateway } = resolveTopology({
      systems: [{ ...system, gateway: { ...system.gateway, defaults } }],
      services: Object.fromEntries(
        Object.keys(system.services).map((name) => [name, { ports: this.#ports.get(name) }]),
      ),
      ...{ registry: server('registry'), gateway: server('gateway'), collector: server('collector') },
      console: false,
    });
    const settings = {
      ...{ host: '127.0.0.1', dataFolder: this.#folder, clusterKey: this.#key, gateway, environment: {} },
      registries: [`http://127.0.0.1:${server('registry').port}`],
      collector: `http://127.0.0.1:${server('collector').port}`,
    };
    return new Map(
      fillPlaceholders(processes, settings).map((spec: ProcessSpec) => [
        spec.instance,
        new ServiceProcess(fileURLToPath(spec.main), {
          port: spec.port,
          env: environmentOf(spec, settings),
        }),
      ]),
    );
  }
}
