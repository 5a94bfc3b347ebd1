import path from 'node:path';
import { must } from 'holdfast/std';
import { Client } from 'undici';
import { type Machine, TestProcess } from '../../../../src/application/service/testing/index.ts';
import { limits } from './limits.ts';

const root = path.resolve(import.meta.dirname, '../../../..');
const main = path.join(root, 'systems/kvs/replica/main.ts');

export interface ReplicaResponse {
  readonly status: number;
  readonly body: Readonly<Record<string, unknown>>;
  /** From sending the request to the last byte of the response. */
  readonly tookMs: number;
}

/** A replica on a machine of a `Network`. Test requests reach it regardless of network faults. */
export class ReplicaUnderTest {
  readonly address: string;
  readonly lines: string[] = [];
  readonly #machine: Machine;
  readonly #environment: Readonly<Record<string, string>>;
  readonly #client: Client;
  #process: TestProcess | undefined;

  constructor(machine: Machine, port: number, environment: Readonly<Record<string, string>>) {
    this.#machine = machine;
    this.#environment = environment;
    this.address = `${machine.ip}:${port}`;
    this.#client = new Client(`http://${this.address}`, { socketPath: machine.socket });
  }

  /** Resolves when it listens. */
  async start(): Promise<void> {
    this.lines.length = 0;
    const env = {
      HOLDFAST_REGISTRY: 'none',
      // Share a compile cache as `holdfast up` does, so that three starts cost little more than one.
      NODE_COMPILE_CACHE: path.join(root, 'node_modules/.cache/holdfast/compiled'),
      SOCKET_ADDRESS: this.address,
      ...this.#environment,
    };
    this.#process = new TestProcess([main], { env, prefix: this.#machine.prefix, lines: this.lines });
    await this.line(/ listening /);
  }

  /** Resolves to the first matching log line since the replica started, waiting for one if necessary. */
  async line(pattern: RegExp, timeoutMs: number = limits.startMs): Promise<string> {
    return must(this.#process, 'started replica').line(pattern, 0, timeoutMs);
  }

  async kill(): Promise<void> {
    await this.#process?.kill();
  }

  async ask(method: 'GET' | 'PUT' | 'DELETE', target: string, body: unknown): Promise<ReplicaResponse> {
    const startedMs = performance.now();
    const answer = await this.#client.request({
      method,
      path: target,
      body: JSON.stringify(body),
      signal: AbortSignal.timeout(limits.requestMs),
    });
    const text = await answer.body.text();
    const tookMs = performance.now() - startedMs;
    return { status: answer.statusCode, body: JSON.parse(text), tookMs };
  }

  put(key: string, value: unknown, metadata: unknown = null): Promise<ReplicaResponse> {
    return this.ask('PUT', `/kvs/${key}`, { value, 'causal-metadata': metadata });
  }

  get(key: string, metadata: unknown = null): Promise<ReplicaResponse> {
    return this.ask('GET', `/kvs/${key}`, { 'causal-metadata': metadata });
  }

  del(key: string, metadata: unknown = null): Promise<ReplicaResponse> {
    return this.ask('DELETE', `/kvs/${key}`, { 'causal-metadata': metadata });
  }

  changeView(method: 'PUT' | 'DELETE', address: string): Promise<ReplicaResponse> {
    return this.ask(method, '/view', { 'socket-address': address });
  }

  async view(): Promise<readonly string[]> {
    return (await this.ask('GET', '/view', {})).body.view as readonly string[];
  }

  async close(): Promise<void> {
    await this.kill();
    await this.#client.destroy();
  }
}

/** Returns the causal metadata of a `/kvs` response. */
export function responseCausalMetadataOf({ body }: ReplicaResponse): unknown {
  return body['causal-metadata'];
}
