import { ServiceProcess } from 'holdfast/service/testing';

const key = 'test-key-test-key-test-key-test-key';

/** A registry, two instances of A and one B, each a process. */
export class EchoTestCluster {
  readonly registry: ServiceProcess;
  readonly key = key;
  readonly #further: Readonly<Record<string, string>>;
  readonly #instances: ServiceProcess[] = [];
  b: ServiceProcess;

  /** `env` applies to all processes except the registry. */
  static async start(
    via: 'http' | 'grpc',
    env: Readonly<Record<string, string>> = {},
  ): Promise<EchoTestCluster> {
    const main = 'src/servers/registry/main.ts';
    const registry = await new ServiceProcess(main, { env: { CLUSTER_KEY: key } }).start();
    const cluster = new EchoTestCluster(registry, env);
    await Promise.all([cluster.startA(1), cluster.startA(2)]);
    const options = { args: ['--via', via], env: cluster.env };
    cluster.b = await new ServiceProcess('systems/echo/service-b/main.ts', options).start();
    const first = await fetch(`${cluster.callEcho}?msg=first`);
    if (first.status !== 200) throw new Error(`The first call failed: ${await first.text()}`);
    return cluster;
  }

  private constructor(registry: ServiceProcess, env: Readonly<Record<string, string>>) {
    this.#further = env;
    this.registry = registry;
    this.b = registry;
  }

  get callEcho(): string {
    return `${this.b.url}/call-echo`;
  }

  async startA(number: number): Promise<ServiceProcess> {
    const env = { ...this.env, HOLDFAST_INSTANCE: `echo-a-${number}` };
    const a = new ServiceProcess('systems/echo/service-a/main.ts', { env });
    this.#instances.push(a);
    await a.start();
    await a.line(/ registered /);
    return a;
  }

  get instances(): readonly ServiceProcess[] {
    return this.#instances;
  }

  /** Restarts the registry on its previous port. */
  async restartRegistry(): Promise<void> {
    await this.registry.start();
  }

  async stop(): Promise<void> {
    await Promise.all([this.registry, this.b, ...this.#instances].map((each) => each.kill()));
  }

  /** The environment that an additional process needs to join this cluster. */
  get env(): Record<string, string> {
    return { ...this.#further, HOLDFAST_REGISTRY: this.registry.url, CLUSTER_KEY: key };
  }
}
