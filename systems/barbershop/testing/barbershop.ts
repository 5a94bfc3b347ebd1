import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { DatabasePlace } from 'holdfast/database';
import { freePort, ServiceProcess, type ServiceResponse } from 'holdfast/service/testing';
import { must } from 'holdfast/std';

const cli = 'src/cli/bin.mjs';
const startMs = 60_000;

export type Instances = Readonly<Record<string, number>>;
export const singleInstances: Instances = { authen: 1, chat: 1, booking: 1 };

/** The barbershop as `holdfast up` runs it, on free ports, accessed through its gateway. */
export class BarbershopUnderTest {
  readonly #folder: string;
  readonly #gatewayPort: number;
  readonly #up: ServiceProcess;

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
    const folder = await mkdtemp(path.join(tmpdir(), 'holdfast-barbershop-'));
    const shop = new BarbershopUnderTest(folder, await freePort());
    await writeFile(shop.#config, shop.#configText(env, instances));
    try {
      prepare?.(shop);
      await shop.#up.spawn().line(/All \d+ are ready after/, 0, startMs);
      for (const service of Object.keys(instances)) await shop.#reachable(service);
      return shop;
    } catch (error) {
      await shop.stop();
      throw error;
    }
  }

  private constructor(folder: string, gatewayPort: number) {
    this.#folder = folder;
    this.#gatewayPort = gatewayPort;
    this.#up = new ServiceProcess(cli, { args: ['up', '--no-demo', '--config', this.#config] });
  }

  /** The combined log of all the barbershop's processes. */
  get log(): string {
    return this.#up.lines.join('\n');
  }

  async ask(method: string, target: string, body?: unknown, headers = {}): Promise<ServiceResponse> {
    const gateway = new ServiceProcess(cli, { port: this.#gatewayPort });
    return gateway.ask(method, target, body, headers);
  }

  /** Runs `holdfast barbershop ...` and returns its exit code and output. */
  async run(...args: string[]): Promise<{ readonly code: number | null; readonly text: string }> {
    const command = new ServiceProcess(cli, { args: ['--config', this.#config, 'barbershop', ...args] });
    const code = await command.spawn().ended();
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
    return { file: path.join(this.#folder, '.holdfast/data', service, `${service}.sqlite`) };
  }

  /** Where `holdfast up` keeps logs and data. */
  get dataFolder(): string {
    return path.join(this.#folder, '.holdfast');
  }

  /** Returns the cluster key that the barbershop's services share. */
  async clusterKey(): Promise<string> {
    return (await readFile(path.join(this.#folder, '.holdfast/cluster.key'), 'utf8')).trim();
  }

  /** Kills an instance with -9. It is restarted at once. */
  kill(instance: string): Promise<void> {
    return this.#tell('kill', instance);
  }

  /** Stops all instances of a service without restarting them. */
  halt(service: string): Promise<void> {
    return this.#tell('stop', service);
  }

  /** Starts a service that was halted. */
  resume(service: string): Promise<void> {
    return this.#tell('start', service);
  }

  async stop(): Promise<void> {
    await this.#up.stop();
    await rm(this.#folder, { recursive: true });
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
    const command = new ServiceProcess(cli, { args: ['--config', this.#config, ...args] });
    if ((await command.spawn().ended()) !== 0) throw new Error(command.lines.join('\n'));
  }

  get #config(): string {
    return path.join(this.#folder, 'holdfast.config.ts');
  }

  #configText(env: Readonly<Record<string, string>>, instances: Instances): string {
    const settings = { port: 0, env };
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
        gateway: ${JSON.stringify({ ...settings, port: this.#gatewayPort })},
        collector: ${JSON.stringify(env.ELASTICSEARCH_URL !== undefined && settings)},
        console: false,
      });`;
  }
}
