import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { TestFolder } from '../../../src/application/service/testing/index.ts';

const root = path.resolve(import.meta.dirname, '../../..');

/** `holdfast up` with two instances of A and of B, on free ports. */
export class RunningTopology extends TestFolder {
  #rows: Awaited<ReturnType<TestFolder['rows']>> = [];

  static async start(via: 'http' | 'grpc'): Promise<RunningTopology> {
    const running = new RunningTopology(configText(via));
    await running.up([], { LOG_LEVEL: 'warn' });
    running.#rows = await running.rows();
    return running;
  }

  /** Base addresses of a service's instances. */
  addressesOf(service: string): string[] {
    return this.#rows
      .filter((row) => row.service === service)
      .map(({ port }) => `http://127.0.0.1:${port}`);
  }

  /** Restarts a service. Resolves when every instance is a new process, ready and known to its callers. */
  async restart(service: string): Promise<void> {
    await this.output('restart', service);
    const before = this.#rows;
    this.#rows = await this.rows();
    const same = this.#rows.filter(
      (row) => row.service === service && before.some(({ pid }) => pid === row.pid),
    );
    if (same.length > 0) throw new Error(`Not restarted: ${same.map(({ instance }) => instance)}`);
  }
}

function configText(via: 'http' | 'grpc'): string {
  const url = (file: string): string => JSON.stringify(pathToFileURL(path.join(root, file)).href);
  return `
    import { defineConfig } from ${url('src/operations/topology/index.ts')};
    import echo from ${url('systems/echo/system.ts')};
    export default defineConfig({
      // All clients share one address, and together they exceed the gateway's per-client rate limit.
      systems: [{ ...echo, routes: echo.routes.map((route) => ({ ...route, rateLimit: false })) }],
      services: {
        'echo-a': { instances: 2, port: 0 },
        'echo-b': { instances: 2, port: 0, env: { CALL_VIA: '${via}' } },
      },
      registry: { port: 0 },
      gateway: { port: 0 },
      collector: false,
      console: false,
    });
  `;
}
