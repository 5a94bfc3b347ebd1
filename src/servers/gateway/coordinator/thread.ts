import { MessageChannel, Worker } from 'node:worker_threads';
import type { FastifyInstance } from 'fastify';
import { internalPrefix, type ServiceContext } from '../../../application/service/index.ts';
import { keyHeaders } from '../../../foundation/cluster-key/index.ts';
import { HoldfastError } from '../../../foundation/std/index.ts';
import { type Calls, type DiscoveryView, instanceAt, type Upstream } from '../../../network/calls/index.ts';
import { gatewayCoordinatorServiceName } from '../config/index.ts';
import { limits } from '../limits.ts';
import {
  type CoordinatorStartupMessage,
  type CoordinatorThreadData,
  type TransactionRouting,
  transactionRoutingHeader,
} from './wire.ts';

type Context = Pick<
  ServiceContext,
  'callsBy' | 'discovery' | 'env' | 'host' | 'log' | 'meter' | 'requireKey'
>;

/**
 * The gateway's transaction coordinator: a service in a worker thread, to which requests are proxied like any
 * others. The thread exists only while a route names a transaction, and is replaced if it fails.
 */
export class TransactionCoordinatorThread {
  readonly #context: Context;
  readonly #secret: string;
  readonly #isColocated: boolean;
  #calls: Calls | undefined;
  #modules: readonly string[] = [];
  #stuckCount = 0;
  #worker: Worker | undefined;
  #view: DiscoveryView = { status: 'known', instances: [] };
  #listener: ((view: DiscoveryView) => void) | undefined;

  /** With `colocatedSecret`, no thread is started: `holdfast serve` runs the coordinator as a service. */
  constructor(context: Context, colocatedSecret?: string) {
    this.#isColocated = colocatedSecret !== undefined;
    this.#context = context;
    this.#secret = colocatedSecret ?? Buffer.from(context.host.random.bytes(16)).toString('hex');
  }

  get upstream(): Upstream {
    this.#calls ??= this.#context.callsBy({
      watch: (service, listener) => {
        if (this.#isColocated) return this.#context.discovery.watch(service, listener);
        this.#listener = listener;
        listener(this.#view);
        return () => {};
      },
    });
    // Ejection is off, because the coordinator's 503 and 504 report transaction outcomes, not its health.
    this.#calls.adopt({ [gatewayCoordinatorServiceName]: { eject: false } });
    return this.#calls.upstream(gatewayCoordinatorServiceName);
  }

  /** Runs the coordinator with these modules. Rejects if it cannot start, and keeps the previous one then. */
  async adopt(modules: readonly string[]): Promise<void> {
    if (JSON.stringify(modules) === JSON.stringify(this.#modules)) return;
    const previous = this.#modules;
    this.#modules = modules;
    if (this.#isColocated) return;
    if (modules.length === 0) return this.#replace(undefined, undefined);
    await this.#start(modules).catch((error: unknown) => {
      if (this.#modules === modules) this.#modules = previous;
      throw error;
    });
  }

  /**
   * Lets operators and Prometheus reach the coordinator at the gateway's own port, where they know to find
   * it.
   */
  addRoutes(app: FastifyInstance): void {
    const { env, meter, requireKey } = this.#context;
    const description = 'Stuck transactions in the log.';
    meter.gauge(
      { name: 'holdfast.transactions.stuck', unit: '{transaction}', description },
      [],
      (report) => {
        if (this.#modules.length > 0 && !this.#isColocated) report(this.#stuckCount);
      },
    );
    const headers = keyHeaders(env.clusterKey);
    for (const url of [`${internalPrefix}transactions`, `${internalPrefix}transactions/*`]) {
      app.route({
        method: ['GET', 'POST'],
        url,
        onRequest: requireKey,
        handler: async ({ method, url: path, body: json }, reply) => {
          if (this.#calls === undefined || this.#modules.length === 0) {
            throw new HoldfastError('not_found', 'No route names a transaction.');
          }
          const response = await this.#calls.request(gatewayCoordinatorServiceName, {
            method,
            path,
            headers,
            json,
          });
          return reply.code(response.status).send(response.json());
        },
      });
    }
  }

  headerLine(routing: TransactionRouting): string {
    const encoded = Buffer.from(JSON.stringify(routing)).toString('base64url');
    return `${transactionRoutingHeader}: ${this.#secret} ${encoded}\r\n`;
  }

  async close(): Promise<void> {
    await this.adopt([]);
    await this.#calls?.close();
  }

  async #start(modules: readonly string[]): Promise<void> {
    const { env, log, host } = this.#context;
    const { port1, port2: messagePort } = new MessageChannel();
    host.messages?.include(port1);
    const workerData: CoordinatorThreadData = { modules, secret: this.#secret, messagePort };
    const worker = new Worker(new URL('./main.ts', import.meta.url), {
      workerData,
      transferList: [messagePort],
      env: { ...env.variables },
    });
    worker.on('error', (error) => log.error({ status: 'coordinator failed', error }));
    const report = await new Promise<CoordinatorStartupMessage>((resolve) => {
      worker.once('message', resolve);
      worker.once('exit', () => resolve({ error: 'Its thread ended.' }));
    });
    if ('error' in report || this.#modules !== modules) {
      await worker.terminate();
      if (!('error' in report)) return;
      if (report.mayRecover === true && this.#worker === undefined) {
        // A coordinator failure is only logged, because the other routes must not depend on its database.
        log.error({ status: 'coordinator failed', error: report.error });
        return this.#restart();
      }
      throw new HoldfastError(
        'failed_precondition',
        `The transaction coordinator cannot start: ${report.error}`,
      );
    }
    worker.on('message', (count: number) => {
      this.#stuckCount = count;
    });
    worker.once('exit', () => {
      if (this.#worker !== worker) return;
      this.#worker = undefined;
      void this.#replace(undefined, undefined);
      this.#restart();
    });
    await this.#replace(worker, report.address);
  }

  #restart(): void {
    const { host, log } = this.#context;
    host.clock.setTimer(limits.workerRestartMs, () => {
      if (this.#worker !== undefined || this.#modules.length === 0) return;
      this.#start(this.#modules).catch((error: unknown) => {
        log.error({ status: 'coordinator failed', error });
        this.#restart();
      });
    });
  }

  async #replace(worker: Worker | undefined, address: string | undefined): Promise<void> {
    const previous = this.#worker;
    this.#worker = worker;
    const instances =
      address === undefined
        ? []
        : [{ ...instanceAt(gatewayCoordinatorServiceName, address), incarnation: address }];
    this.#view = { status: 'known', instances };
    this.#listener?.(this.#view);
    if (previous === undefined) return;
    previous.postMessage('drain');
    await new Promise((resolve) => previous.once('exit', resolve));
  }
}
