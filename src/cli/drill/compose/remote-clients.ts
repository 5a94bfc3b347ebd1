import { createInterface } from 'node:readline';
import { describeError, HoldfastError } from '../../../foundation/std/index.ts';
import type {
  Check,
  DrillContext,
  RunningInstance,
  SystemDrill,
} from '../../../operations/topology/index.ts';
import type { ComposeProcess, DockerCompose } from '../../compose/docker.ts';
import {
  type DrillClientsRpcMessage,
  type DrillClientsRpcRequest,
  drillClientsEnvVariable,
  drillProtocolLinePrefix,
  drillProtocolVersion,
} from './wire.ts';

/**
 * Controls a drill's clients from the host machine. The clients run in a one-off container of the console's
 * Compose service.
 */
export class RemoteDrillClients {
  readonly #process: ComposeProcess;
  readonly #pending = new Map<number, PromiseWithResolvers<unknown>>();
  /** Rejects when the container has ended. */
  readonly #ended: Promise<never>;
  #lastId = 0;
  #record: DrillContext['record'] | undefined;

  /** Docker refuses a second container of this `name`, so only one drill runs at a time. */
  constructor(compose: DockerCompose, name: string, args: readonly string[]) {
    const flags = [
      '--rm',
      '-T',
      '--no-deps',
      '--name',
      name,
      '-e',
      `${drillClientsEnvVariable}=${drillProtocolVersion}`,
    ];
    this.#process = compose.start(['run', ...flags, 'console', 'holdfast', 'drill', ...args]);
    createInterface(this.#process.stdout).on('line', (line) => {
      const at = line.indexOf(drillProtocolLinePrefix);
      if (at >= 0) this.#receive(JSON.parse(line.slice(at + drillProtocolLinePrefix.length)));
    });
    this.#ended = this.#process.done
      .then(
        () => 'The image runs no drill clients. Rebuild it: docker compose up -d --build',
        (error: unknown) =>
          /is already in use/.test(describeError(error))
            ? `One drill at a time: the container ${name} runs one.`
            : describeError(error),
      )
      .then((text) => Promise.reject(new HoldfastError('unavailable', text)));
    this.#ended.catch(() => {});
  }

  async call<Result = void>(call: DrillClientsRpcRequest): Promise<Result> {
    const id = ++this.#lastId;
    const response = Promise.withResolvers<unknown>();
    this.#pending.set(id, response);
    this.#process.stdin.write(`${JSON.stringify({ id, ...call })}\n`);
    return Promise.race([response.promise as Promise<Result>, this.#ended]);
  }

  /** Returns a proxy for a system's `drill` definition, whose code runs in the container. */
  drillOf(own: SystemDrill, start: Extract<DrillClientsRpcRequest, { method: 'start' }>): SystemDrill {
    const startClients = async ({ record }: DrillContext) => {
      this.#record = record;
      await this.call(start);
      return {
        stop: () => this.call({ method: 'stop' }),
        check: () => this.call<Check[]>({ method: 'check' }),
        cleanUp: () => this.call({ method: 'cleanUp' }),
      };
    };
    const leader = () => this.call<RunningInstance | undefined>({ method: 'leader', system: start.system });
    return { ...own, clients: async () => ({ startClients }), leader: own.leader && leader };
  }

  /** Resolves when the container is removed. */
  async close(): Promise<void> {
    this.#process.stdin.end();
    await this.#ended.catch(() => {});
  }

  #receive(message: DrillClientsRpcMessage): void {
    if ('operation' in message) {
      const { operation } = message;
      this.#record?.({ ...operation, startMs: operation.startMs + performance.now() });
      return;
    }
    const response = this.#pending.get(message.id);
    this.#pending.delete(message.id);
    if (message.error === undefined) response?.resolve(message.result);
    else response?.reject(new Error(message.error));
  }
}
