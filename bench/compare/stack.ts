import path from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { ServiceProcess } from 'holdfast/service/testing';
import { cpuUsOf, type MeasuredProcess, memoryMibOf, startMeasuredProcess } from '../measure/child.ts';
import { freePorts } from '../measure/ports.ts';
import { benchProcessRoles } from './work.ts';

export const comparedFrameworks = ['holdfast', 'moleculer', 'nest'];

/** The processes of one candidate. */
export class FrameworkProcesses {
  readonly children: MeasuredProcess[] = [];
  /** The registry, and a receiver of telemetry. Their CPU time counts too. */
  readonly #platform: MeasuredProcess[] = [];
  readonly #name: string;
  readonly #ports: readonly number[];
  env: Record<string, string> = {};

  private constructor(name: string, ports: readonly number[]) {
    this.#name = name;
    this.#ports = ports;
  }

  /** Starts the first `count` of `benchProcessRoles`. */
  static async start(name: string, count: number): Promise<FrameworkProcesses> {
    const stack = new FrameworkProcesses(name, await freePorts(benchProcessRoles.length + 3));
    try {
      await stack.#start(count);
      return stack;
    } catch (error) {
      await stack[Symbol.asyncDispose]();
      throw error;
    }
  }

  get url(): string {
    return `http://127.0.0.1:${this.#ports[3]}/front/echo?echo=hello`;
  }

  command(role: string, index: number): [file: string, ...args: string[]] {
    return [
      path.join(import.meta.dirname, `${this.#name}.ts`),
      role,
      ...[index, ...this.#ports].map(String),
    ];
  }

  cpuUs(): number {
    return [...this.children, ...this.#platform].reduce((sum, child) => sum + child.cpuUs(), 0);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([...this.children, ...this.#platform].map((child) => child.stop()));
  }

  async #start(count: number): Promise<void> {
    const isOurs = this.#name === 'holdfast';
    if (isOurs) {
      this.env = { CLUSTER_KEY: 'the-key-of-the-benchmark', HOLDFAST_FAULTS: 'off', LOG_LEVEL: 'warn' };
      const registry = await this.#server('registry', 6, {});
      const sink = await startMeasuredProcess(path.join(import.meta.dirname, '../telemetry/sink.ts'));
      this.#platform.push(registry, sink);
      this.env.HOLDFAST_REGISTRY = `http://127.0.0.1:${registry.port}`;
      this.env.OTEL_EXPORTER_OTLP_ENDPOINT = `http://127.0.0.1:${sink.port}`;
    }
    // The gateway's rate limit stays enabled, but is set higher than the benchmark's request rate.
    const routes = [
      { prefix: '/front', service: 'front', rateLimit: { perS: 1_000_000, burst: 1_000_000 } },
    ];
    for (const [index, role] of benchProcessRoles.slice(0, count).entries()) {
      const [file, ...args] = this.command(role, index);
      this.children.push(
        await (isOurs && role === 'gateway'
          ? this.#server(role, index, { HOLDFAST_ROUTES: JSON.stringify(routes) })
          : startMeasuredProcess(file, args, this.env)),
      );
    }
    // Moleculer's gossip takes a round to spread.
    await setTimeout(this.#name === 'moleculer' && count > 1 ? 3_000 : 300);
  }

  async #server(name: string, index: number, more: Record<string, string>): Promise<MeasuredProcess> {
    const port = this.#ports[index] ?? 0;
    const env = { ...this.env, ...more, LOG_LEVEL: 'info', PORT: String(port), HOLDFAST_DATA: ':memory:' };
    const server = await new ServiceProcess(`src/servers/${name}/main.ts`, { env }).start();
    const pid = server.pid as number;
    const stop = async (): Promise<void> => void (await server.kill());
    return { pid, port, cpuUs: () => cpuUsOf(pid), memoryMib: () => memoryMibOf(pid), stop };
  }
}
