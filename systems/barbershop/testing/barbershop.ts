import { readFile } from 'node:fs/promises';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { DatabasePlace } from 'holdfast/database';
import { freePort, ServiceProcess, type ServiceResponse } from 'holdfast/service/testing';
import { must } from 'holdfast/std';
import {
  holdfastBin,
  TestFolder,
  type TestProcess,
} from '../../../src/application/service/testing/index.ts';

const startMs = 60_000;

/**
 * The shop's gateway gives up an attempt after two seconds, which a busy machine can exceed. A retry then
 * finds that the first attempt took effect. So the timeout outlasts a test, unless it passes `realTimeouts`.
 */
const outlastingTimeouts = { TIMEOUT_MS: '300000' };
export const realTimeouts = { TIMEOUT_MS: '' };

export type Instances = Readonly<Record<string, number>>;
export const singleInstances: Instances = { authen: 1, chat: 1, booking: 1 };

/** The barbershop as `holdfast up` runs it, on free ports, accessed through its gateway. */
export class BarbershopUnderTest {
  readonly #project = new TestFolder();
  readonly #gatewayPort: number;
  #up: TestProcess | undefined;

  /** Starts one instance of each service, except for those in `instances`, with cheap password hashes. */
  static startSmall(
    env: Readonly<Record<string, string>> = {},
    instances: Instances = {},
  ): Promise<BarbershopUnderTest> {
    return BarbershopUnderTest.start({ PASSWORD_MEMORY_KIB: '8', ...env }, undefined, {
      ...singleInstances,
      ...instances,
    });
  }

  /** `prepare` runs before any process starts. */
  static async start(
    env: Readonly<Record<string, string>> = {},
    prepare?: (shop: BarbershopUnderTest) => void,
    instances: Instances = {},
  ): Promise<BarbershopUnderTest> {
    const shop = new BarbershopUnderTest(await freePort());
    shop.#project.write('holdfast.config.ts', shop.#configText(env, instances));
    try {
      prepare?.(shop);
      shop.#up = await shop.#project.up(['--no-demo']);
      for (const service of Object.keys(instances)) await shop.#reachable(service);
      return shop;
    } catch (error) {
      await shop.stop();
      throw error;
    }
  }

  private constructor(gatewayPort: number) {
    this.#gatewayPort = gatewayPort;
  }

  /** The combined log of all the barbershop's processes. */
  get log(): string {
    return this.#up?.lines.join('\n') ?? '';
  }

  async ask(method: string, target: string, body?: unknown, headers = {}): Promise<ServiceResponse> {
    const gateway = new ServiceProcess(holdfastBin, { port: this.#gatewayPort });
    return gateway.ask(method, target, body, headers);
  }

  /** Runs `holdfast barbershop ...` and returns its exit code and output. */
  async run(...args: string[]): Promise<{ readonly code: number | null; readonly text: string }> {
    const command = this.#project.start(['barbershop', ...args]);
    const { code } = await command.exit;
    return { code, text: command.lines.join('\n') };
  }

  /** The gateway's address, such as `127.0.0.1:8000`. */
  get gateway(): string {
    return `127.0.0.1:${this.#gatewayPort}`;
  }

  /** Returns the address that an instance, such as `chat-1`, reported at its latest start. */
  addressOf(instance: string): string {
    const said = this.log.matchAll(new RegExp(`address=http://(\\S+) instance=${instance}\\b`, 'g'));
    return must([...said].at(-1), `${instance} listens`)[1] as string;
  }

  /** Returns the location of a service's database. */
  databaseOf(service: 'authen' | 'chat' | 'booking'): DatabasePlace {
    return { file: path.join(this.dataFolder, 'data', service, `${service}.sqlite`) };
  }

  /** Where `holdfast up` keeps logs and data. */
  get dataFolder(): string {
    return this.#project.data;
  }

  /** Returns the cluster key that the barbershop's services share. */
  async clusterKey(): Promise<string> {
    return (await readFile(path.join(this.dataFolder, 'cluster.key'), 'utf8')).trim();
  }

  /** Kills an instance with -9. It is restarted at once. */
  kill(instance: string): Promise<void> {
    return this.#tell('kill', instance);
  }

  /** Stops all instances of a service without restarting them. */
  halt(service: string): Promise<void> {
    return this.#tell('stop', service);
  }

  /** Lets a service whose database is gone begin with an empty one. */
  acceptDataLoss(service: string): Promise<void> {
    return this.#tell('db', 'accept', service);
  }

  /** Starts a service that was halted. */
  resume(service: string): Promise<void> {
    return this.#tell('start', service);
  }

  stop(): Promise<void> {
    return this.#project.close();
  }

  /** The gateway learns of an instance shortly after that is ready. */
  async #reachable(service: string): Promise<void> {
    const endMs = performance.now() + startMs;
    while ((await this.ask('GET', `/${service}/utilities/status`)).status !== 202) {
      if (performance.now() > endMs) throw new Error(`The gateway does not reach ${service}.`);
      await sleep(50);
    }
  }

  async #tell(...args: string[]): Promise<void> {
    await this.#project.output(...args);
  }

  #configText(env: Readonly<Record<string, string>>, instances: Instances): string {
    const settings = { port: 0, env };
    const gateway = { port: this.#gatewayPort, env: { ...outlastingTimeouts, ...env } };
    const services = ['authen', 'chat', 'booking', 'analytics'].map((name) => [
      name,
      { ...settings, instances: instances[name] },
    ]);
    return `import { defineConfig } from '${import.meta.resolve('holdfast/topology')}';
      import barbershop from '${new URL('../system.ts', import.meta.url).href}';
      export default defineConfig({
        systems: [barbershop],
        services: ${JSON.stringify(Object.fromEntries(services))},
        registry: ${JSON.stringify(settings)},
        gateway: ${JSON.stringify(gateway)},
        collector: ${JSON.stringify(env.ELASTICSEARCH_URL !== undefined && settings)},
        console: false,
      });`;
  }
}
