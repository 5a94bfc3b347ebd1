import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { Agent, request } from 'undici';
import { describe, expect, it } from 'vitest';
import { freePort, ServiceProcess } from '../../../application/service/testing/index.ts';
import { nodeHost } from '../../../foundation/host/node/index.ts';
import { createLogger } from '../../../foundation/telemetry/index.ts';
import { addCleanup, startHttpUpstream, startRegistryWithInstances } from '../testing/stage.ts';
import { readPortSharingSettings } from './port-sharing.ts';
import { createCrossWorkerState } from './sharing.ts';
import { GatewayWorkerPool } from './workers.ts';

/** Starts a gateway process with three workers in front of one service. */
async function threeWorkers(route: object): Promise<ServiceProcess> {
  const { port } = await startHttpUpstream((_, response) => setTimeout(() => response.end('{}'), 5));
  const gateway = new ServiceProcess('src/servers/gateway/main.ts', {
    port: await freePort(),
    env: {
      HOLDFAST_WORKERS: '3',
      HOLDFAST_REGISTRY: await startRegistryWithInstances('up', [port]),
      HOLDFAST_ROUTES: JSON.stringify([{ prefix: '/up', service: 'up', ...route }]),
    },
  });
  addCleanup(() => gateway.kill());
  await gateway.start();
  await expect.poll(() => gateway.lines.filter((line) => line.includes('listening')).length).toBe(3);
  return gateway;
}

async function ask(url: string, dispatcher: Agent): Promise<number> {
  const { statusCode, body } = await request(url, { dispatcher });
  await body.dump();
  return statusCode;
}

/** Uses a new connection, so that the kernel distributes the requests among the workers. */
async function askAnew(url: string): Promise<number> {
  const dispatcher = new Agent();
  try {
    return await ask(url, dispatcher);
  } finally {
    await dispatcher.destroy();
  }
}

/** Eight clients, one connection each, that send requests until the port closes or `failures` is called. */
class Clients {
  readonly #failures: unknown[] = [];
  readonly #all: readonly Promise<void>[];
  #answers = 0;
  #isOver = false;

  constructor(url: string) {
    this.#all = Array.from({ length: 8 }, () => this.#run(url));
  }

  /** Waits for `count` more successful responses. */
  async getAnswers(count: number): Promise<void> {
    const wanted = this.#answers + count;
    await expect.poll(() => this.#answers).toBeGreaterThan(wanted);
  }

  async failures(): Promise<readonly unknown[]> {
    this.#isOver = true;
    await Promise.all(this.#all);
    return this.#failures;
  }

  async #run(url: string): Promise<void> {
    const dispatcher = new Agent();
    while (!this.#isOver) {
      try {
        const status = await ask(`${url}/up/x`, dispatcher);
        if (status === 200) this.#answers += 1;
        else this.#failures.push(status);
      } catch (error) {
        // The port is closed.
        if ((error as NodeJS.ErrnoException).code === 'ECONNREFUSED') return;
        this.#failures.push(error);
      }
    }
    await dispatcher.close();
  }
}

describe('gateway workers', () => {
  it('all workers share one rate limit per client', async () => {
    const { url } = await threeWorkers({ rateLimit: { perS: 0.001, burst: 20 } });
    const statuses = await Promise.all(Array.from({ length: 60 }, () => askAnew(`${url}/up/x`)));
    expect(statuses.filter((status) => status === 200)).toHaveLength(20);
    expect(statuses.filter((status) => status === 429)).toHaveLength(40);
  });

  it('each scrape reports the metrics of all workers', async () => {
    const { url } = await threeWorkers({ rateLimit: false });
    await Promise.all(Array.from({ length: 60 }, () => askAnew(`${url}/up/x`)));
    const told = await (await fetch(`${url}/metrics`)).text();
    const counts = told.matchAll(/^http_server_request_duration_seconds_count\{.*"\/up\/\*".*\} (\d+)$/gm);
    const each = [...counts].map(([, count]) => Number(count));
    expect(each.length).toBeGreaterThan(1);
    expect(each.reduce((sum, count) => sum + count, 0)).toBe(60);
  });

  it('all workers drain without losing a request', async () => {
    const gateway = await threeWorkers({ rateLimit: false });
    const clients = new Clients(gateway.url);
    await clients.getAnswers(200);
    await gateway.stop();
    expect(await clients.failures()).toEqual([]);
  });

  it('a new gateway takes over a shared port without losing a request', async () => {
    const { port: upstream } = await startHttpUpstream((_, response) =>
      setTimeout(() => response.end('{}'), 5),
    );
    const port = await freePort();
    const env = {
      HOLDFAST_SHARE_PORT: 'on',
      HOLDFAST_REGISTRY: await startRegistryWithInstances('up', [upstream]),
      HOLDFAST_ROUTES: JSON.stringify([{ prefix: '/up', service: 'up', rateLimit: false }]),
    };
    let serving = await new ServiceProcess('src/servers/gateway/main.ts', { port, env }).start();
    addCleanup(() => serving.kill());
    const clients = new Clients(serving.url);
    for (let time = 0; time < 3; time++) {
      await clients.getAnswers(50);
      const next = await new ServiceProcess('src/servers/gateway/main.ts', { port, env }).start();
      await serving.stop();
      serving = next;
    }
    await clients.getAnswers(50);
    expect(await clients.failures()).toEqual([]);
  });

  it('a failed worker is restarted', async () => {
    const taken = createServer().listen(0, '127.0.0.1');
    await once(taken, 'listening');
    const { port } = taken.address() as AddressInfo;
    const host = nodeHost({ faultsAllowed: false });
    const lines: string[] = [];
    const log = createLogger({ format: 'text', level: 'info', write: (line) => lines.push(line) });
    const workers = new GatewayWorkerPool({
      clock: host.clock,
      log,
      port,
      sharing: await createCrossWorkerState(2, host.random),
    });
    addCleanup(() => workers.destroy());
    await expect.poll(() => lines.join('')).toMatch(/worker failed.*already in use/);
    taken.close();
    await expect.poll(() => askAnew(`http://127.0.0.1:${port}/status`).catch(() => 0)).toBe(200);
  });

  it.each([
    [{ HOLDFAST_WORKERS: '0' }, 'HOLDFAST_WORKERS must be a whole number from 1 to 64, not "0".'],
    [{ HOLDFAST_WORKERS: 'two' }, 'HOLDFAST_WORKERS must be'],
    [{ HOLDFAST_WORKERS: '2', PORT: '0' }, 'Several workers need a port'],
    [{ HOLDFAST_SHARE_PORT: 'yes' }, 'HOLDFAST_SHARE_PORT must be on or off'],
  ])('rejects the invalid environment %j', (variables, message) => {
    expect(() => readPortSharingSettings(variables)).toThrow(message);
  });
});
